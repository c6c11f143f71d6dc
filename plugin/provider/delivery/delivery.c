/* Takes the ordered stream, certifies write-sets, wakes local transactions and queues the rest
 * for the appliers. It never waits for an applier; only the gate stops it.
 *
 * Committed write-sets that follow each other without a wait form a *burst*. Their certification
 * results are stored together, and the appliers may be woken only at its end. */
#include "plugin/provider/delivery/delivery.h"

#include "plugin/provider/apply/cache_space.h"
#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/discarded.h"
#include "plugin/provider/apply/progress.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/ddl/build/builds.h"
#include "plugin/provider/ddl/change.h"
#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/ddl/driver.h"
#include "plugin/provider/ddl/report.h"
#include "plugin/provider/ddl/surveys.h"
#include "plugin/provider/delivery/context.h"
#include "plugin/provider/delivery/membership.h"
#include "plugin/provider/mariadb/hooks/id_steps.h"
#include "plugin/provider/node/fills.h"
#include "plugin/provider/node/gate.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/stall.h"
#include "plugin/provider/recv/stream_views.h"
#include "plugin/provider/transfer/deferred.h"
#include "plugin/provider/transfer/requests.h"
#include "plugin/provider/transparent/locks.h"
#include "plugin/provider/transparent/sequences.h"
#include "plugin/records/entry.h"

#include "certification/index/index.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#define RETRY_US 10000
#define OVERTAKEN_WARN_US 10000000
#define BURST_ENTRIES 32

struct burst {
    uint64_t first; /* an index */
    size_t count;
    enum ls_verdict verdicts[BURST_ENTRIES];
};

/* Parses a write-set. A malformed one fails on every node alike, and its keys cannot enter the
 * index. */
static bool parse_writeset(const struct ls_entry *e, struct ls_ws_view *view)
{
    struct ls_error err = {};

    if (ls_ws_view_init(view, e->payload, e->size, &err) == LS_OK) {
        return true;
    }
    ls_error_log("Write-set %lld from node %s is malformed. Every node skips it, and its client "
                 "gets an error. Check that node's error log and hardware. Cause: %s",
                 (long long)e->seqno, LS_UUID_STR(&e->sub.origin), err.text);
    return false;
}

static void certify(struct ls_provider *p, const struct ls_entry *e, const struct ls_ws_view *view,
                    struct ls_cert_result *out)
{
    bool known = e->index <= p->cluster.known_upto && e->verdict != LS_VERDICT_UNKNOWN;

    ls_cert_set_optimistic_pa(p->delivery->cert, atomic_load(&p->delivery->optimistic_pa));
    if (known) {
        ls_cert_preload(p->delivery->cert, e->seqno, &e->sub.origin, view,
                        e->verdict == LS_VERDICT_PASS, out);
        out->pass = e->verdict == LS_VERDICT_PASS;
    } else {
        ls_cert_test(p->delivery->cert, e->seqno, &e->sub.origin, view, out);
    }
}

static void count_certified(struct ls_provider *p, const struct ls_entry *e,
                            const struct ls_ws_view *view, const struct ls_cert_result *res)
{
    struct ls_counters *c = &p->counters;
    struct ls_cert_stats stats;

    ls_cert_get_stats(p->delivery->cert, &stats);
    atomic_store_explicit(&c->cert_index_size, stats.keys, memory_order_relaxed);
    if (res->pass) {
        atomic_fetch_add(&c->certified, 1);
        atomic_fetch_add(&c->deps_distance_sum, (uint64_t)(e->seqno - res->depends_on));
        if (view->header.last_seen >= 0 && view->header.last_seen < e->seqno) {
            atomic_fetch_add(&c->cert_interval_sum,
                             (uint64_t)(e->seqno - view->header.last_seen - 1));
        }
    }
}

/* cert.log_conflicts, on every node. Only the loser's node knows the key (client/loser.c). */
static void log_conflict(struct ls_provider *p, const struct ls_entry *e,
                         const struct ls_ws_view *view, const struct ls_cert_result *res)
{
    ls_mutex_lock(&p->lock);
    bool wanted = p->settings.cert_log_conflicts;
    ls_mutex_unlock(&p->lock);
    if (!wanted || res->ended) {
        return;
    }
    if (res->conflict) {
        ls_info("Conflict: write-set %lld (member %s, connection %llu, transaction %llu) failed "
                "certification: it changes a row that the concurrent write-set %lld changed first",
                (long long)e->seqno, LS_UUID_STR(&e->sub.origin),
                (unsigned long long)view->header.conn_id, (unsigned long long)view->header.trx_id,
                (long long)res->why.seqno);
    } else {
        ls_info("Conflict: write-set %lld (member %s, connection %llu, transaction %llu) failed "
                "certification: its node had applied only up to seqno %lld, which is outside the "
                "certification window",
                (long long)e->seqno, LS_UUID_STR(&e->sub.origin),
                (unsigned long long)view->header.conn_id, (unsigned long long)view->header.trx_id,
                (long long)view->header.last_seen);
    }
}

/* Explains a deadlock error without a conflict. A client that retries would fail again for as long
 * as the write load lasts. */
static void warn_overtaken(struct ls_provider *p, const struct ls_entry *e,
                           const struct ls_ws_view *view)
{
    int64_t now_us = ls_clock_us();

    if (now_us < p->delivery->overtaken_log_us) {
        return;
    }
    p->delivery->overtaken_log_us = now_us + OVERTAKEN_WARN_US;
    int64_t unapplied = e->seqno - 1 - ls_monitor_position(&p->apply_order);
    if (unapplied > (e->seqno - view->header.last_seen) / 2) {
        ls_warn("Transaction rolled back with a deadlock error, without a row conflict: this node "
                "has yet to apply %lld write-sets, so it is outside the certification window. See "
                "lockstep_apply_wait for what holds it back, and write on another node meanwhile",
                (long long)unapplied);
        return;
    }
    ls_warn("Transaction (%u KiB) rolled back with a deadlock error, without a row conflict: %lld "
            "write-sets were ordered during its replication, which exceeds the certification "
            "window. Split it, or retry under lower write load.",
            e->size >> 10, (long long)(e->seqno - view->header.last_seen));
}

/* A transaction that may have missed a row is treated as if that row's applier had aborted it. */
static void decide_own(struct ls_provider *p, struct ls_trx *trx, const struct ls_entry *e,
                       const struct ls_cert_result *res, bool may_have_missed)
{
    ls_pending_remove(&p->pending, trx);
    atomic_store_explicit(&p->delivered_own, e->seqno, memory_order_relaxed);
    ls_mutex_lock(&trx->lock);
    if (!res->pass && res->conflict) {
        trx->conflict_seqno = res->why.seqno;
        trx->conflict_key = res->why.key.hash;
    }
    if (trx->aborted) {
        atomic_fetch_sub(&p->gate.victims, 1);
    }
    trx->aborted = trx->aborted || may_have_missed;
    ls_trx_decide(trx, res->pass, e->seqno, res->depends_on, e->index);
    ls_cond_signal_and_unlock(&trx->cond, &trx->lock);
}

static bool is_of_this_connection(const struct ls_provider *p, const struct ls_entry *e)
{
    return ls_uuid_equal(&e->sub.origin, &p->cluster.self) &&
           e->sub.incarnation == p->cluster.incarnation;
}

/* The local transaction that waits for this entry; NULL: it goes to the appliers. */
static struct ls_trx *waiting_for(struct ls_provider *p, const struct ls_stream_event *ev,
                                  const struct ls_ws_header *h)
{
    if (ev->own != NULL) {
        return ev->own->user;
    }
    if (!ls_ws_is_fragment(h->flags) || !is_of_this_connection(p, &ev->entry)) {
        return NULL;
    }
    if ((h->flags & LS_WS_ROLLBACK) != 0) {
        ls_streams_rollback_settled(&p->streams, h->trx_id);
    }
    return (h->flags & LS_WS_TRX_END) != 0 ? ls_streams_take_undecided(&p->streams, h->trx_id)
                                           : NULL;
}

static void queue_foreign(struct ls_provider *p, struct ls_stream_event *ev, uint32_t flags,
                          const struct ls_cert_result *res)
{
    const struct ls_entry *e = &ev->entry;
    /* A write-set that failed certification only takes its turn in the commit order. It depends on
     * its predecessor, or its applier would wait for that turn inside the server and do nothing
     * else. */
    int64_t depends_on = res->pass ? res->depends_on : e->seqno - 1;
    struct ls_item item = ls_item_of_entry(e, ev->pin, res->pass, depends_on);

    LS_ASSERT(item.depends_on < item.seqno); /* else it would wait for itself */
    ls_log_shed(ev->pin);
    ev->pin = NULL; /* the item's now, and the payload with it */
    ev->entry.payload = NULL;
    item.place = ev->place;
    item.change = (flags & LS_WS_CHANGE) != 0;
    if (ls_ws_is_fragment(flags)) {
        item.stream = true;
        item.unwanted =
            (flags & (LS_WS_TRX_END | LS_WS_ROLLBACK)) == 0 && is_of_this_connection(p, e);
        ls_stream_views_note_fragment(p, e);
    }
    atomic_fetch_add(&p->counters.received, 1);
    atomic_fetch_add(&p->counters.received_bytes, e->size);
    ls_stall_note_queued(p, e->seqno, e->size);
    if (ev->early) {
        ls_queue_put(&p->queue, &item);
    } else {
        ls_queue_put_one_of_many(&p->queue, &item);
    }
}

/* What delivery keeps of a write-set. Nothing here points into the payload, which may be freed as
 * soon as the write-set is queued. */
struct certified {
    struct ls_cert_result result;
    struct ls_ws_header header;
    uint64_t passed_keys;
    bool may_have_missed; /* it is a local one (node/fills.h) */
};

/* Certifies a write-set, and does all else that needs its payload. */
static struct certified read_writeset(struct ls_provider *p, const struct ls_stream_event *ev)
{
    const struct ls_entry *e = &ev->entry;
    struct certified ws = {.result = {.pass = false, .depends_on = LS_SEQNO_UNDEFINED},
                           .header = {.flags = LS_WS_TRX_START | LS_WS_TRX_END}};
    struct ls_ws_view view;

    if (!parse_writeset(e, &view)) {
        return ws;
    }
    ws.header = view.header;
    ls_cache_space_note_delivered(e->size);
    if (ws.header.last_seen > atomic_load_explicit(&p->apply->seen_upto, memory_order_relaxed)) {
        atomic_store_explicit(&p->apply->seen_upto, ws.header.last_seen, memory_order_relaxed);
    }
    certify(p, e, &view, &ws.result);
    count_certified(p, e, &view, &ws.result);
    ls_sequences_deliver(p, e, &view, ws.result.pass);
    if (!ws.result.pass) {
        log_conflict(p, e, &view, &ws.result);
        if (!ws.result.conflict && !ws.result.ended && ev->own != NULL) {
            warn_overtaken(p, e, &view);
        }
        return ws;
    }
    ws.passed_keys = view.key_count;
    if ((ws.header.flags & LS_WS_ISOLATION) != 0) {
        atomic_store(&p->stall.last_ddl, e->seqno);
        ls_ddl_ordered(p, e, &ws.header, is_of_this_connection(p, e));
        ls_streams_statement(&p->streams, e->seqno, &view);
        ls_id_steps_note_ddl(&view);
    }
    if ((ws.header.flags & LS_WS_CHANGE) != 0) {
        ls_change_deliver(p, e->seqno, &view);
    } else {
        ls_builds_deliver_writeset(p, e->seqno, &view);
    }
    if ((ws.header.flags & (LS_WS_ISOLATION | LS_WS_CHANGE)) == 0) {
        ws.may_have_missed = ev->own != NULL && ls_node_fills_missed(p, ev->own->user);
        ls_node_fills_add(p, e->seqno, &view);
    }
    return ws;
}

static enum ls_verdict deliver_writeset(struct ls_provider *p, struct ls_stream_event *ev)
{
    const struct ls_entry *e = &ev->entry;
    const struct certified ws = read_writeset(p, ev);

    atomic_store(&p->delivered_seqno, e->seqno);
    atomic_store(&p->delivered_writeset, e->seqno);
    struct ls_trx *own = waiting_for(p, ev, &ws.header);
    if (own != NULL) {
        own->early = ev->early;
        decide_own(p, own, e, &ws.result, ws.may_have_missed);
    } else if (e->seqno > p->delivery->unneeded_upto) {
        atomic_fetch_add_explicit(&p->counters.received_keys, ws.passed_keys, memory_order_relaxed);
        queue_foreign(p, ev, ws.header.flags, &ws.result);
    }
    return ws.result.pass ? LS_VERDICT_PASS : LS_VERDICT_FAIL;
}

static void log_malformed(const struct ls_entry *e, const char *cause)
{
    ls_error_log("Entry %llu of the write-set log is malformed. Every node ignores it, so the "
                 "nodes stay consistent. Report this as a bug, with this log. Cause: %s",
                 (unsigned long long)e->index, cause);
}

static void deliver_record(struct ls_provider *p, const struct ls_entry *e)
{
    struct ls_record r;

    if (!ls_record_decode(e->payload, e->size, &r)) {
        log_malformed(e, "a record has an unknown kind or impossible fields");
        return;
    }
    ls_discarded_note_answer(p, e, &r);
    switch (r.kind) {
    case LS_RECORD_KIND_VOTE:
        ls_votes_deliver(p, e, &r.vote);
        break;
    case LS_RECORD_KIND_CLEARANCE:
        ls_ddl_deliver(p, &r.clearance);
        ls_builds_deliver_word(p, &r.clearance);
        ls_deferred_release(p, atomic_load(&p->delivered_seqno));
        break;
    case LS_RECORD_KIND_OUTCOME:
        ls_outcome_deliver(p, e, &r.outcome);
        break;
    case LS_RECORD_KIND_DIGESTS:
        ls_compare_deliver(p, e, &r.digests);
        break;
    case LS_RECORD_KIND_SURVEY:
        ls_surveys_deliver(p, e, &r.survey);
        break;
    case LS_RECORD_KIND_SEQUENCE:
        ls_sequences_deliver_report(p, e, &r.sequence);
        break;
    case LS_RECORD_KIND_BUILD:
        ls_builds_deliver_report(p, e, &r.build);
        break;
    case LS_RECORD_KIND_LOCK:
        ls_locks_deliver(p, e, &r.lock);
        break;
    }
}

static void deliver_cut(struct ls_provider *p, const struct ls_entry *e)
{
    struct ls_error err = {};
    int64_t cut;

    if (ls_cut_decode(e->payload, e->size, &cut, &err) != LS_OK) {
        log_malformed(e, err.text);
        return;
    }
    ls_cert_cut(p->delivery->cert, cut);
    atomic_store_explicit(&p->counters.cert_cut, cut, memory_order_relaxed);
}

/* Rule 58. A view follows, which gives the server its position. */
static void deliver_filler(struct ls_provider *p, struct ls_stream_event *ev)
{
    const struct ls_entry *e = &ev->entry;

    ls_cert_view(p->delivery->cert, e->seqno);
    atomic_store(&p->delivered_seqno, e->seqno);
    if (e->seqno > p->delivery->unneeded_upto) {
        struct ls_item item = ls_item_of_entry(e, ev->pin, false, e->seqno - 1);

        ev->pin = NULL; /* the item's now */
        item.place = ev->place;
        item.unwanted = true;
        ls_queue_put(&p->queue, &item);
    }
}

static bool joins_burst(const struct ls_stream_event *ev)
{
    return ev->type == LS_STREAM_ENTRY && ev->entry.type == LS_ENTRY_WRITESET && !ev->early;
}

/* A stored result also records that the entry is committed, for a start after a crash. It is stored
 * after the waiters are woken: a result that a crash loses is computed again. */
static void end_burst(struct ls_provider *p, struct ls_engine *eng, struct burst *b)
{
    if (b->count > 0) {
        ls_queue_look_again(&p->queue);
        ls_log_set_verdicts(ls_engine_log(eng), b->first, b->verdicts, b->count);
        ls_engine_delivered(eng, b->first + b->count - 1);
        b->count = 0;
    }
}

static void deliver_entry(struct ls_provider *p, struct ls_engine *eng, struct burst *b,
                          struct ls_stream_event *ev)
{
    const struct ls_entry *e = &ev->entry;
    enum ls_verdict verdict = LS_VERDICT_PASS;

    LS_ASSERT(p->delivery->cert != NULL);
    switch (e->type) {
    case LS_ENTRY_WRITESET:
        verdict = deliver_writeset(p, ev);
        break;
    case LS_ENTRY_CONFIG:
        atomic_store(&p->delivered_seqno, e->seqno);
        ls_membership_config(p, ev);
        ls_deferred_check_joiners(p);
        break;
    case LS_ENTRY_STATE:
        ls_membership_state(p, e);
        break;
    case LS_ENTRY_SST_REQUEST:
        ls_votes_retract(p, e);
        ls_requests_deliver(p, e);
        break;
    case LS_ENTRY_CUT:
        deliver_cut(p, e);
        break;
    case LS_ENTRY_RECORD:
        deliver_record(p, e);
        break;
    default: /* NOOP */
        if (ls_entry_is_filler(e)) {
            deliver_filler(p, ev);
        }
        break;
    }
    if (ev->early) {
        ls_engine_delivered_early(eng, e->index, verdict);
        return;
    }
    b->first = b->count == 0 ? e->index : b->first;
    LS_ASSERT(e->index == b->first + b->count);
    b->verdicts[b->count++] = verdict;
    if (!joins_burst(ev) || b->count == BURST_ENTRIES) {
        end_burst(p, eng, b);
    }
}

static bool deliver(struct ls_provider *p, struct ls_engine *eng, struct burst *b,
                    struct ls_stream_event *ev)
{
    bool more = true;

    if (!joins_burst(ev)) {
        end_burst(p, eng, b);
    }
    switch (ev->type) {
    case LS_STREAM_CONNECTED:
        ls_membership_connected(p, ev);
        break;
    case LS_STREAM_ENTRY:
        deliver_entry(p, eng, b, ev);
        ls_locks_delivered(p, ev->entry.index);
        ls_progress_queue(p, eng);
        break;
    case LS_STREAM_NONPRIMARY:
        ls_sequences_disconnect(p);
        ls_membership_nonprimary(p, ev);
        break;
    case LS_STREAM_LEFT:
        ls_sequences_disconnect(p);
        ls_membership_left(p, ev);
        more = false;
        break;
    }
    ls_engine_event_done(eng, ev);
    return more;
}

/* Skips an event instead of delivering it. This node gets the entry again when it rejoins. */
static void pass_over(struct ls_engine *eng, struct ls_stream_event *ev)
{
    if (ev->own != NULL) {
        ev->own->rejected(ev->own, LS_E_UNKNOWN);
    }
    ls_engine_event_done(eng, ev);
}

/* Takes the next event. The burst ends before this thread waits, at the gate or for that event. */
static enum ls_rc take_event(struct ls_provider *p, struct ls_engine *eng, struct burst *b,
                             bool *held, struct ls_stream_event *ev)
{
    const enum ls_rc rc =
        b->count > 0 && !ls_gate_is_closed(p) ? ls_engine_try_next(eng, ev) : LS_E_BUSY;

    if (rc != LS_OK) {
        end_burst(p, eng, b);
    }
    if (rc != LS_E_BUSY) {
        return rc;
    }
    *held = !ls_gate_pass(p) || *held;
    return ls_engine_next(eng, ev);
}

void *ls_delivery_main(void *arg)
{
    struct ls_provider *p = arg;
    struct ls_engine *eng = atomic_load(&p->link.engine); /* outlives this thread */
    struct burst burst = {};
    bool more = true, held = false;

    while (more) {
        struct ls_stream_event ev;
        const enum ls_rc rc = take_event(p, eng, &burst, &held, &ev);

        if (rc == LS_OK && held && ev.type != LS_STREAM_LEFT) {
            pass_over(eng, &ev);
        } else if (rc == LS_OK) {
            more = deliver(p, eng, &burst, &ev);
        } else if (rc == LS_E_CLOSED) {
            more = false;
        } else if (rc != LS_E_INTERRUPTED) {
            ls_mutex_lock(&p->lock); /* the replication engine has logged why; LEFT follows */
            ls_cond_wait_until(&p->changed, &p->lock, ls_clock_us() + RETRY_US);
            ls_mutex_unlock(&p->lock);
        }
    }
    ls_mutex_lock(&p->lock);
    p->delivery->running = false;
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    return NULL;
}
