/* Calls the server with the statement of a schema change; see change_statement.h. */
#include "plugin/provider/ddl/change_statement.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/log_only.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/recovery/binlog.h"

#include "wsrep/base/logger.h"
#include "wsrep/writeset/writeset.h"

static bool present(struct ls_provider *p, const struct ls_change_turn *t, wsrep_buf_t events)
{
    const struct ls_item *item = t->item;
    wsrep_ws_handle_t handle = {.trx_id = t->view->header.trx_id, .opaque = t->remote};
    wsrep_trx_meta_t meta = {
        .gtid.seqno = item->seqno,
        .stid = {ls_uuid_to_wsrep(&item->origin), t->view->header.trx_id, t->view->header.conn_id},
        .depends_on = item->depends_on,
    };

    ls_mutex_lock(&p->lock);
    meta.gtid.uuid = ls_uuid_to_wsrep(&p->cluster.group);
    ls_mutex_unlock(&p->lock);
    ls_running_apply(item->seqno);
    ls_running_set_statement(true);
    ls_node_binlog_apply_begin(p, item, LS_WS_ISOLATION, (struct ls_piece){});
    bool ok =
        p->server.apply(t->recv_ctx, &handle, LS_WS_TRX_START | LS_WS_TRX_END | LS_WS_ISOLATION,
                        &events, &meta, t->exit_loop) == WSREP_CB_SUCCESS;
    ls_node_binlog_apply_end();
    ls_running_set_statement(false);
    return ok;
}

void ls_change_statement_execute(struct ls_provider *p, const struct ls_change_turn *t,
                                 const struct ls_change_record *end)
{
    (void)present(p, t, (wsrep_buf_t){end->statement, end->statement_size});
}

void ls_change_statement_log(struct ls_provider *p, const struct ls_change_turn *t,
                             const struct ls_change_record *end)
{
    struct ls_log_only l;

    ls_log_only_begin(&l, end->statement, end->statement_size);
    bool ok = present(p, t, (wsrep_buf_t){l.events, l.size});
    if ((!ls_log_only_end(&l) || !ok) && ls_server_has_binlog()) {
        ls_warn("This node's binary log lacks the ALTER TABLE of the schema change that has ended "
                "at seqno %lld. Run it on the replicas of this node: lockstepctl log show %lld "
                "prints it",
                (long long)t->item->seqno, (long long)t->item->seqno);
    }
}
