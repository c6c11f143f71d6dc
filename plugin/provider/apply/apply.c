/* Waits for a write-set's dependencies, presents it to the server, and passes its seqno through
 * both monitors whatever the outcome. */
#include "plugin/provider/apply/apply.h"

#include "plugin/binlog/ctas.h"
#include "plugin/provider/apply/cache_space.h"
#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/leftovers.h"
#include "plugin/provider/apply/other_engines.h"
#include "plugin/provider/apply/progress.h"
#include "plugin/provider/apply/reapply.h"
#include "plugin/provider/apply/retry.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/ddl/build/builder.h"
#include "plugin/provider/ddl/build/guard.h"
#include "plugin/provider/ddl/change.h"
#include "plugin/provider/ddl/dropped_tables.h"
#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/ddl/session_settings.h"
#include "plugin/provider/ddl/unread_views.h"
#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/hooks/generated_ids.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/applier_limits.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/applier/edited_events.h"
#include "plugin/provider/mariadb/server/applier/opened_tables.h"
#include "plugin/provider/mariadb/server/applier/origin_settings.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"
#include "plugin/provider/mariadb/server/session/routine_cache.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/transparent/row_claims.h"
#include "plugin/provider/node/backup_hold.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/gate.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/recovery/binlog.h"
#include "plugin/provider/source/position.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/spill.h"

#include <stdlib.h>

void ls_apply_item_done(struct ls_provider *p, struct ls_item *item)
{
    if (item->pin != NULL) {
        ls_log_unpin(item->pin);
        item->pin = NULL;
    }
    free(item->config);
    item->config = NULL;
    free(item->join);
    item->join = NULL;
    if (item->donation != NULL && item->donation->dumps) {
        ls_gate_for_dump(p, false);
    }
    free(item->donation);
    item->donation = NULL;
}

static void finish(struct ls_provider *p, struct ls_remote *r)
{
    /* If the server has ordered it, it has left the commit order already. One that the server
     * abandoned must still pass (trap 13). */
    if (!r->left) {
        ls_monitor_pass(&p->commit_order, r->seqno);
    }
    ls_monitor_pass(&p->apply_order, r->seqno);
    ls_progress_applied(p);
}

/* Flags and data as the server wants them (contract 3.5). */
static uint32_t present(const struct ls_item *item, struct ls_ws_view *view, wsrep_buf_t *data)
{
    *data = (wsrep_buf_t){NULL, 0};
    if (ls_ws_view_init(view, item->payload, item->size, NULL) != LS_OK) {
        view->header.trx_id = WSREP_UNDEFINED_TRX_ID;
        view->header.conn_id = WSREP_UNDEFINED_CONN_ID;
        return LS_WS_TRX_START | LS_WS_TRX_END | LS_WS_ROLLBACK;
    }
    if (!item->pass) {
        /* With ISOLATION the server would execute it (trap 29). With TRX_END it would spend a GTID
         * on the removal of a stream's fragments, which the origin does not. */
        const bool starts = (view->header.flags & LS_WS_TRX_START) != 0;
        const uint32_t hidden = LS_WS_ISOLATION | (starts ? 0 : LS_WS_TRX_END);

        return (view->header.flags & ~hidden) | LS_WS_ROLLBACK;
    }
    data->ptr = view->data;
    data->len = view->data_size;
    return view->header.flags;
}

void ls_apply_count_start(struct ls_provider *p, const struct ls_item *item, bool waited)
{
    int64_t at = ls_monitor_position(&p->apply_order);
    struct ls_counters *c = &p->counters;

    atomic_fetch_add_explicit(&c->applies, 1, memory_order_relaxed);
    if (waited) {
        atomic_fetch_add_explicit(&c->apply_waits, 1, memory_order_relaxed);
    }
    if (item->seqno > at + 1) {
        atomic_fetch_add_explicit(&c->apply_out_of_order, 1, memory_order_relaxed);
    }
    if (item->seqno > at) {
        atomic_fetch_add_explicit(&c->apply_window_sum, (uint64_t)(item->seqno - at),
                                  memory_order_relaxed);
    }
}

/* The data to apply in place of the write-set's own, for ls_spill_free(); NULL: none. */
static void *rewrite_ctas(struct ls_provider *p, const struct ls_item *item, wsrep_buf_t *data)
{
    size_t size = 0;
    void *copy = item->seqno <= atomic_load(&p->apply->tables_upto)
                     ? ls_ctas_replacing(data->ptr, data->len, &size)
                     : NULL;

    if (copy != NULL) {
        *data = (wsrep_buf_t){copy, size};
    }
    return copy;
}

/* Gives this applier the origin's innodb_strict_mode. Returns whether that has changed it. */
static bool adopt_strict_mode(struct ls_provider *p, uint32_t flags)
{
    return (flags & (LS_WS_STRICT_ON | LS_WS_STRICT_OFF)) != 0 &&
           ls_innodb_set_strict(&p->innodb, (flags & LS_WS_STRICT_ON) != 0);
}

/* The server also copies a write-set whose error it ignores. */
static void remove_copy(struct ls_provider *p, const wsrep_trx_meta_t *meta, bool ok)
{
    if (!ok || ls_apply_failure_error(0) != NULL) {
        ls_failure_copy_remove(p, meta->gtid.seqno);
    }
}

bool ls_apply_present(struct ls_provider *p, void *recv_ctx, const wsrep_ws_handle_t *handle,
                      uint32_t flags, const wsrep_buf_t *data, const wsrep_trx_meta_t *meta,
                      wsrep_bool_t *exit_loop)
{
    uint32_t shown = flags & LS_WS_SERVER_FLAGS;

    if (ls_ws_is_fragment(flags)) { /* the server matches a middle one's flags exactly */
        shown &= ~(uint32_t)LS_WS_IMPLICIT_DEPS;
    }
    ls_innodb_recheck(&p->innodb);
    bool adopted = adopt_strict_mode(p, flags);
    wsrep_buf_t events = *data;
    void *rewritten = ls_cascade_tables_rewrite(flags, &events);
    void *unlimited = NULL, *shortened = NULL, *versioned = NULL;
    struct ls_origin_settings adapted;
    if ((flags & LS_WS_ISOLATION) == 0) {
        versioned = ls_current_versions_adapt(&events);
        ls_exempt_rows();
        const wsrep_buf_t sent = events;
        adapted = ls_origin_settings_apply(flags, &events);
        ls_applier_limits_lift_table_size(&sent);
        unlimited = ls_ws_is_fragment(flags) ? ls_applier_limits_lift_in_fragment(&events) : NULL;
        shortened = ls_long_annotations_cut(&events);
    } else {
        ls_routine_table_complete();
        adapted = ls_origin_settings_apply(flags, &events);
    }
    void *wrapped = (flags & LS_WS_ISOLATION) != 0 ? ls_session_settings_adopt_utf8(&events) : NULL;
    bool ok =
        p->server.apply(recv_ctx, handle, shown, &events, meta, exit_loop) == WSREP_CB_SUCCESS;
    remove_copy(p, meta, ok);
    ls_session_release_text(events.ptr, events.len);
    free(wrapped);
    ls_generated_ids_note_applied();
    ls_spill_free(shortened);
    ls_spill_free(unlimited);
    ls_origin_settings_end(adapted);
    ls_spill_free(versioned);
    ls_spill_free(rewritten);
    if (adopted) {
        ls_innodb_set_strict(&p->innodb, (flags & LS_WS_STRICT_ON) == 0);
    }
    return ok;
}

bool ls_apply_replay(struct ls_provider *p, void *trx_ctx, const wsrep_ws_handle_t *handle,
                     uint32_t flags, const wsrep_buf_t *data, const wsrep_trx_meta_t *meta)
{
    struct ls_retry retry = {
        meta->gtid.seqno, flags, {data->ptr, data->len}, .is_replay = true, .provider = p};
    wsrep_bool_t exit_loop = false;
    bool ok;

    ls_retry_await_space(p, &retry);
    do {
        size_t size = 0;
        void *replacing =
            retry.failures > 0 ? ls_ctas_replacing(data->ptr, data->len, &size) : NULL;
        wsrep_buf_t events = replacing != NULL ? (wsrep_buf_t){replacing, size} : *data;

        void *shortened = ls_long_annotations_cut(&events);
        ls_exempt_rows();
        const wsrep_buf_t sent = events;
        const struct ls_origin_settings adapted = ls_origin_settings_apply(flags, &events);
        ls_applier_limits_lift_table_size(&sent);
        ls_retry_begin(&retry);
        ok = p->server.apply(trx_ctx, handle, flags, &events, meta, &exit_loop) == WSREP_CB_SUCCESS;
        remove_copy(p, meta, ok);
        ls_session_release_text(events.ptr, events.len);
        ls_origin_settings_end(adapted);
        ls_spill_free(shortened);
        ls_spill_free(replacing);
    } while (ls_retry_end(p, &retry));
    return ok && !retry.has_failed;
}

/* Makes one attempt. A failed one may have left the table of a CREATE TABLE ... SELECT, and rows
 * outside InnoDB. */
static bool attempt_rows(struct ls_provider *p, const struct ls_builder_call *c,
                         const struct ls_remote *r, struct ls_retry *retry)
{
    struct ls_other_engines o = {};
    size_t size = 0;
    void *replacing =
        retry->failures > 0 ? ls_ctas_replacing(c->data.ptr, c->data.len, &size) : NULL;

    if (retry->failures > 0) {
        o = ls_other_engines_begin_retry(r->rows);
    } else if (r->repeats_rows) {
        o = ls_other_engines_begin(p, r, c->flags);
    }
    const wsrep_buf_t data = replacing != NULL  ? (wsrep_buf_t){replacing, size}
                             : o.events != NULL ? (wsrep_buf_t){o.events, o.size}
                                                : c->data;
    ls_retry_begin(retry);
    const bool ok =
        ls_apply_present(p, c->recv_ctx, c->handle, c->flags, &data, &c->meta, c->exit_loop);

    ls_other_engines_end(&o);
    ls_spill_free(replacing);
    return ok;
}

/* Has the server store only the position, as for a write-set that has failed certification. */
static bool skip_rows(struct ls_provider *p, const struct ls_builder_call *c,
                      struct ls_retry *retry)
{
    retry->flags |= LS_WS_ROLLBACK;
    ls_running_fragment(false);
    ls_retry_begin(retry);
    return ls_apply_present(p, c->recv_ctx, c->handle, retry->flags, &(wsrep_buf_t){NULL, 0},
                            &c->meta, c->exit_loop);
}

static bool present_rows(struct ls_provider *p, const struct ls_builder_call *c,
                         const struct ls_remote *r)
{
    struct ls_retry retry = {.seqno = r->seqno,
                             .flags = c->flags,
                             .rows = r->rows,
                             .after_crash = r->after_crash,
                             .provider = p,
                             .origin = r->writer,
                             .incarnation = r->incarnation};
    bool ok, exits = false;

    ls_retry_await_space(p, &retry);
    do {
        ls_build_guard_yield_to_rows(p, c->data);
        ok = ls_retry_gives_up(&retry) ? skip_rows(p, c, &retry) : attempt_rows(p, c, r, &retry);
        exits = exits || *c->exit_loop;
    } while (ls_retry_end(p, &retry));
    *c->exit_loop = exits;
    return ok;
}

/* A table that was built ahead is gone after a failure, so later attempts do the whole work. */
static bool attempt_statement(struct ls_provider *p, const struct ls_builder_call *c,
                              struct ls_remote_toi *t, struct ls_retry *retry)
{
    ls_retry_begin(retry);
    if (ls_retry_gives_up(retry)) {
        t->skipped = true;
        return ls_builder_present_nothing(p, c);
    }
    if (t->finishes && retry->failures == 0) {
        return ls_builder_finish(p, c, t);
    }
    size_t size = 0;
    void *insisting = ls_unread_views_insist(c->data, &size);
    const wsrep_buf_t data = insisting != NULL ? (wsrep_buf_t){insisting, size} : c->data;
    const bool ok =
        ls_apply_present(p, c->recv_ctx, c->handle, c->flags, &data, &c->meta, c->exit_loop);

    free(insisting);
    return ok;
}

static bool present_statement(struct ls_provider *p, const struct ls_builder_call *c,
                              struct ls_remote_toi *t)
{
    struct ls_retry retry = {.seqno = t->run.seqno,
                             .flags = c->flags,
                             .provider = p,
                             .statement = t->skipped || t->again ? NULL : t};
    bool ok, exits = false;

    if (atomic_exchange(&p->apply->left_by_origin, 0) == t->run.seqno) {
        ls_builder_store_earlier_position(p, *c);
        ls_ddl_mark_end(p);
    }
    do {
        ok = attempt_statement(p, c, t, &retry);
        exits = exits || *c->exit_loop;
    } while (ls_retry_end(p, &retry));
    *c->exit_loop = exits;
    if (retry.has_failed) { /* the node has stopped applying */
        t->skipped = true;
        t->watch.error = 0;
    }
    return ok;
}

static bool present_or_build(struct ls_provider *p, const struct ls_builder_call *c,
                             struct ls_remote *r)
{
    return r->toi.builds  ? ls_builder_start(p, c, &r->toi)
           : r->statement ? present_statement(p, c, &r->toi)
                          : present_rows(p, c, r);
}

static void prepare_rows(struct ls_provider *p, void *recv_ctx, struct ls_remote *r, uint32_t flags)
{
    r->after_crash = ls_reapply_covers(p, r->seqno);
    r->repeats_rows = ls_other_engines_may_repeat(p, r, flags);
    if (!ls_cache_space_claim(r->rows.len) || r->repeats_rows) {
        ls_apply_wait(p, recv_ctx, r->seqno - 1);
    }
    if (r->after_crash) {
        ls_hidden_rows_recover(&p->apply->hidden_rows, r->rows);
    }
}

/* Gives the asynchronous replica of this node the position of a write-set that it has sent. */
static void keep_source_position(struct ls_provider *p, void *recv_ctx, int64_t seqno,
                                 const struct ls_ws_view *view)
{
    struct ls_server_gtid gtid;

    if (ls_source_position_find(view, &gtid)) {
        ls_apply_wait(p, recv_ctx, seqno - 1);
        ls_source_position_applied(gtid);
    }
}

/* Does what ls_binlog_forget_gtid() does, with or without its hook: the server clears gtid_seq_no
 * before any events, also before none that have no seqno. */
static void forget_gtid(struct ls_provider *p, void *recv_ctx)
{
    static const enum ls_handle_kind unordered = LS_HANDLE_UNORDERED;
    const wsrep_ws_handle_t handle = {.trx_id = 0, .opaque = (void *)&unordered};
    const wsrep_trx_meta_t meta = {.gtid.seqno = WSREP_SEQNO_UNDEFINED};
    wsrep_bool_t exit_loop = false;

    if (atomic_load(&p->binlog.hooked)) {
        ls_binlog_forget_gtid();
    } else if (ls_server_has_binlog()) {
        (void)p->server.apply(recv_ctx, &handle, LS_WS_TRX_START | LS_WS_TRX_END,
                              &(wsrep_buf_t){NULL, 0}, &meta, &exit_loop);
        atomic_fetch_add(&p->apply->exits_owed, exit_loop ? 1 : 0);
    }
}

static bool has_executed(const struct ls_remote *r)
{
    return !r->toi.skipped &&
           (r->toi.again || (!r->voted && r->toi.run.report != LS_DDL_REPORT_FAILED));
}

static bool call_server(struct ls_provider *p, void *recv_ctx, const struct ls_item *item,
                        struct ls_remote *r, wsrep_bool_t *exit_loop)
{
    struct ls_ws_view view;
    wsrep_buf_t data;
    wsrep_trx_meta_t meta;
    uint32_t flags = present(item, &view, &data);
    wsrep_ws_handle_t handle = {.trx_id = view.header.trx_id, .opaque = r};
    bool isolated = (flags & LS_WS_ISOLATION) != 0;

    r->writer = item->origin;
    r->incarnation = item->incarnation;
    r->statement = isolated;
    r->toi.run.seqno = item->seqno;
    r->fragment = item->stream;
    if (item->stream) {
        r->commits_stream = (flags & (LS_WS_TRX_END | LS_WS_ROLLBACK)) == LS_WS_TRX_END;
        r->applier = ls_server_connection();
        forget_gtid(p, recv_ctx);
        if ((flags & LS_WS_ROLLBACK) == 0) {
            ls_stream_tables_note_remote(&p->streams.tables, item->seqno, &view);
        }
    }
    r->rows = (struct ls_piece){data.ptr, data.len};
    const bool has_rows = (flags & (LS_WS_ISOLATION | LS_WS_ROLLBACK)) == 0;
    if (has_rows) {
        keep_source_position(p, recv_ctx, item->seqno, &view);
        prepare_rows(p, recv_ctx, r, flags);
    }
    ls_mutex_lock(&p->lock);
    meta.gtid.uuid = ls_uuid_to_wsrep(&p->cluster.group);
    ls_mutex_unlock(&p->lock);
    meta.gtid.seqno = item->seqno;
    meta.stid.node = ls_uuid_to_wsrep(&item->origin);
    meta.stid.trx = view.header.trx_id;
    meta.stid.conn = view.header.conn_id;
    meta.depends_on = item->depends_on;
    if (isolated) {
        r->toi.run.origin = item->origin;
        r->toi.run.incarnation = item->incarnation;
    }
    if (isolated && !ls_remote_toi_decide(p, recv_ctx, &view, &r->toi, &data)) {
        return false;
    }
    void *rewritten = isolated ? NULL : rewrite_ctas(p, item, &data);
    if (isolated || (ls_backup_hold_applies(p) && ls_ctas_is_in(data.ptr, data.len))) {
        ls_backup_hold_ordered(p, item->seqno);
    }
    if (isolated && !r->toi.skipped) {
        ls_retry_await_files(p, &r->toi.run);
    }
    if (isolated) {
        ls_routine_cache_clear();
        ls_remote_toi_begin(p, &r->toi);
    }
    ls_running_apply(item->seqno);
    ls_running_set_statement(isolated);
    ls_running_fragment(item->stream && (flags & LS_WS_ROLLBACK) == 0);
    ls_node_binlog_apply_begin(p, item, flags, r->rows);
    const struct ls_builder_call call = {ls_apply_present, recv_ctx, &handle, flags, data, meta,
                                         exit_loop};
    bool ok = present_or_build(p, &call, r);
    ls_node_binlog_apply_end();
    if (has_rows) {
        ls_row_claims_post(&view);
    }
    if (has_rows && (flags & LS_WS_PA_UNSAFE) != 0) {
        ls_leftover_table_note(r->rows);
    }
    ls_cache_space_release(has_rows ? r->rows.len : 0);
    if (isolated) {
        ls_remote_toi_end(p, &r->toi, r->voted);
    }
    if (isolated && ok && has_executed(r)) {
        keep_source_position(p, recv_ctx, item->seqno, &view);
    }
    ls_backup_hold_end();
    ls_running_fragment(false);
    ls_running_set_statement(false);
    ls_spill_free(rewritten);
    return ok;
}

struct handed_wait {
    struct ls_provider *p;
    int64_t upto;
};

static bool is_handed(void *arg)
{
    const struct handed_wait *w = arg;

    return atomic_load(&w->p->queue.first_handed) <= w->upto;
}

static enum ls_rc wait_until(struct ls_provider *p, void *recv_ctx, int64_t seqno,
                             int64_t deadline_us)
{
    struct handed_wait w = {p, seqno};
    struct ls_item item;
    enum ls_rc rc;

    while ((rc = ls_monitor_wait(&p->apply_order, seqno, deadline_us, is_handed, &w)) ==
           LS_E_INTERRUPTED) {
        if (ls_queue_take_handed(&p->queue, seqno, &item)) {
            wsrep_bool_t exit_loop = false;
            ls_apply_item(p, recv_ctx, &item, &exit_loop);
            ls_apply_item_done(p, &item);
            if (exit_loop) { /* not in the middle of something else */
                atomic_fetch_add(&p->apply->exits_owed, 1);
            }
        }
    }
    return rc;
}

void ls_apply_wait(struct ls_provider *p, void *recv_ctx, int64_t seqno)
{
    const enum ls_rc rc = wait_until(p, recv_ctx, seqno, -1);

    LS_ASSERT(rc == LS_OK); /* only a deadline makes it fail */
}

/* For a write-set that failed certification the server only stores the position. InnoDB writes its
 * redo log for that inside the commit order, which takes longer than several commits. So it is
 * skipped if a later write-set will store its own position: the database has the right one whenever
 * everything is applied. A failed fragment is never skipped, because it rolls its transaction
 * back. */
static bool is_superseded(struct ls_provider *p, const struct ls_item *item)
{
    return !item->pass && !item->stream && atomic_load(&p->delivered_writeset) > item->seqno;
}

/* Rows that failed by consensus were rolled back everywhere. A statement may have changed something
 * before it failed, so it is executed all the same, and has to fail alike. */
static bool is_voted_down(struct ls_provider *p, const struct ls_item *item)
{
    struct ls_ws_view view;

    if (!ls_votes_failed(p, item->seqno) ||
        (ls_ws_view_init(&view, item->payload, item->size, NULL) == LS_OK &&
         (view.header.flags & LS_WS_ISOLATION) != 0)) {
        return false;
    }
    ls_votes_skip(p, item->seqno);
    return true;
}

/* A record of a schema change is the provider's; the server only notes its seqno, unless this
 * returns true: then it has had the record as a statement. */
static bool follow_change(struct ls_provider *p, void *recv_ctx, struct ls_item *item,
                          struct ls_remote *r, wsrep_bool_t *exit_loop)
{
    if (!item->change || !item->pass || atomic_load(&p->state.inconsistent)) {
        return false;
    }
    item->pass = false;
    return ls_change_apply(p, recv_ctx, item, r, exit_loop);
}

/* False: the payload cannot be read. */
static bool load_payload(struct ls_provider *p, struct ls_item *item)
{
    if (item->payload != NULL) {
        item->payload = ls_log_regain(item->pin, item->payload);
        return item->payload != NULL;
    }
    struct ls_engine *e = ls_node_use_engine(p);
    bool ok = e != NULL && ls_item_load(item, ls_engine_log(e));
    if (e != NULL) {
        ls_node_drop_engine(p);
    }
    return ok;
}

void ls_apply_load(struct ls_provider *p, struct ls_item *item)
{
    if (!load_payload(p, item)) {
        ls_fatal_unreadable(p, item->seqno);
    }
}

void ls_apply_item(struct ls_provider *p, void *recv_ctx, struct ls_item *item,
                   wsrep_bool_t *exit_loop)
{
    struct ls_remote r = {.kind = LS_HANDLE_REMOTE, .seqno = item->seqno};
    bool waited = ls_monitor_position(&p->apply_order) < item->depends_on;

    /* Certification has given it an earlier dependency. And it has not passed yet (provider
     * invariant 2): the monitor would notice that only after its rows were applied twice. */
    LS_ASSERT(item->depends_on < item->seqno);
    LS_ASSERT(ls_monitor_position(&p->apply_order) < item->seqno);
    ls_apply_wait(p, recv_ctx, item->depends_on);
    if (item->unwanted || is_superseded(p, item)) {
        finish(p, &r);
        return;
    }
    ls_apply_load(p, item);
    r.pin = item->pin;
    ls_apply_count_start(p, item, waited);
    item->pass = item->pass && !is_voted_down(p, item);
    if (!follow_change(p, recv_ctx, item, &r, exit_loop) && !atomic_load(&p->state.inconsistent) &&
        !call_server(p, recv_ctx, item, &r, exit_loop) &&
        !atomic_load(&p->state.inconsistent)) { /* else a lost vote has logged it */
        ls_error_log("Failed to apply write set: %lld", (long long)item->seqno);
        ls_fatal_diverge(p, "a write-set that the other nodes applied has failed on this node");
    }
    ls_durability_finish(p, &r);
    finish(p, &r);
    if (r.toi.run.marked) { /* syncs that no other commit has to wait for */
        ls_replacements_close_applied(p);
        ls_ddl_mark_end(p);
    }
}

void ls_apply_log_drain(struct ls_provider *p, int64_t seqno, const char *what_for)
{
    ls_info("Waiting for write-sets up to seqno %lld to be applied %s; this node is at "
            "seqno %lld. If that does not advance, end the client session that holds table "
            "locks (LOCK TABLES, FLUSH TABLES WITH READ LOCK)",
            (long long)seqno, what_for, (long long)ls_monitor_position(&p->apply_order));
}

void ls_apply_drain(struct ls_provider *p, void *recv_ctx, int64_t seqno, int64_t deadline_us,
                    const char *what_for)
{
    enum ls_rc rc = LS_E_TIMEOUT;

    while (rc == LS_E_TIMEOUT) {
        int64_t log_us = ls_clock_us() + LS_APPLY_LOG_DRAIN_US;
        bool last = deadline_us >= 0 && deadline_us <= log_us;
        int64_t until_us = last ? deadline_us : log_us;
        rc = recv_ctx != NULL ? wait_until(p, recv_ctx, seqno, until_us)
                              : ls_monitor_wait(&p->apply_order, seqno, until_us, NULL, NULL);
        if (last) {
            break;
        }
        if (rc == LS_E_TIMEOUT) {
            ls_apply_log_drain(p, seqno, what_for);
        }
    }
}
