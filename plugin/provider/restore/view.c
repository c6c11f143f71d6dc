/* See view.h. The server resets its position when the cluster state UUID changes (contract 2.8), so
 * the database has left the old cluster before anything is applied. */
#include "plugin/provider/restore/view.h"

#include "plugin/provider/node/node.h"
#include "plugin/provider/restore/context.h"

static wsrep_view_info_t make_view(const struct ls_provider *p, int64_t seqno)
{
    return (wsrep_view_info_t){
        .state_id = {ls_uuid_to_wsrep(&p->restore->group), seqno},
        .view = 1,
        .status = WSREP_VIEW_PRIMARY,
        .capabilities = LS_CAPABILITIES,
        .memb_num = 1,
        .proto_ver = p->server.proto_ver,
        .members = {{.id = ls_uuid_to_wsrep(&p->restore->self), .name = "restore"}},
    };
}

static bool show(struct ls_provider *p, void *recv_ctx, const wsrep_view_info_t *v)
{
    return p->server.view(p->server.app_ctx, recv_ctx, v, NULL, 0) == WSREP_CB_SUCCESS;
}

bool ls_restore_view_first(struct ls_provider *p, void *recv_ctx)
{
    const wsrep_view_info_t v = make_view(p, LS_RESTORE_FIRST_VIEW);

    return p->server.connected(p->server.app_ctx, &v) == WSREP_CB_SUCCESS &&
           show(p, recv_ctx, &v) && p->server.synced(p->server.app_ctx) == WSREP_CB_SUCCESS;
}

bool ls_restore_view_of(struct ls_provider *p, void *recv_ctx, const struct ls_gtid *position)
{
    p->restore->group = position->uuid;
    const wsrep_view_info_t v = make_view(p, position->seqno);
    return show(p, recv_ctx, &v);
}

void ls_restore_view_final(struct ls_provider *p, void *recv_ctx)
{
    wsrep_view_info_t v = make_view(p, LS_SEQNO_UNDEFINED);

    v.status = WSREP_VIEW_NON_PRIMARY;
    v.view = v.my_idx = -1;
    v.memb_num = 0;
    (void)show(p, recv_ctx, &v);
}
