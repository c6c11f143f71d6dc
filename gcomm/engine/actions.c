/* Performs the core's actions. Changes to the log and the vote come first, so that no message
 * announces what is not stored yet. */
#include "gcomm/engine/actions.h"

#include "gcomm/engine/batching.h"
#include "gcomm/engine/blob.h"
#include "gcomm/engine/bulk_recv.h"
#include "gcomm/engine/bulk_send.h"
#include "gcomm/engine/corruption.h"
#include "gcomm/engine/early.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/joining.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/read_index.h"
#include "gcomm/engine/recovery.h"
#include "gcomm/engine/stream.h"
#include "gcomm/engine/submit.h"
#include "gcomm/engine/sync.h"
#include "gcomm/engine/watchdog.h"
#include "gcomm/engine/written.h"
#include "wsrep/base/alloc.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Grows an array to at least `need` items. Aborts without memory: skipping the work would break the
 * order. */
static void *grow(void *array, size_t *cap, size_t need, size_t item)
{
    if (need > *cap) {
        size_t to = *cap == 0 ? 64 : *cap;
        while (to < need) {
            to *= 2;
        }
        array = ls_resize(array, to * item);
        *cap = to;
    }
    return array;
}

/* ---- local submissions in the log: FIFO by index ---- */

static struct own_index *own_at(struct ls_engine *e, size_t i)
{
    return &e->own[(e->own_head + i) % e->own_cap];
}

static void own_push(struct ls_engine *e, uint64_t index, uint64_t id)
{
    if (e->own_count == e->own_cap) {
        size_t cap = e->own_cap == 0 ? 1024 : 2 * e->own_cap;
        struct own_index *ring = ls_alloc_raw(cap * sizeof(*ring));
        for (size_t i = 0; i < e->own_count; i++) {
            ring[i] = *own_at(e, i);
        }
        free(e->own);
        e->own = ring;
        e->own_cap = cap;
        e->own_head = 0;
    }
    *own_at(e, e->own_count++) = (struct own_index){.index = index, .id = id};
}

static void own_drop_from(struct ls_engine *e, uint64_t index)
{
    while (e->own_count > 0 && own_at(e, e->own_count - 1)->index >= index) {
        e->own_count--;
    }
}

void engine_actions_commit_own(struct ls_engine *e, uint64_t index)
{
    while (e->own_count > 0 && own_at(e, 0)->index <= index) {
        engine_submit_committed(e, own_at(e, 0)->id);
        e->own_head = (e->own_head + 1) % e->own_cap;
        e->own_count--;
    }
}

/* ---- the log ---- */

bool engine_actions_flush_log(struct ls_engine *e)
{
    struct ls_error err = {};
    enum ls_rc rc;

    if (e->failed) {
        return false;
    }
    if (!e->log_dirty && !e->log_writing) {
        return true;
    }
    e->log_dirty = false;
    engine_watchdog_disk_begin(e);
    rc = ls_log_flush(e->log, &err);
    engine_watchdog_disk_end(e);
    if (rc != LS_OK) {
        engine_fail(e, "the write-set log cannot be written", &err);
        return false;
    }
    return true;
}

static bool is_own(const struct ls_engine *e, const struct ls_sub_id *sub)
{
    return sub->id != 0 && sub->incarnation == e->identity.incarnation &&
           ls_uuid_equal(&sub->origin, &e->identity.id);
}

/* Warns of this member's own entries from an incarnation that its files do not know: the files are
 * an older copy. */
static void warn_of_older_files(struct ls_engine *e, const struct ls_sub_id *sub)
{
    if (sub->incarnation > e->incarnation_before && sub->incarnation < e->identity.incarnation &&
        sub->id != 0 && ls_uuid_equal(&sub->origin, &e->identity.id) && !e->older_files_logged) {
        e->older_files_logged = true;
        ls_warn(
            "This node was started from an older copy of its files. It receives the missing "
            "write-sets from the cluster, but has forgotten what it acknowledged since the copy, "
            "so committed transactions can be lost if other nodes are down. Remove grastate.dat "
            "from a restored copy before the start: the node then joins as a new member");
    }
}

/* A reference to the payload of a large write-set, if this node holds it. */
static struct blob *find_blob(struct ls_engine *e, const struct ls_entry *entry)
{
    uint64_t hash = 0;
    struct blob *b;

    if (!is_own(e, &entry->sub)) {
        b = engine_bulk_recv_find(e, &entry->sub, entry->size, entry->payload_hash);
        if (b != NULL) {
            b->refs++;
        }
        return b;
    }
    b = engine_submit_own_blob(e, entry->sub.id, &hash);
    if (b != NULL && (hash != entry->payload_hash || b->size != entry->size)) {
        engine_blob_unref(e, b);
        return NULL;
    }
    return b;
}

/* LS_E_PROTO: the payload is neither with the entry nor on this node. */
static enum ls_rc append_to_log(struct ls_engine *e, const struct ls_entry *entry,
                                struct ls_error *err)
{
    struct ls_piece pieces[4] = {{.data = entry->payload, .len = entry->size}};
    struct ls_log_loan loan;

    if (entry->payload != NULL && entry->size > LS_LOG_LARGE_BYTES &&
        engine_blob_lend_received(e, entry, &loan)) {
        return ls_log_append_lent(e->log, entry, &loan, err);
    }
    if (entry->payload != NULL || entry->size == 0) {
        return ls_log_append(e->log, entry, pieces, entry->size > 0 ? 1 : 0, err);
    }
    if ((entry->flags & LS_EF_BIG) != 0) {
        struct blob *b = find_blob(e, entry);

        if (b != NULL) {
            loan = engine_blob_lend(e, b);
            return ls_log_append_lent(e->log, entry, &loan, err);
        }
    } else if (is_own(e, &entry->sub)) {
        size_t count = engine_submit_acquire_pieces(e, entry->sub.id, entry->payload_hash, pieces);

        if (count > 0) {
            enum ls_rc rc = ls_log_append(e->log, entry, pieces, count, err);
            engine_submit_release_pieces(e, entry->sub.id);
            return rc;
        }
    }
    return ls_error_set(err, LS_E_PROTO, "entry %" PRIu64 " was ordered without its payload",
                        entry->index);
}

static void append_entry(struct ls_engine *e, const struct ls_entry *asked)
{
    struct ls_entry copy = *asked;
    const struct ls_entry *entry = &copy;
    bool own = is_own(e, &entry->sub);
    struct ls_error err = {};

    warn_of_older_files(e, &entry->sub);
    if (!e->message_verdicts) {
        copy.verdict = LS_VERDICT_UNKNOWN; /* the message carries no certification results */
    }
    e->log_writing = e->log_writing || entry->size > LS_LOG_LARGE_BYTES;
    enum ls_rc rc = append_to_log(e, entry, &err);
    if (rc == LS_E_PROTO) {
        engine_fail(e, "replication cannot continue", &err);
        return;
    }
    if (rc != LS_OK) {
        engine_fail(e, "the write-set log cannot be written", &err);
        return;
    }
    e->log_dirty = true;
    e->last_appended = entry->index;
    engine_batching_appended(e, entry);
    if ((entry->flags & LS_EF_BIG) != 0 && !own) {
        engine_bulk_recv_ordered(e, &entry->sub, asked->payload == NULL);
    }
    if (own) {
        own_push(e, entry->index, entry->sub.id);
    }
    if (entry->type == LS_ENTRY_CONFIG || entry->type == LS_ENTRY_STATE) {
        e->config_dirty = true;
    }
}

/* Lowers the durable mark, which must never be above the log's end. */
static bool lower_durable_mark(struct ls_engine *e, uint64_t to)
{
    bool lower;

    ls_mutex_lock(&e->identity_mutex);
    lower = e->identity.durable_index > to;
    if (lower) {
        e->identity.durable_index = to;
    }
    ls_mutex_unlock(&e->identity_mutex);
    return !lower || engine_recovery_write_identity(e);
}

/* Lowers the durable mark twice: before the truncation, so that a crash in between leaves a mark
 * that the log reaches, and after it, because the sync thread may have raised it meanwhile. */
static void truncate_log(struct ls_engine *e, uint64_t index)
{
    struct ls_error err = {};

    if (!engine_written_drain(e) || !lower_durable_mark(e, index - 1)) {
        return;
    }
    own_drop_from(e, index);
    engine_bulk_recv_truncated(e);
    e->last_appended = index - 1;
    e->config_dirty = true;
    if (ls_log_truncate(e->log, index, &err) != LS_OK) {
        engine_fail(e, "the write-set log cannot be truncated", &err);
        return;
    }
    engine_sync_dropped(e, index);
    lower_durable_mark(e, index - 1);
}

/* Sets the durable mark to the base of a reset log, so that a reboot before the next sync does not
 * discard the log. Any value that the sync thread has stored meanwhile refers to the old log. */
static void mark_base(struct ls_engine *e, uint64_t index)
{
    bool kept;

    ls_mutex_lock(&e->identity_mutex);
    kept = e->mark_from != UINT64_MAX;
    if (kept) {
        e->mark_from = index;
        e->identity.durable_index = index;
    }
    ls_mutex_unlock(&e->identity_mutex);
    if (kept) {
        engine_recovery_write_identity(e);
    }
}

/* Makes the identity valid for both the old and the reset log, because the process may crash at any
 * point of the reset. If the new log has another cluster state UUID, the identity names none
 * meanwhile, so that a crash cannot pair that log with the old database. */
static void prepare_identity_for_reset(struct ls_engine *e, uint64_t base,
                                       const struct ls_uuid *group)
{
    bool same = ls_uuid_equal(group, &e->identity.group);

    ls_mutex_lock(&e->identity_mutex);
    if (!same) {
        e->identity.group = ls_uuid_zero;
        e->identity.durable_index = 0;
    } else if (e->identity.durable_index > base) {
        e->identity.durable_index = base;
    }
    ls_mutex_unlock(&e->identity_mutex);
}

/* Replaces the log by the leader's snapshot. */
static void reset_log(struct ls_engine *e, const struct ls_log_pos *base, const void *context,
                      size_t context_size)
{
    struct ls_uuid group = ls_core_context_group(context, context_size);
    struct ls_error err = {};

    if (!engine_written_drain(e)) {
        return;
    }
    engine_stream_skip(e, base->index);
    engine_submit_fail_all(e, true);
    prepare_identity_for_reset(e, base->index, &group);
    if (!engine_recovery_write_identity(e)) {
        return;
    }
    e->own_count = 0;
    e->log_dirty = false;
    e->last_appended = base->index;
    e->config_dirty = true;
    if (ls_log_reset(e->log, base, context, context_size, &err) != LS_OK) {
        engine_fail(e, "the write-set log cannot be reset", &err);
        return;
    }
    engine_sync_dropped(e, 0);
    mark_base(e, base->index);
}

/* A start takes the stored term for that of the entries which the log has lost (rule 56). */
static bool sync_early(struct ls_engine *e)
{
    struct ls_error err = {};

    if (e->early.offered > e->early.committed && e->early.offered > ls_log_durable(e->log) &&
        ls_log_sync(e->log, &err) != LS_OK) {
        engine_fail(e, "the write-set log cannot be made durable", &err);
    }
    return !e->failed;
}

static void persist_vote(struct ls_engine *e, uint64_t term, const struct ls_uuid *vote)
{
    if (!sync_early(e)) {
        return;
    }
    ls_mutex_lock(&e->identity_mutex);
    e->identity.term = term;
    e->identity.vote = *vote;
    ls_mutex_unlock(&e->identity_mutex);
    engine_recovery_write_identity(e);
}

static void persist_superseded(struct ls_engine *e, uint64_t rank)
{
    ls_mutex_lock(&e->identity_mutex);
    e->identity.superseded_by = rank;
    ls_mutex_unlock(&e->identity_mutex);
    engine_recovery_write_identity(e);
}

/* ---- sends ---- */

/* The core has prepared the entry (rule 43). A large payload, which is sent alone, is lent. */
static bool load_entry(struct ls_engine *e, const struct ls_msg *msg, uint64_t index,
                       struct ls_entry *entry, struct ls_net_payload *out)
{
    struct ls_log_loan loan;

    if ((msg->flags & LS_APPEND_META_ONLY) != 0) {
        bool found = engine_corruption_entry_get(e, index, entry);
        entry->payload = NULL;
        return found;
    }
    if (msg->u.append.first == msg->u.append.last && ls_log_lend(e->log, index, &loan)) {
        if (!engine_corruption_entry_get(e, index, entry)) {
            loan.release(loan.ctx, loan.payload);
            return false;
        }
        entry->payload = loan.payload;
        out->release = loan.release;
        out->release_ctx = loan.ctx;
        return true;
    }
    return engine_corruption_payload_get(e, index, entry);
}

static bool load_entries(struct ls_engine *e, const struct ls_msg *msg, struct ls_net_payload *out)
{
    uint64_t first = msg->u.append.first;
    uint64_t last = msg->u.append.last;
    size_t count;

    if (last < first || first == 0) {
        return true;
    }
    count = (size_t)(last - first + 1);
    e->send_entries = grow(e->send_entries, &e->send_cap, count, sizeof(*e->send_entries));
    for (size_t i = 0; i < count; i++) {
        if (!load_entry(e, msg, first + i, &e->send_entries[i], out)) {
            if (!engine_corruption_found(e)) {
                ls_warn("Cannot send log entry %" PRIu64
                        ": it was purged from the write-set log. The node that needs it will "
                        "receive an SST; a larger gcache.size makes that rarer",
                        first + i);
            }
            return false;
        }
    }
    out->entries = e->send_entries;
    out->entry_count = (uint32_t)count;
    return true;
}

static void send_message(struct ls_engine *e, const struct ls_uuid *to, const struct ls_msg *msg)
{
    struct ls_net_payload payload = {};
    struct ls_piece pieces[4];
    uint64_t acquired = 0;
    enum ls_rc rc;

    if (!engine_actions_flush_log(e) || !engine_joining_may_send(e, to, msg)) {
        return;
    }
    if (msg->type == LS_MSG_APPEND || msg->type == LS_MSG_ENTRIES) {
        if (!load_entries(e, msg, &payload)) {
            return;
        }
    } else if (msg->type == LS_MSG_SUBMIT && (msg->u.submit.entry_flags & LS_EF_BIG) == 0 &&
               msg->u.submit.size > 0) {
        payload.piece_count = engine_submit_acquire_pieces(e, msg->u.submit.sub.id,
                                                           msg->u.submit.payload_hash, pieces);
        if (payload.piece_count == 0) {
            return; /* settled meanwhile */
        }
        payload.pieces = pieces;
        acquired = msg->u.submit.sub.id;
    }
    rc = ls_net_send(e->net, to, msg, &payload);
    if (acquired != 0) {
        engine_submit_release_pieces(e, acquired);
    }
    if (rc == LS_E_BUSY) {
        /* Messages must arrive without gaps, so reconnect rather than drop one. */
        ls_net_drop(e->net, to, "its send queue is full");
    } else if (rc != LS_OK && rc != LS_E_CLOSED) {
        ls_warn("Cannot send a message of type %u to node %s: %s. Replication to that node may be "
                "delayed; check this node's free memory",
                msg->type, LS_UUID_STR(to), ls_rc_name(rc));
    }
}

/* ---- what the provider sees ---- */

static void set_open(struct ls_engine *e, bool open, bool was_primary)
{
    e->seen_streamed.count = 0;
    ls_mutex_lock(&e->mutex);
    e->open = open;
    e->was_primary = e->was_primary || was_primary;
    engine_submit_wake_all(e);
    ls_cond_broadcast(&e->state);
    ls_mutex_unlock(&e->mutex);
}

static void welcome(struct ls_engine *e, const struct ls_action *a)
{
    struct ls_stream_event ev = {
        .type = LS_STREAM_CONNECTED,
        .bootstrap = e->bootstrap.announce,
        .from_log = a->u.welcome.from_log,
        .proven = a->u.welcome.fate == LS_DATA_CONTINUED,
        .base = a->u.welcome.base,
        .base_cut = a->u.welcome.base_cut,
        .joined = a->u.welcome.joined,
    };

    if (ev.from_log && !e->welcomed) {
        size_t size;
        const void *context = ls_log_context(e->log, &size);
        ev.base = ls_log_recent_base(e->log);
        ev.base_cut = ls_core_context_cut(context, size);
    }
    engine_joining_welcomed(e, a->u.welcome.config, ev.joined.index);
    e->welcomed = true;
    e->bootstrap.announce = false;
    e->config_dirty = true;
    engine_stream_put(e, &ev, a->u.welcome.config);
    set_open(e, true, true);
}

static void put_nonprimary(struct ls_engine *e, const struct ls_config *seen)
{
    struct ls_stream_event ev = {.type = LS_STREAM_NONPRIMARY};

    ls_mutex_lock(&e->mutex);
    e->unseen_losses++;
    ls_mutex_unlock(&e->mutex);
    e->seen_streamed = e->seen_last = *seen;
    engine_stream_put(e, &ev, seen);
}

static void nonprimary(struct ls_engine *e, const struct ls_config *seen)
{
    set_open(e, false, false);
    engine_submit_fail_all(e, false);
    engine_early_abandon(e);
    put_nonprimary(e, seen);
}

static bool are_same_members(const struct ls_config *a, const struct ls_config *b)
{
    bool same = a->count == b->count;

    for (uint32_t i = 0; same && i < a->count; i++) {
        same = ls_uuid_equal(&a->members[i].id, &b->members[i].id);
    }
    return same;
}

void engine_actions_follow_seen(struct ls_engine *e)
{
    struct ls_config seen;

    if (e->seen_streamed.count == 0 || e->closed) {
        return;
    }
    ls_core_get_seen(e->core, &seen);
    if (!are_same_members(&seen, &e->seen_streamed) && are_same_members(&seen, &e->seen_last) &&
        engine_written_drain(e)) {
        put_nonprimary(e, &seen);
    }
    e->seen_last = seen;
}

static void commit(struct ls_engine *e, uint64_t index)
{
    if (engine_actions_flush_log(e)) {
        engine_written_commit(e, index);
    }
}

/* The submissions are settled now, because the core never sends them again. A log that was reset
 * can reuse indexes that early.c has seen: those entries wait for their commit.
 *
 * The read lease is withdrawn by now. So a reader that this does not see comes to the core. */
static void offer_early(struct ls_engine *e, uint64_t index)
{
    bool read = e->opt.reads_causally != NULL && atomic_load(e->opt.reads_causally);
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    if (!read && st.commit >= e->early.committed && engine_actions_flush_log(e)) {
        e->early.offered = index;
        engine_actions_commit_own(e, index);
        engine_stream_early(e, index);
    }
}

static bool changes_store(const struct ls_action *a)
{
    return a->type == LS_ACT_APPEND || a->type == LS_ACT_TRUNCATE || a->type == LS_ACT_RESET ||
           a->type == LS_ACT_PERSIST || a->type == LS_ACT_SUPERSEDED ||
           a->type == LS_ACT_INVALIDATE;
}

static void perform_on_store(struct ls_engine *e, const struct ls_action *a)
{
    engine_watchdog_disk_begin(e);
    switch (a->type) {
    case LS_ACT_APPEND:
        append_entry(e, &a->u.append.entry);
        break;
    case LS_ACT_TRUNCATE:
        truncate_log(e, a->u.index);
        break;
    case LS_ACT_RESET:
        if (a->u.reset.diverged && e->opt.diverged != NULL) {
            e->opt.diverged(e->opt.diverged_ctx);
        } else if (a->u.reset.fate == LS_DATA_REPLACED && e->opt.unproven != NULL) {
            e->opt.unproven(e->opt.diverged_ctx);
        }
        reset_log(e, &a->u.reset.base, a->u.reset.context, a->u.reset.context_size);
        break;
    case LS_ACT_INVALIDATE:
        if (e->opt.unproven != NULL) {
            e->opt.unproven(e->opt.diverged_ctx);
        }
        break;
    case LS_ACT_SUPERSEDED:
        persist_superseded(e, a->u.rank);
        break;
    default:
        persist_vote(e, a->u.persist.term, &a->u.persist.vote);
        break;
    }
    engine_watchdog_disk_end(e);
}

/* Logs a message of the core, and adds the name of the first peer whose UUID it contains. The core
 * knows members by UUID, operators by name. */
static void log_with_name(const struct ls_engine *e, enum ls_logger_level level, const char *text)
{
    for (size_t i = 0; i < e->peer_count; i++) {
        const struct engine_peer *p = &e->peers[i];
        const char *end = strstr(text, LS_UUID_STR(&p->id));

        if (end == NULL || p->name[0] == '\0') {
            continue;
        }
        end += LS_UUID_STR_SIZE - 1;
        if (strncmp(end, " (", 2) != 0) { /* else the core has added the name */
            ls_logger_write(level, "%.*s (%s)%s", (int)(end - text), text, p->name, end);
            return;
        }
    }
    ls_logger_write(level, "%s", text);
}

static void perform(struct ls_engine *e, const struct ls_action *a)
{
    switch (a->type) {
    case LS_ACT_SEND:
        send_message(e, &a->u.send.to, &a->u.send.msg);
        break;
    case LS_ACT_SEND_PAYLOAD:
        engine_bulk_send_start(e, &a->u.send_payload.to, a->u.send_payload.id);
        break;
    case LS_ACT_COMMIT:
        commit(e, a->u.index);
        break;
    case LS_ACT_EARLY:
        offer_early(e, a->u.index);
        break;
    case LS_ACT_WELCOME:
        if (engine_written_drain(e)) {
            welcome(e, a);
        }
        break;
    case LS_ACT_NONPRIMARY:
        if (engine_written_drain(e)) {
            nonprimary(e, a->u.nonprimary.config);
        }
        break;
    case LS_ACT_PRIMARY:
        set_open(e, true, true);
        break;
    case LS_ACT_READ_READY:
        engine_read_index_done(e, a->u.read.token, LS_OK, a->u.read.index);
        break;
    case LS_ACT_READ_FAILED:
        engine_read_index_done(e, a->u.read.token, LS_E_NOT_PRIMARY, 0);
        break;
    case LS_ACT_REJECTED:
        engine_submit_rejected(e, a->u.id);
        break;
    case LS_ACT_DROP_PAYLOAD:
        engine_bulk_recv_drop(e, &a->u.sub);
        break;
    case LS_ACT_LEFT:
        e->failed |= a->u.log.level == LS_LOGGER_ERROR;
        engine_finish(e, a->u.log.text);
        break;
    case LS_ACT_ROLE:
        e->config_dirty = true;
        break;
    case LS_ACT_LOG:
        log_with_name(e, (enum ls_logger_level)a->u.log.level, a->u.log.text);
        break;
    default:
        LS_ASSERT(!"an action we do not know");
    }
}

/* Whether a later PERSIST of this step supersedes this one. A vote in a new term yields two, each
 * would cost a sync, and nothing is sent between them. */
static bool is_outdated(const struct ls_action *actions, size_t count, size_t at)
{
    for (size_t i = at + 1; actions[at].type == LS_ACT_PERSIST && i < count; i++) {
        if (actions[i].type == LS_ACT_PERSIST) {
            return true;
        }
    }
    return false;
}

/* Performs the changes to log and vote first, then the rest. No message may precede them, and a new
 * segment stores the core's context, so the log may begin one only when it holds all that the core
 * has appended. */
void engine_actions_perform(struct ls_engine *e)
{
    size_t count;
    const struct ls_action *actions = ls_core_actions(e->core, &count);

    for (size_t i = 0; i < count && !e->failed; i++) {
        if (changes_store(&actions[i]) && !is_outdated(actions, count, i)) {
            perform_on_store(e, &actions[i]);
        }
    }
    for (size_t i = 0; i < count && !e->failed; i++) {
        if (!changes_store(&actions[i])) {
            perform(e, &actions[i]);
        }
    }
}
