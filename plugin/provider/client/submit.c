/* Hands write-sets to the replication engine, and receives its callbacks about them. */
#include "plugin/provider/client/submit.h"

#include "plugin/provider/client/answer.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/client/locked.h"
#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/hooks/generated_ids.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/node/gate.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/outcome.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/transparent/locks.h"

#include "certification/index/index.h"
#include "plugin/binlog/events.h"
#include "plugin/binlog/unlogged.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/mariadb/server/transparent/row_claims.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/clock.h"

#include <string.h>

#define KEY_PARTS_MAX 16
#define BEHIND_CHECK_US 50000

enum ls_rc ls_submit_add_keys(struct ls_ws_builder *b, const wsrep_key_t *keys, size_t count,
                              enum ls_key_type type)
{
    struct ls_piece parts[KEY_PARTS_MAX];

    if (count == 0) {
        return ls_ws_add_key(b, NULL, 0, type);
    }
    for (size_t i = 0; i < count; i++) {
        if (keys[i].key_parts_num > KEY_PARTS_MAX) {
            return LS_E_INVAL;
        }
        for (size_t k = 0; k < keys[i].key_parts_num; k++) {
            parts[k].data = keys[i].key_parts[k].ptr;
            parts[k].len = keys[i].key_parts[k].len;
        }
        LS_TRY(ls_ws_add_key(b, parts, keys[i].key_parts_num, type));
    }
    return LS_OK;
}

/* On the replication engine's thread, just before the bytes are sent: a later last_seen means fewer
 * false conflicts (contract 3.3). */
static void before_send(struct ls_submission *s)
{
    struct ls_trx *trx = s->user;
    struct ls_provider *p = trx->provider;

    int64_t seen = ls_pending_add(&p->pending, trx, &p->apply_order);
    if (!trx->fragment && ls_trx_is_streaming(trx)) {
        seen = ls_streams_last_seen(&p->streams, trx, seen);
    }
    seen = ls_stream_tables_last_seen(&p->streams.tables, trx->scan_seen, seen);
    if (trx->most_seen > 0 && trx->most_seen < seen) {
        seen = trx->most_seen;
    }
    if (trx->ids_seen < seen && ls_generated_ids_are_overtaken(&trx->id_tables, trx->id)) {
        seen = trx->ids_seen; /* so that certification compares the ids */
    }
    if (trx->may_repeat_ids && !ls_generated_ids_began_after_switch(trx->id)) {
        seen = LS_WS_NOTHING_SEEN;
    }
    /* Rule 72 (locking reads): a write-set up to `seen` has been posted by now. */
    if (!trx->fragment && (trx->flags & (LS_WS_ISOLATION | LS_WS_ROLLBACK)) == 0 &&
        ls_row_claims_are_overtaken(trx->id)) {
        seen = LS_WS_NOTHING_SEEN;
    }
    if (atomic_load(&p->state.inconsistent)) { /* seqnos advance, but nothing is applied */
        seen = LS_WS_NOTHING_SEEN;             /* so it fails on all nodes */
    }
    /* A session that has lost a lock must not commit, by rule 66 (named locks). This is checked
     * after the position was read, which may include the node's return. */
    if (ls_locks_ownership(p, trx->conn) == LS_LOCK_FORMER_HOLDER) {
        seen = LS_WS_NOTHING_SEEN;
    }
    ls_ws_patch_last_seen(trx->builder, seen);
    ls_mutex_lock(&trx->lock);
    ls_trx_move(trx, LS_TRX_SENT);
    trx->sent = true;
    if (trx->fragment && !trx->streaming) {
        trx->streaming = true;
        trx->stream_seen = seen;
        atomic_fetch_add(&p->streams.open, 1);
    }
    atomic_fetch_sub(&p->counters.send_now, 1);
    bool victim = trx->aborted; /* too late to withdraw it */
    if (victim) {
        atomic_fetch_add(&p->gate.victims, 1);
    }
    ls_mutex_unlock(&trx->lock);
    if (victim) {
        ls_gate_resume(p);
    }
}

static void copied(struct ls_submission *s)
{
    const struct ls_trx *trx = s->user;

    ls_ws_drop_data(trx->builder); /* which may be a gigabyte */
}

static void rejected(struct ls_submission *s, enum ls_rc rc)
{
    struct ls_trx *trx = s->user;
    struct ls_provider *p = trx->provider;

    ls_pending_remove(&p->pending, trx);
    if (rc == LS_E_UNKNOWN && trx->streaming && !trx->fragment) {
        ls_streams_add_undecided(&p->streams, trx);
    } else {
        ls_outcome_unordered(p, trx, rc == LS_E_UNKNOWN ? LS_TRX_LOST : LS_TRX_ABORTED);
    }
}

static bool yields_unsent(struct ls_provider *p)
{
    int64_t waiter;

    if (!ls_locked_is_deadlock(p, LS_LOCKED_UNORDERED, &waiter)) {
        return false;
    }
    ls_locked_yield(waiter, "was not replicated, and is rolled back");
    return true;
}

/* On the client's thread, while it may wait for the flow control that its own locks have caused. */
static bool yields_its_locks(struct ls_submission *s)
{
    const struct ls_trx *trx = s->user;
    struct ls_provider *p = trx->provider;

    return atomic_load(&p->stall.locked_out) && yields_unsent(p);
}

/* The same for a write-set that may still be cancelled. It checks the client only after a wait. */
static bool stops_waiting(struct ls_submission *s)
{
    const struct ls_trx *trx = s->user;
    struct ls_provider *p = trx->provider;

    return yields_its_locks(s) ||
           (ls_clock_us() - trx->submitted_us >= LS_LOCKED_CHECK_US &&
            (ls_client_stops_waiting() || ls_locked_refuse_wait(p, LS_LOCKED_UNORDERED)));
}

static bool cancelled(struct ls_submission *s)
{
    struct ls_trx *trx = s->user;
    ls_mutex_lock(&trx->lock);
    bool yes = trx->aborted;
    ls_mutex_unlock(&trx->lock);
    return yes || stops_waiting(s);
}

typedef bool ends_wait(struct ls_submission *s);

static ends_wait *end_of(enum ls_submit_wait wait)
{
    return wait == LS_SUBMIT_UNTIL_ABORTED  ? cancelled
           : wait == LS_SUBMIT_UNTIL_KILLED ? stops_waiting
                                            : yields_its_locks;
}

static void count_replicated(struct ls_provider *p, const struct ls_trx *trx)
{
    struct ls_counters *c = &p->counters;
    atomic_fetch_add(&c->replicated, 1);
    atomic_fetch_add(&c->replicated_bytes, ls_ws_size(trx->builder));
    atomic_fetch_add(&c->repl_keys, ls_ws_key_count(trx->builder));
    atomic_fetch_add(&c->repl_keys_bytes, ls_ws_keys_bytes(trx->builder));
    atomic_fetch_add(&c->repl_data_bytes, ls_ws_data_bytes(trx->builder));
}

/* The server's events do not carry innodb_strict_mode, which decides whether a table can be made.
 * CREATE TABLE ... SELECT is a transaction, and replicated only once it has succeeded. */
static uint32_t strict_mode_flag(struct ls_provider *p, uint32_t flags)
{
    bool on;

    if (ls_ws_is_fragment(flags) || !ls_innodb_get_strict(&p->innodb, &on) ||
        (on && (flags & LS_WS_ISOLATION) == 0)) {
        return 0;
    }
    return on ? LS_WS_STRICT_ON : LS_WS_STRICT_OFF;
}

/* Returns the flag that says whether the switch was on when the transaction generated its ids.
 * Certification needs it for a change of the switch that this node has yet to apply; see rule 65
 * (the switch cluster.transparent). */
static uint32_t ids_flag(const struct ls_trx *trx)
{
    if (!trx->may_repeat_ids) {
        return 0;
    }
    return ls_generated_ids_switch_is_on() ? LS_WS_IDS_ON : LS_WS_IDS_OFF;
}

static void flag_unlogged(struct ls_trx *trx, uint32_t flags)
{
    const struct ls_piece events = ls_ws_ordered_data(trx->builder);

    trx->unlogged = (flags & (LS_WS_ISOLATION | LS_WS_ROLLBACK)) == 0 && !ls_binlog_session_logs();
    if (trx->unlogged && ls_events_are_whole(events.data, events.len)) {
        ls_unlogged_set_flag((void *)events.data, events.len);
    }
}

/* Whether it is a whole transaction, of a session without a named lock. Only those may be held for
 * a beat, by rule 69 (beats). Any other write-set, like an early commit, would keep further
 * sessions waiting one after the other. */
static bool may_wait_for_beat(uint32_t flags)
{
    const uint32_t whole = LS_WS_TRX_START | LS_WS_TRX_END;
    const uint32_t harmless = LS_WS_PA_UNSAFE | LS_WS_IMPLICIT_DEPS | LS_WS_STRICT_ON |
                              LS_WS_STRICT_OFF | LS_WS_IDS_ON | LS_WS_IDS_OFF;

    return (flags & ~harmless) == whole;
}

static void prepare(struct ls_provider *p, struct ls_trx *trx, uint32_t flags, uint64_t trx_id)
{
    const bool is_holder = ls_locks_ownership(p, trx->conn) != LS_LOCK_NO_HOLDER;
    struct ls_ws_header header = {
        .flags =
            flags | strict_mode_flag(p, flags) | ids_flag(trx) | (is_holder ? LS_WS_HOLDER : 0),
        .last_seen = LS_WS_NOTHING_SEEN,
        .trx_id = trx_id,
        .conn_id = trx->conn,
        .pa_range = LS_WS_PA_RANGE_MAX,
    };

    static_assert(LS_WS_PIECES <= sizeof(trx->sub.pieces) / sizeof(trx->sub.pieces[0]),
                  "an encoded write-set fits into a submission");
    /* A write-set with a key or an event missing would commit other rows on the other nodes. */
    LS_ASSERT(trx->append_rc == LS_OK && !trx->has_met_replica);
    flag_unlogged(trx, flags);
    trx->flags = flags;
    trx->provider = p;
    trx->submitted_us = ls_clock_us();
    memset(&trx->sub, 0, sizeof(trx->sub));
    trx->sub.piece_count = ls_ws_encode(trx->builder, &header, trx->sub.pieces);
    trx->sub.size = ls_ws_size(trx->builder);
    trx->sub.entry_type = LS_ENTRY_WRITESET;
    trx->sub.open_transactions = ls_trx_count(&p->client->trxs);
    trx->sub.early = ls_answer_may_commit_early(p, trx);
    trx->sub.may_wait = may_wait_for_beat(header.flags) && !trx->sub.early;
    trx->sub.before_send = before_send;
    trx->sub.copied = copied;
    trx->sub.rejected = rejected;
    trx->sub.user = trx;
    trx->sent = trx->early = trx->waited = false;
}

/* Samples the send queue as a new write-set finds it. */
static void sample_send_queue(struct ls_counters *c)
{
    uint64_t now = atomic_fetch_add(&c->send_now, 1);
    uint64_t max = atomic_load(&c->send_max);
    uint64_t min = atomic_load(&c->send_min);

    while (now > max && !atomic_compare_exchange_weak(&c->send_max, &max, now)) {
    }
    while (now < min && !atomic_compare_exchange_weak(&c->send_min, &min, now)) {
    }
    atomic_fetch_add(&c->send_sum, now);
    atomic_fetch_add(&c->send_samples, 1);
}

/* Whether this node has applied so little that a write-set of it would fail certification without a
 * conflict. Half of the window is left for what is ordered while it is in flight. */
static bool is_behind_window(struct ls_provider *p)
{
    int64_t delivered = atomic_load(&p->delivered_seqno), cut = atomic_load(&p->counters.cert_cut);
    int64_t applied = ls_monitor_position(&p->apply_order);

    return delivered - applied > LS_CERT_LENGTH_MAX / 2 || (applied < cut && applied < delivered);
}

/* A node that has left flow control can fall behind without limit. Its write-sets wait here as they
 * would for flow control, which costs no time: they commit after that backlog in any case. False:
 * the transaction was cancelled meanwhile. */
static bool await_window(struct ls_provider *p, struct ls_trx *trx, enum ls_submit_wait wait)
{
    const bool cancellable = wait == LS_SUBMIT_UNTIL_ABORTED;

    while (is_behind_window(p) && ls_state_accepts_writes(p)) {
        if (!cancellable && ls_server_is_shutting_down()) { /* an applier may need its locks */
            break;
        }
        if (end_of(wait)(&trx->sub)) {
            return false;
        }
        ls_mutex_lock(&trx->lock);
        if (!trx->aborted || !cancellable) {
            ls_cond_wait_until(&trx->cond, &trx->lock, ls_clock_us() + BEHIND_CHECK_US);
        }
        ls_mutex_unlock(&trx->lock);
    }
    return true;
}

/* False: the transaction was cancelled meanwhile. */
static bool await_replays(struct ls_provider *p, struct ls_trx *trx)
{
    int64_t check_us = 0;

    while (!ls_replays_await(&p->client->replays)) {
        int64_t now_us = ls_clock_us();
        if (cancelled(&trx->sub)) {
            return false;
        }
        if (now_us >= check_us) {
            if (check_us != 0 && yields_unsent(p)) {
                return false;
            }
            check_us = now_us + LS_LOCKED_CHECK_US;
        }
    }
    return true;
}

static enum ls_rc hand_over(struct ls_provider *p, struct ls_trx *trx, enum ls_submit_wait wait)
{
    const bool at_once = wait == LS_SUBMIT_AT_ONCE;

    if (((trx->flags & LS_WS_ISOLATION) == 0 && !await_replays(p, trx)) ||
        !ls_streams_await_rollbacks(&p->streams, trx) ||
        (!at_once && !await_window(p, trx, wait))) {
        return LS_E_INTERRUPTED;
    }
    struct ls_engine *e = ls_node_use_engine(p);
    if (e == NULL) {
        return LS_E_NOT_PRIMARY;
    }
    enum ls_rc rc = ls_engine_submit(e, &trx->sub, end_of(wait), at_once);
    ls_node_drop_engine(p);
    return rc;
}

/* Waits until the write-set has left the replication engine's queue, or is BF-aborted there. If it
 * were then sent, it would keep the rows that an applier waits for until it is certified. True: it
 * was withdrawn. */
static bool is_withdrawn(struct ls_provider *p, struct ls_trx *trx)
{
    ls_mutex_lock(&trx->lock);
    while (trx->state == LS_TRX_SUBMITTING && !trx->aborted) {
        ls_cond_wait(&trx->cond, &trx->lock);
    }
    bool unsent = trx->state == LS_TRX_SUBMITTING;
    ls_mutex_unlock(&trx->lock);

    struct ls_engine *e = unsent ? ls_node_use_engine(p) : NULL;
    if (e == NULL) {
        return false;
    }
    bool withdrawn = ls_engine_submit_withdraw(e, &trx->sub);
    ls_node_drop_engine(p);
    return withdrawn;
}

enum ls_rc ls_submit_and_wait(struct ls_provider *p, struct ls_trx *trx, uint32_t flags,
                              uint64_t trx_id, enum ls_submit_wait wait)
{
    ls_mutex_lock(&trx->lock);
    if (trx->state == LS_TRX_ABORTED) {
        ls_mutex_unlock(&trx->lock);
        return LS_E_INTERRUPTED;
    }
    ls_trx_move(trx, LS_TRX_SUBMITTING);
    trx->fragment = (flags & LS_WS_TRX_END) == 0;
    ls_mutex_unlock(&trx->lock);

    prepare(p, trx, flags, trx_id);
    sample_send_queue(&p->counters);
    ls_server_wait_begin();
    enum ls_rc rc = hand_over(p, trx, wait);
    if (rc == LS_OK && wait == LS_SUBMIT_UNTIL_ABORTED && is_withdrawn(p, trx)) {
        rc = LS_E_INTERRUPTED;
    }

    ls_mutex_lock(&trx->lock);
    if (rc != LS_OK) {
        ls_trx_move(trx, LS_TRX_ABORTED);
    }
    while (trx->state == LS_TRX_SUBMITTING || trx->state == LS_TRX_SENT) {
        ls_cond_wait(&trx->cond, &trx->lock);
    }
    bool ordered = trx->seqno != LS_SEQNO_UNDEFINED;
    if (!trx->sent) {
        atomic_fetch_sub(&p->counters.send_now, 1);
    }
    ls_mutex_unlock(&trx->lock);
    ls_server_wait_end();
    if (ordered) {
        count_replicated(p, trx);
    }
    return rc;
}

void ls_submit_fill_meta(struct ls_provider *p, const struct ls_trx *trx, uint64_t trx_id,
                         wsrep_trx_meta_t *meta)
{
    ls_mutex_lock(&p->lock);
    meta->gtid.uuid = ls_uuid_to_wsrep(&p->cluster.group);
    meta->stid.node = ls_uuid_to_wsrep(&p->cluster.self);
    ls_mutex_unlock(&p->lock);
    meta->gtid.seqno = trx->seqno;
    meta->stid.trx = trx_id;
    meta->stid.conn = trx->conn;
    meta->depends_on = trx->depends_on;
}

void ls_submit_clear_meta(wsrep_trx_meta_t *meta)
{
    memset(meta, 0, sizeof(*meta));
    meta->gtid.seqno = WSREP_SEQNO_UNDEFINED;
    meta->stid.trx = WSREP_UNDEFINED_TRX_ID;
    meta->stid.conn = WSREP_UNDEFINED_CONN_ID;
    meta->depends_on = WSREP_SEQNO_UNDEFINED;
}
