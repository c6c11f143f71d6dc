/* Applies the write-set of a local transaction that was certified and then BF-aborted. */
#include "plugin/provider/client/replay.h"

#include "plugin/provider/apply/apply.h"
#include "plugin/provider/apply/other_engines.h"
#include "plugin/provider/client/answer.h"
#include "plugin/provider/client/commit.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/client/locked.h"
#include "plugin/provider/client/submit.h"
#include "plugin/provider/ddl/origin/replace.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/applier_limits.h"
#include "plugin/provider/mariadb/server/applier/opened_tables.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"
#include "plugin/provider/mariadb/server/locks/victim.h"
#include "plugin/provider/mariadb/server/transparent/row_claims.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/recovery/binlog.h"
#include "plugin/provider/source/position.h"

#include "gcomm/log/segment.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/spill.h"

#include <stdlib.h>

static bool begin_replay(struct ls_trx *trx)
{
    ls_mutex_lock(&trx->lock);
    bool ok = trx->state == LS_TRX_MUST_REPLAY || trx->state == LS_TRX_CERTIFIED;
    if (ok) {
        ls_trx_move(trx, LS_TRX_REPLAYING);
    }
    ls_mutex_unlock(&trx->lock);
    return ok;
}

static wsrep_status_t replay_entry(struct ls_provider *p, struct ls_trx *trx, void *trx_ctx)
{
    struct ls_entry entry;
    struct ls_log_pin *pin = NULL;
    struct ls_ws_view view;
    wsrep_trx_meta_t meta;
    wsrep_ws_handle_t handle = {.trx_id = trx->id, .opaque = trx};
    struct ls_engine *e = ls_node_use_engine(p);
    wsrep_status_t rc = WSREP_NODE_FAIL;

    if (e == NULL) {
        return WSREP_NODE_FAIL;
    }
    if (ls_log_get(ls_engine_log(e), trx->index, &entry, &pin)) {
        if (ls_log_payload_is_whole(ls_engine_log(e), &entry) &&
            ls_ws_view_init(&view, entry.payload, entry.size, NULL) == LS_OK) {
            wsrep_buf_t data = {.ptr = view.data, .len = view.data_size};
            ls_submit_fill_meta(p, trx, trx->id, &meta);
            ls_source_position_replays(&view);
            ls_innodb_recheck(&p->innodb);
            void *reduced = ls_other_engines_leave_out(&data);
            void *rewritten = ls_cascade_tables_rewrite(trx->flags, &data);
            ls_node_binlog_replay_begin(p, trx->unlogged, &data);
            void *unlimited = ls_applier_limits_lift_in_replay(&data);
            ls_running_local_begin(&p->running, trx->seqno);
            if (ls_apply_replay(p, trx_ctx, &handle, trx->flags, &data, &meta)) {
                rc = WSREP_OK;
            }
            ls_row_claims_post(&view); /* its rows were without their locks meanwhile */
            ls_running_local_end(&p->running);
            ls_node_binlog_apply_end();
            ls_spill_free(unlimited);
            ls_spill_free(rewritten);
            ls_spill_free(reduced);
        }
        ls_log_unpin(pin);
    }
    ls_node_drop_engine(p);
    return rc;
}

/* The server exits after a failed replay, and never releases the transaction. Its seqno passes, so
 * that the threads which wait for it can end first. */
static void abandon_replay(struct ls_provider *p, struct ls_trx *trx)
{
    ls_fatal_diverge(p, "replaying a local transaction failed, and the other nodes may have "
                        "committed it. The server's own lines name the cause");
    if (trx->retired) {
        return;
    }
    trx->retired = true;
    if (trx->state != LS_TRX_COMMITTED) {
        ls_monitor_pass(&p->commit_order, trx->seqno);
    }
    ls_monitor_pass(&p->apply_order, trx->seqno);
}

static wsrep_status_t replay(struct ls_provider *p, const wsrep_ws_handle_t *handle, void *trx_ctx)
{
    struct ls_trx *trx = handle->opaque;

    /* After a source's CREATE TABLE ... SELECT has committed, the server fails to commit the
     * position in the same transaction, and asks for this replay. An error would stay with the
     * replica's thread, which would then skip all DDL without a word. The position may be one
     * that this node does not keep. */
    if (trx == NULL && (ls_source_position_make_up() || ls_answer_was_commit(handle->trx_id))) {
        return WSREP_OK;
    }
    if (trx == NULL || trx->state == LS_TRX_FAILED) {
        return WSREP_TRX_FAIL;
    }
    if (!begin_replay(trx)) {
        ls_error_log("The server asked to replay a transaction in state '%s', in which that is "
                     "impossible. The replay fails. Report this as a bug, with this log.",
                     ls_trx_state_name(trx->state));
        return WSREP_NODE_FAIL;
    }
    atomic_fetch_add(&p->counters.local_replays, 1);
    ls_server_release_locks(trx->yielded);
    ls_locked_await_replay(p, trx);
    ls_monitor_await(&p->commit_order, trx->seqno - 1);
    ls_client_replace_replays(p);
    /* The server replays on a connection of its own, which ends before the release. */
    ls_trx_run_on(trx, ls_victim_connection(trx->id));
    wsrep_status_t rc =
        trx->lost_fragments ? ls_commit_vote_on_lost_stream(p, trx) : replay_entry(p, trx, trx_ctx);
    ls_trx_give_up(trx);
    if (rc == WSREP_OK && trx->state == LS_TRX_FAILED) {
        return WSREP_TRX_FAIL;
    }
    if (rc == WSREP_OK && trx->state == LS_TRX_REPLAYING) {
        /* It had no rows, as after ROLLBACK TO SAVEPOINT. The server has finished it without
         * entering the commit order. */
        ls_commit_pass_empty(p, trx);
    }
    if (rc != WSREP_OK) {
        abandon_replay(p, trx);
    } else {
        ls_answer_await_replayed(p, trx);
    }
    return rc;
}

wsrep_status_t ls_replay_trx(wsrep_t *self, const wsrep_ws_handle_t *handle, void *trx_ctx)
{
    struct ls_provider *p = ls_node_of(self);

    ls_replays_begin(&p->client->replays);
    wsrep_status_t rc = replay(p, handle, trx_ctx);
    ls_replays_end(&p->client->replays);
    return rc;
}
