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
#include "plugin/provider/mariadb/server/abi/services.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/restrictions.h"
#include "plugin/provider/recv/recv.h"
#include "plugin/provider/stats/wsrep.h"
#include "plugin/provider/transfer/donation.h"
#include "plugin/provider/transfer/joiner.h"
#include "plugin/provider/transparent/events/origin.h"

#include "wsrep/base/logger.h"

#include <errno.h>
#include <stdint.h>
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

/* ---- services ---- */

/* Optional exported symbols that call into the provider (contract 1.9): wsrep_certify_v1, and the
 * config service, which shows the options as typed parameters. */

wsrep_status_t wsrep_certify_v1(wsrep_t *self, wsrep_conn_id_t conn, wsrep_ws_handle_t *handle,
                                uint32_t flags, wsrep_trx_meta_t *meta,
                                const wsrep_seq_cb_t *seq_cb)
{
    if (ls_node_of(self)->restore != NULL) {
        return self->certify(self, conn, handle, flags, meta);
    }
    return ls_certify_transaction_v1(self, conn, handle, flags, meta, seq_cb);
}

/* ---- options as typed parameters ---- */

struct parameter_call {
    wsrep_get_parameters_cb_t callback;
    void *context;
    wsrep_status_t rc;
};

/* MariaDB 11 makes a variable of each, of this type: sizes are bytes there, and periods seconds. */
static void fill_value(wsrep_parameter_t *out, const struct ls_option_def *def, const char *value)
{
    const char *text = value != NULL ? value : "";
    int64_t us = 0;

    switch (def->type) {
    case LS_OPT_BOOL:
        out->flags |= WSREP_PARAM_TYPE_BOOL;
        out->value.as_bool = false;
        (void)ls_option_parse_bool(text, &out->value.as_bool);
        break;
    case LS_OPT_INT:
    case LS_OPT_SIZE:
        out->flags |= WSREP_PARAM_TYPE_INTEGER;
        out->value.as_integer = 0;
        (void)(ls_option_parse_int(text, &out->value.as_integer) ||
               ls_option_parse_size(text, &out->value.as_integer));
        break;
    case LS_OPT_PERIOD:
    case LS_OPT_DOUBLE:
        out->flags |= WSREP_PARAM_TYPE_DOUBLE;
        out->value.as_double = 0;
        if (!ls_option_parse_double(text, &out->value.as_double) &&
            ls_option_parse_period_us(text, &us)) {
            out->value.as_double = (double)us / 1e6;
        }
        break;
    default:
        out->value.as_string = text;
    }
}

static bool give_parameter(void *ctx, const struct ls_option_def *def, const char *value)
{
    struct parameter_call *call = ctx;
    wsrep_parameter_t out = {.name = def->name};

    if ((def->flags & LS_OPT_HIDDEN) != 0) {
        return true;
    }
    if ((def->flags & (LS_OPT_DYNAMIC | LS_OPT_TRIGGER)) == 0) {
        out.flags |= WSREP_PARAM_READONLY;
    }
    fill_value(&out, def, value);
    call->rc = call->callback(&out, call->context);
    return call->rc == WSREP_OK;
}

static wsrep_status_t get_parameters(wsrep_t *self, wsrep_get_parameters_cb_t callback,
                                     void *context)
{
    struct parameter_call call = {.callback = callback, .context = context, .rc = WSREP_OK};

    ls_provider_options_each(ls_node_of(self)->options, give_parameter, &call);
    return call.rc;
}

int wsrep_init_config_service_v1(wsrep_config_service_v1_t *service)
{
    service->get_parameters = get_parameters;
    return 0;
}

void wsrep_deinit_config_service_v1(void)
{
}
