/* Opens the identity file and the write-set log at a start, and decides whether they can still
 * be used (rule 16).
 *
 * A voter that has lost entries which it acknowledged must not vote with the rest. Whenever the
 * log is discarded, the identity is therefore discarded too: the node joins as a new member, a
 * learner.
 *
 * A log with commits that the database lacks may hold their only copy, so it is not simply
 * discarded (enum ls_log_guard). A bootstrap can continue a log that is not fit to vote with,
 * because it starts an epoch of its own; the node only takes a new member id. */
#include "gcomm/engine/recovery.h"

#include "gcomm/engine/copied.h"
#include "gcomm/engine/corruption.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/retention.h"
#include "gcomm/engine/watchdog.h"
#include "gcomm/log/aside.h"
#include "wsrep/os/address.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WHY_SIZE 320
#define LAG_MOST 100000 /* write-sets; further ahead it has gone on without this log */

static size_t log_context(void *ctx, void *buf, size_t size)
{
    struct ls_engine *e = ctx;

    return e->core != NULL ? ls_core_context_encode(e->core, buf, size) : 0;
}

static void log_written(void *ctx)
{
    engine_wake_loop(ctx);
}

static enum ls_rc open_log(struct ls_engine *e, bool rebooted, bool *damaged, struct ls_error *err)
{
    struct ls_log_options opt = {
        .dir = e->opt.data_dir,
        .context = log_context,
        .context_max = LS_CORE_CONTEXT_MAX,
        .context_ctx = e,
        .written = log_written,
        .rebooted = rebooted,
        .reread = e->opt.params.sync_majority && !rebooted,
        .durable = e->identity.durable_index,
        .reading = e->opt.reading,
        .reading_ctx = e->opt.chore_ctx,
    };
    enum ls_rc rc = engine_retention_options(e, &opt, err);

    return rc == LS_OK ? ls_log_open(&opt, &e->log, damaged, err) : rc;
}

bool engine_recovery_write_identity(struct ls_engine *e)
{
    struct ls_error err = {0};
    enum ls_rc rc;

    engine_watchdog_disk_begin(e);
    ls_mutex_lock(&e->identity_mutex);
    rc = ls_identity_write(e->identity_file, &e->identity, &err);
    ls_mutex_unlock(&e->identity_mutex);
    engine_watchdog_disk_end(e);
    if (rc != LS_OK) {
        engine_fail(e, "the identity file cannot be written", &err);
    }
    return rc == LS_OK;
}

/* The history that the log ends in; zero when nothing in it says so. */
static struct ls_uuid log_group(struct ls_engine *e)
{
    struct ls_entry entry;
    struct ls_config config;
    uint64_t base;
    size_t size;
    const void *context = ls_log_newest_context(e->log, &base, &size);

    for (uint64_t i = ls_log_last(e->log).index; i > base; i--) {
        if (ls_log_peek(e->log, i, &entry) && entry.type == LS_ENTRY_CONFIG &&
            ls_config_decode(entry.payload, entry.size, &config, NULL) == LS_OK) {
            return config.group;
        }
    }
    return ls_core_context_group(context, size);
}

/* A log that somebody put here from another cluster is whole, and wrong. */
static bool judge_group(struct ls_engine *e, char why[WHY_SIZE])
{
    struct ls_uuid group = log_group(e);

    if (ls_uuid_is_zero(&group) || ls_uuid_is_zero(&e->identity.group) ||
        ls_uuid_equal(&group, &e->identity.group)) {
        return false;
    }
    snprintf(why, WHY_SIZE,
             "the write-set log belongs to cluster %s, the identity file to %s: one of them is "
             "another cluster's",
             LS_UUID_STR(&group), LS_UUID_STR(&e->identity.group));
    return true;
}

/* Why log and identity may not be used, judged by the files alone; false when they may. */
static bool judge_files(struct ls_engine *e, enum ls_rc identity_state, bool damaged,
                        const char *boot_id, char why[WHY_SIZE])
{
    const struct ls_identity *id = &e->identity;
    uint64_t last = ls_log_last(e->log).index;

    if (identity_state == LS_E_NOTFOUND && last > 0) {
        snprintf(why, WHY_SIZE, "the identity file is missing, so the log's owner is unknown");
    } else if (identity_state == LS_E_CORRUPT) {
        snprintf(why, WHY_SIZE, "the identity file is corrupt");
    } else if (damaged) {
        snprintf(why, WHY_SIZE, "the write-set log is corrupt");
    } else if (last < id->durable_index) {
        snprintf(why, WHY_SIZE,
                 "the write-set log ends at entry %" PRIu64
                 ", but was on disk up to entry %" PRIu64,
                 last, id->durable_index);
    } else if (last == 0 && !ls_uuid_is_zero(&id->group)) {
        snprintf(why, WHY_SIZE, "the write-set log of a former member is missing");
    } else if (last > 0 && id->durable_index == 0 && strcmp(id->boot_id, boot_id) != 0) {
        snprintf(why, WHY_SIZE,
                 "the machine was restarted without a clean shutdown of this node, and with "
                 "log.sync=none the end of the log may have been lost");
    } else {
        return judge_group(e, why);
    }
    return true;
}

/* The log's own sync may lag behind the storage engine's. With log.sync=majority a commit waits for
 * the logs of a majority, which need not be this node's; then the storage engine may flush it at
 * once (innodb_flush_log_at_trx_commit=1), and when the power goes the database is ahead of a log
 * that is whole as far as this node ever promised (judge_files). What it lacks a majority of the
 * others has. As long as the machine runs nothing of a log is lost, so there a database ahead of it
 * means that somebody has put an older log here, and that one has forgotten promises.
 *
 * The identity keeps the place: the next start may come before the log has been brought up to it,
 * and is none after a power cut any more. */
static bool is_ahead_by_lag(struct ls_engine *e, bool rebooted)
{
    if (rebooted && e->opt.params.sync_majority) {
        e->identity.ahead_seqno = e->position.seqno;
    }
    return e->position.seqno <= e->identity.ahead_seqno &&
           e->position.seqno - ls_log_last(e->log).seqno <= LAG_MOST;
}

/* Whether the log can bring the database up to date (log_usable), and why it cannot be kept at all.
 * A database that is lost, or too old for the log, takes nothing from the log's worth: the node
 * stays the voter it was, or a group of two would be stuck after one crash, and gets a copy of the
 * data. The same goes for one that a power cut has left ahead of the log: as a new member the node
 * would be missed as a voter where another one has lost its disk, and the group would not form. */
static bool judge_position(struct ls_engine *e, bool rebooted, char why[WHY_SIZE])
{
    struct ls_log_pos base = ls_log_base(e->log);
    struct ls_log_pos last = ls_log_last(e->log);
    const struct ls_gtid *p = &e->position;
    bool same = ls_uuid_equal(&p->uuid, &e->identity.group);

    if (last.index == 0) {
        return false;
    }
    if (e->opt.no_data) {
        e->log_usable = true;
        return false;
    }
    if (ls_uuid_is_zero(&p->uuid) || p->seqno < 0 || (same && p->seqno < base.seqno)) {
        ls_info("The position of the database is %s",
                p->seqno < 0 ? "unknown: this node needs an SST"
                             : "older than the write-set log: this node needs an SST, unless "
                               "another node's log reaches back to it");
        return false;
    }
    if (!same) {
        snprintf(why, WHY_SIZE, "the database belongs to cluster %s, the write-set log to %s",
                 LS_UUID_STR(&p->uuid), LS_UUID_STR(&e->identity.group));
    } else if (p->seqno > last.seqno && is_ahead_by_lag(e, rebooted)) {
        ls_info("The database is at seqno %" PRId64 ", but the write-set log was on disk only up "
                "to %" PRId64 " when the machine went down. This node keeps its vote and receives "
                "the rest from another node",
                p->seqno, last.seqno);
        return false;
    } else if (p->seqno > last.seqno) {
        snprintf(why, WHY_SIZE,
                 "the database is at seqno %" PRId64 ", the write-set log only reaches to %" PRId64,
                 p->seqno, last.seqno);
    } else {
        e->log_usable = true;
        return false;
    }
    return true;
}

/* Members are numbered in the order of their ids. The first to come is to be the first, as
 * operators and the server's suites expect (auto_increment_offset follows the number). */
static struct ls_uuid new_member_id(void)
{
    struct ls_prng prng;

    ls_prng_seed(&prng, ls_os_random());
    return ls_uuid_generate_timed(&prng, ls_clock_wall_ms());
}

/* Locks the identity file that has taken the place of the open one. */
static enum ls_rc reopen_identity(struct ls_engine *e, struct ls_identity *out, enum ls_rc *state,
                                  struct ls_error *err)
{
    ls_identity_close(e->identity_file);
    return ls_identity_open(e->opt.data_dir, &e->identity_file, out, state, err);
}

static enum ls_rc set_aside(struct ls_engine *e, struct ls_error *err)
{
    struct ls_identity none;
    enum ls_rc state;
    enum ls_rc rc = ls_aside_put(e->opt.data_dir, err);

    e->aside = rc == LS_OK;
    return rc == LS_OK ? reopen_identity(e, &none, &state, err) : rc;
}

/* Log and identity go together. why: NULL if that is no fault. keep: they are set aside. */
static enum ls_rc drop_log(struct ls_engine *e, const char *why, bool keep, struct ls_error *err)
{
    bool damaged = false;

    if (why != NULL) {
        ls_info("Not using the write-set log: %s. This node joins as a new member and receives "
                "what it lacks by IST or SST. If all nodes report this, bootstrap the one with "
                "the highest seqno",
                why);
    }
    if (keep) {
        ls_info("The former log has write-sets up to seqno %" PRId64 ". It is kept (*.held) until "
                "this node has joined a cluster",
                ls_log_last(e->log).seqno);
    }
    if (e->log != NULL) {
        ls_log_close(e->log);
        e->log = NULL;
    }
    enum ls_rc rc = keep ? set_aside(e, err) : LS_OK;
    if (rc == LS_OK) {
        rc = ls_log_remove_all(e->opt.data_dir, err);
    }
    if (rc == LS_OK) {
        rc = open_log(e, false, &damaged, err);
    }
    if (rc != LS_OK) {
        return rc;
    }
    e->log_usable = false;
    const struct ls_uuid epoch = why != NULL ? e->identity.epoch_id : ls_uuid_zero;
    memset(&e->identity, 0, sizeof(e->identity));
    e->identity.epoch_id = epoch; /* of a group that it does not belong to any more */
    e->identity.id = new_member_id();
    return LS_OK;
}

/* A write-set without a certification result counts: a power cut loses that annotation. */
static struct ls_log_tail find_tail(struct ls_engine *e)
{
    struct ls_log_pos base = ls_log_base(e->log);
    struct ls_log_tail t = {.group = log_group(e), .base = base.seqno, .last = LS_SEQNO_UNDEFINED};
    int64_t applied = ls_uuid_equal(&t.group, &e->position.uuid) ? e->position.seqno : -1;
    struct ls_entry entry;

    if (ls_uuid_equal(&t.group, &e->identity.group)) {
        t.epoch_id = e->identity.epoch_id;
    }
    for (uint64_t i = ls_log_last(e->log).index; i > base.index && t.last < 0; i--) {
        if (!ls_log_peek(e->log, i, &entry)) {
            continue;
        }
        if (entry.seqno <= applied) {
            break;
        }
        if (entry.type == LS_ENTRY_WRITESET && entry.verdict != LS_VERDICT_FAIL) {
            t.last = entry.seqno;
        }
    }
    return t;
}

static bool is_inconsistency_vote(const struct ls_entry *entry)
{
    const uint8_t *bytes = entry->payload;

    return entry->type == LS_ENTRY_VOTE && (entry->size == 0 || bytes[0] != LS_CLEARANCE_VERSION);
}

static void find_departure(struct ls_engine *e, struct ls_log_tail *t)
{
    struct ls_entry entry;
    struct ls_config config;
    bool member = false;

    t->voted = LS_SEQNO_UNDEFINED;
    for (uint64_t i = ls_log_recent_base(e->log).index + 1; ls_log_peek(e->log, i, &entry); i++) {
        if (is_inconsistency_vote(&entry)) {
            t->voted = entry.seqno;
        } else if (entry.type == LS_ENTRY_CONFIG &&
                   ls_config_decode(entry.payload, entry.size, &config, NULL) == LS_OK) {
            bool listed = ls_config_find(&config, &e->identity.id) != NULL;
            member = member || listed;
            t->left = member && !listed;
        }
    }
}

/* For a bootstrap from a log that is not fit to vote with. */
static void keep_log_as_new_member(struct ls_engine *e, const struct ls_log_tail *tail,
                                   const char *why)
{
    ls_info("This node takes a new member id: %s. The log still has the commits of seqnos %" PRId64
            " to %" PRId64 ", which the bootstrap applies",
            why, e->position.seqno + 1, tail->last);
    e->identity = (struct ls_identity){.id = new_member_id(),
                                       .incarnation = e->identity.incarnation,
                                       .term = ls_log_last(e->log).term,
                                       .group = tail->group};
    e->log_usable = true;
}

/* The log is open, and has commits that the database may lack. */
static enum ls_rc guard_bootstrap(struct ls_engine *e, const struct ls_engine_state *state,
                                  const char *unfit, struct ls_error *err)
{
    const struct ls_log_tail *tail = state->tail;

    if (state->discard || !ls_uuid_equal(&e->position.uuid, &tail->group) ||
        e->position.seqno < tail->base) {
        find_departure(e, state->tail);
        return ls_error_set(err, LS_E_EXISTS,
                            "the write-set log has commits up to seqno %" PRId64
                            " that a bootstrap would lose",
                            tail->last);
    }
    if (unfit != NULL || !ls_uuid_equal(&e->identity.group, &tail->group)) {
        keep_log_as_new_member(e, tail, unfit != NULL ? unfit : "its identity names no cluster");
    }
    e->log_usable = true;
    return LS_OK;
}

static enum ls_rc open_and_judge(struct ls_engine *e, const struct ls_engine_state *state,
                                 enum ls_rc identity_state, const char *boot_id,
                                 struct ls_error *err)
{
    char why[WHY_SIZE];
    bool damaged = false, unapplied = false;

    e->rebooted = strcmp(e->identity.boot_id, boot_id) != 0;
    if (state->discard && state->guard == LS_GUARD_NONE) {
        return drop_log(e, NULL, false, err);
    }
    enum ls_rc rc = open_log(e, e->rebooted, &damaged, err);
    if (rc == LS_E_CORRUPT || (rc == LS_E_VERSION && state->discard)) {
        return drop_log(e, err != NULL ? err->text : "it cannot be read", false, err);
    }
    if (rc != LS_OK) {
        return rc;
    }
    if (state->guard != LS_GUARD_NONE) {
        *state->tail = find_tail(e);
        unapplied = state->tail->last >= 0;
    }
    bool unfit = !state->discard && judge_files(e, identity_state, damaged, boot_id, why);
    if (unapplied && state->guard == LS_GUARD_BOOTSTRAP) {
        return guard_bootstrap(e, state, unfit ? why : NULL, err);
    }
    if (state->discard) {
        ls_info("There is no saved position: starting with a new write-set log and member id");
        return drop_log(e, NULL, unapplied, err);
    }
    if (unfit || judge_position(e, e->rebooted, why)) {
        return drop_log(e, why, unapplied, err);
    }
    return identity_state == LS_E_NOTFOUND ? drop_log(e, NULL, false, err) : LS_OK;
}

bool ls_engine_is_fresh(const struct ls_engine *e)
{
    return e->fresh;
}

bool ls_engine_has_aside(const struct ls_engine *e)
{
    return e->aside;
}

enum ls_rc ls_engine_drop_aside(struct ls_engine *e, struct ls_error *err)
{
    e->aside = false;
    return ls_aside_remove(e->opt.data_dir, err);
}

struct ls_uuid ls_engine_lost_epoch(const struct ls_engine *e)
{
    return ls_uuid_is_zero(&e->identity.group) ? e->identity.epoch_id : ls_uuid_zero;
}

bool ls_engine_wants_lineage(const struct ls_engine *e)
{
    return !e->log_usable && !e->half && e->position.seqno >= 0 &&
           !ls_uuid_is_zero(&e->position.uuid) &&
           (ls_log_last(e->log).index == 0 || e->position.seqno < ls_log_base(e->log).seqno);
}

void ls_engine_set_lineage(struct ls_engine *e, const struct ls_lineage *lineage)
{
    e->lineage = *lineage;
}

int64_t ls_engine_given_upto(const struct ls_engine *e)
{
    struct ls_log_pos last = ls_log_last(e->log);

    return e->rebooted || last.index == 0 ? INT64_MAX : last.seqno;
}

/* Never used before, also when the identity file is an older copy that somebody put back: what the
 * node submits now must not be taken for what it submitted then. */
static uint64_t next_incarnation(uint64_t before)
{
    uint64_t now_ms = (uint64_t)ls_clock_wall_ms();

    return now_ms > before ? now_ms : before + 1;
}

/* What is written by a newer version must not keep a node from starting anew that was asked to. */
static enum ls_rc open_identity(struct ls_engine *e, bool discard, enum ls_rc *state,
                                struct ls_error *err)
{
    const char *dir = e->opt.data_dir;
    enum ls_rc rc = ls_identity_open(dir, &e->identity_file, &e->identity, state, err);

    if (rc == LS_E_VERSION && discard && ls_identity_remove(dir, NULL) == LS_OK) {
        rc = ls_identity_open(dir, &e->identity_file, &e->identity, state, err);
    }
    return rc;
}

/* The last process was killed while it had a log set aside. It may have been admitted, but only as
 * a learner, so the new log holds no promise. */
static enum ls_rc settle_aside(struct ls_engine *e, enum ls_rc *state, struct ls_error *err)
{
    const char *dir = e->opt.data_dir;
    bool exists = ls_aside_exists(dir);

    enum ls_rc rc = ls_aside_restore(dir, err);
    return rc == LS_OK && exists ? reopen_identity(e, &e->identity, state, err) : rc;
}

/* Somebody may have removed grastate.dat alone. Beside the database the identity tells that; on
 * another disk (gcache.dir) it says nothing of a database that was lost. Nor does one that was
 * never a member: a founder leaves it that was refused, and systemd or Kubernetes start that again.
 */
static bool is_fresh(const struct ls_engine *e, enum ls_rc identity_state)
{
    const char *dir = e->opt.database_dir;
    bool never = identity_state == LS_OK && ls_uuid_is_zero(&e->identity.group) &&
                 ls_uuid_is_zero(&e->identity.epoch_id);

    return never || identity_state == LS_E_NOTFOUND || (dir != NULL && !ls_identity_is_in(dir));
}

enum ls_rc engine_recovery_open(struct ls_engine *e, const struct ls_engine_state *state,
                                struct ls_error *err)
{
    char boot_id[LS_BOOT_ID_SIZE];
    enum ls_rc identity_state = LS_OK;
    enum ls_rc rc;

    e->position = state->position;
    e->keep = state->keep;
    e->half = state->half;
    rc = ls_file_read_boot_id(boot_id, err);
    if (rc != LS_OK) {
        return rc;
    }
    rc = open_identity(e, state->discard, &identity_state, err);
    if (rc == LS_OK) {
        rc = settle_aside(e, &identity_state, err);
    }
    if (rc != LS_OK) {
        return rc;
    }
    e->empty = state->empty || is_fresh(e, identity_state);
    e->fresh = state->fresh && e->empty;
    rc = open_and_judge(e, state, identity_state, boot_id, err);
    if (rc != LS_OK) {
        return rc;
    }
    if (engine_copied_check(e, state->clean)) {
        e->identity.id = new_member_id();
        e->identity.vote = ls_uuid_zero;
    }
    e->incarnation_before = e->identity.incarnation;
    e->identity.incarnation = next_incarnation(e->identity.incarnation);
    snprintf(e->identity.boot_id, sizeof(e->identity.boot_id), "%s", boot_id);
    e->mark_from = e->opt.params.sync_majority ? 0 : UINT64_MAX;
    if (!e->opt.params.sync_majority) {
        e->identity.durable_index = 0; /* not known again until a clean end */
    } else {
        rc = ls_log_sync(e->log, err); /* the core takes what it finds as durable */
        if (rc != LS_OK) {
            return rc;
        }
        e->identity.durable_index = ls_log_last(e->log).index;
    }
    e->last_appended = e->aged = e->aging = ls_log_last(e->log).index;
    return ls_identity_write(e->identity_file, &e->identity, err);
}

/* clean: the loop is over and the log is as the core saw it last. */
void engine_recovery_close(struct ls_engine *e, bool clean)
{
    struct ls_error err = {0};

    if (e->log != NULL && clean) {
        enum ls_rc rc = ls_log_sync(e->log, &err);
        if (rc == LS_OK) {
            e->identity.durable_index = ls_log_last(e->log).index;
            rc = ls_identity_write(e->identity_file, &e->identity, &err);
        }
        if (rc != LS_OK) {
            ls_warn("Cannot close the write-set log cleanly: %s. This node may rejoin as a new "
                    "member. Check the disk",
                    err.text);
        }
    }
    if (e->log != NULL) {
        ls_log_close(e->log);
        e->log = NULL;
    }
    if (e->aside && e->identity_file != NULL && ls_aside_restore(e->opt.data_dir, &err) != LS_OK) {
        ls_warn("Cannot put the former write-set log back: %s. To keep it, remove the ending "
                "'.held' from the names of its files before the next start",
                err.text);
    }
    if (e->identity_file != NULL) {
        ls_identity_close(e->identity_file);
        e->identity_file = NULL;
    }
}

/* The history that a bootstrap goes on with. The identity names it with the first configuration. */
void engine_recovery_prepare_bootstrap(struct ls_engine *e)
{
    struct ls_prng prng;

    if (!e->log_usable && (ls_uuid_is_zero(&e->position.uuid) || e->position.seqno < 0)) {
        ls_prng_seed(&prng, ls_os_random());
        e->position.uuid = ls_uuid_generate(&prng);
        e->position.seqno = 0;
        e->bootstrap.bare = e->empty;
    } else if (e->log_usable) {
        if (e->opt.no_data) {
            e->position.uuid = e->identity.group;
        }
        /* what the log holds beyond the database is applied, not lost */
        e->position.seqno = ls_log_last(e->log).seqno;
    }
}

/* What is known to be committed: what was delivered, hence has a verdict, and all before. The
 * database alone proves nothing: it may have come from a donor on the other side of a partition,
 * while our log ends in entries of the same seqnos that were never committed. */
uint64_t ls_engine_known_index(struct ls_engine *e)
{
    uint64_t base = ls_log_recent_base(e->log).index;
    struct ls_log_pos pos = {.index = base};
    struct ls_entry entry;

    if (!e->log_usable) {
        return base;
    }
    if (!e->opt.no_data && ls_log_find_seqno(e->log, e->position.seqno, &pos)) {
        while (pos.index > base && ls_log_peek(e->log, pos.index, &entry) &&
               entry.verdict == LS_VERDICT_UNKNOWN) {
            pos.index--;
        }
    }
    while (ls_log_peek(e->log, pos.index + 1, &entry) && entry.verdict != LS_VERDICT_UNKNOWN) {
        pos.index++;
    }
    return pos.index;
}

static struct ls_log_pos core_log_base(void *ctx)
{
    struct ls_engine *e = ctx;

    return ls_log_base(e->log);
}

static bool core_entry_get(void *ctx, uint64_t index, struct ls_entry *out)
{
    struct ls_engine *e = ctx;

    if (e->core == NULL && e->opt.reading != NULL && index % 65536 == 0) {
        e->opt.reading(e->opt.chore_ctx); /* a new core reads all recent segments */
    }
    return engine_corruption_entry_get(e, index, out);
}

/* Misses what this turn has buffered: the answer may be lower than it could be, which all its uses
 * allow. A flush is not allowed: the core is in the middle of a step. */
static bool core_find_seqno(void *ctx, int64_t seqno, struct ls_log_pos *out)
{
    struct ls_engine *e = ctx;

    return ls_log_find_unwritten(e->log, seqno, out) ||
           engine_corruption_find_seqno(e, seqno, out) || ls_log_find_archived(e->log, seqno, out);
}

/* The address others are told: ours, or empty when only they can see it. */
static void fill_address(struct ls_engine *e, char out[LS_ADDR_SIZE])
{
    struct ls_address a;
    uint16_t port = ls_net_port(e->net);
    const char *text = e->opt.advertise != NULL ? e->opt.advertise : e->opt.listen_addr;

    out[0] = '\0';
    if (ls_address_parse(text, port, &a, NULL) != LS_OK || ls_address_is_any(a.host)) {
        return;
    }
    if (a.port == 0) {
        a.port = port;
    }
    if (!ls_address_format(a.host, a.port, out, LS_ADDR_SIZE)) {
        out[0] = '\0';
    }
}

enum ls_rc engine_recovery_create_core(struct ls_engine *e, struct ls_error *err)
{
    struct ls_core_start start = {
        .term = e->identity.term,
        .vote = e->identity.vote,
        .first_term = e->identity.incarnation / 1000, /* seconds: elections are rarer */
        .base = ls_log_recent_base(e->log),
        .last = ls_log_last(e->log),
        .commit = ls_engine_known_index(e),
        .position = e->log_usable && !e->opt.no_data ? e->position.seqno : -1,
        .seed = ls_os_random(),
        .params = e->params,
        .log = {.base = core_log_base,
                .entry_get = core_entry_get,
                .find_seqno = core_find_seqno,
                .ctx = e},
    };
    struct ls_member *me = &start.me;

    me->id = e->identity.id;
    me->incarnation = e->identity.incarnation;
    me->weight = e->opt.weight;
    me->segment = e->opt.segment;
    me->reader = e->opt.read_lease && !e->opt.no_data;
    me->stateless = e->opt.stateless;
    me->no_data = e->opt.no_data;
    me->proto_app = e->opt.proto_app;
    snprintf(me->name, sizeof(me->name), "%s", e->opt.node_name);
    snprintf(me->incoming, sizeof(me->incoming), "%s", e->opt.incoming);
    fill_address(e, me->addr);
    start.keep = e->keep;
    start.stores_views = true;
    start.lineage = e->lineage;
    start.context = ls_log_context(e->log, &start.context_size);
    e->core = ls_core_create(&start, err);
    return e->core != NULL ? LS_OK : err != NULL ? err->code : LS_E_NOMEM;
}
