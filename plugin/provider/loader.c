/* wsrep_loader: fills the function table. The server hands it over unzeroed (trap 1). */
#include "plugin/provider/loader.h"

#include "plugin/provider/client/abort.h"
#include "plugin/provider/client/certify.h"
#include "plugin/provider/client/commit.h"
#include "plugin/provider/client/fragment.h"
#include "plugin/provider/client/pause.h"
#include "plugin/provider/client/replay.h"
#include "plugin/provider/client/sync_wait.h"
#include "plugin/provider/connect.h"
#include "plugin/provider/init.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/restrictions.h"
#include "plugin/provider/recv/recv.h"
#include "plugin/provider/stats/wsrep.h"
#include "plugin/provider/transfer/donation.h"
#include "plugin/provider/transfer/joiner.h"
#include "plugin/provider/transparent/events/origin.h"

#include "wsrep/base/logger.h"

#include <errno.h>
#include <stdlib.h>

const char *const wsrep_interface_version = WSREP_INTERFACE_VERSION;

static wsrep_cap_t capabilities(wsrep_t *self)
{
    return ls_restrictions_permit_streams(ls_node_of(self))
               ? LS_CAPABILITIES
               : LS_CAPABILITIES & ~(wsrep_cap_t)WSREP_CAP_STREAMING;
}

static wsrep_status_t options_set(wsrep_t *self, const char *conf)
{
    struct ls_error err = {};

    if (ls_provider_options_set(ls_node_of(self)->options, conf, &err) != LS_OK) {
        ls_error_log("%s", err.text); /* the server logs only "returned 7" */
        return WSREP_NODE_FAIL;
    }
    return WSREP_OK;
}

static char *options_get(wsrep_t *self)
{
    return ls_provider_options_format(ls_node_of(self)->options);
}

/* ---- what MariaDB 10.11 never calls, or what a later version brings ---- */

static wsrep_status_t enc_set_key(wsrep_t *self, const wsrep_enc_key_t *key)
{
    return WSREP_NOT_IMPLEMENTED;
}

static wsrep_status_t assign_read_view(wsrep_t *self, wsrep_ws_handle_t *handle,
                                       const wsrep_gtid_t *view)
{
    return WSREP_NOT_IMPLEMENTED;
}

static wsrep_status_t free_connection(wsrep_t *self, wsrep_conn_id_t conn)
{
    return WSREP_OK;
}

static wsrep_status_t preordered_collect(wsrep_t *self, wsrep_po_handle_t *handle,
                                         const wsrep_buf_t *data, size_t count, wsrep_bool_t copy)
{
    return WSREP_NOT_IMPLEMENTED;
}

static wsrep_status_t preordered_commit(wsrep_t *self, wsrep_po_handle_t *handle,
                                        const wsrep_uuid_t *source, uint32_t flags, int pa_range,
                                        wsrep_bool_t commit)
{
    return WSREP_NOT_IMPLEMENTED;
}

static wsrep_status_t snapshot(wsrep_t *self, const wsrep_buf_t *msg, const char *donor_spec)
{
    return WSREP_NOT_IMPLEMENTED;
}

static wsrep_status_t lock(wsrep_t *self, const char *name, wsrep_bool_t shared, uint64_t owner,
                           int64_t timeout)
{
    return WSREP_NOT_IMPLEMENTED;
}

static wsrep_status_t unlock(wsrep_t *self, const char *name, uint64_t owner)
{
    return WSREP_OK;
}

static wsrep_bool_t is_locked(wsrep_t *self, const char *name, uint64_t *conn, wsrep_uuid_t *node)
{
    return false;
}

static const wsrep_t table = {
    .version = WSREP_INTERFACE_VERSION,
    .init = ls_init_provider,
    .capabilities = capabilities,
    .options_set = options_set,
    .options_get = options_get,
    .enc_set_key = enc_set_key,
    .connect = ls_connect_open,
    .disconnect = ls_connect_close,
    .recv = ls_recv_loop,
    .assign_read_view = assign_read_view,
    .certify = ls_certify_transaction,
    .commit_order_enter = ls_commit_order_enter,
    .commit_order_leave = ls_commit_order_leave,
    .release = ls_commit_release,
    .replay_trx = ls_replay_trx,
    .abort_certification = ls_abort_certification,
    .rollback = ls_fragment_rollback,
    .append_key = ls_certify_append_key,
    .append_data = ls_certify_append_data,
    .sync_wait = ls_sync_wait,
    .last_committed_id = ls_sync_wait_last_committed,
    .free_connection = free_connection,
    .to_execute_start = ls_events_toi_start,
    .to_execute_end = ls_events_toi_end,
    .preordered_collect = preordered_collect,
    .preordered_commit = preordered_commit,
    .sst_sent = ls_donation_sst_sent,
    .sst_received = ls_joiner_sst_received,
    .snapshot = snapshot,
    .stats_get = ls_wsrep_stats_get,
    .stats_free = ls_wsrep_stats_free,
    .stats_reset = ls_wsrep_stats_reset,
    .pause = ls_pause_begin,
    .resume = ls_pause_resume,
    .desync = ls_pause_desync,
    .resync = ls_pause_resync,
    .lock = lock,
    .unlock = unlock,
    .is_locked = is_locked,
    .provider_name = "Lockstep",
    /* The server's suites read a.b.c and ask for Galera's 26.4.x: the interface we keep up with. */
    .provider_version = "26.4.27(Lockstep " LS_VERSION ")",
    .provider_vendor = "Lockstep project",
    .free = ls_init_free,
};

int wsrep_loader(wsrep_t *self)
{
    if (self == NULL) {
        return EINVAL;
    }
    *self = table;
    self->ctx = calloc(1, sizeof(struct ls_provider));
    return self->ctx != NULL ? 0 : ENOMEM;
}
