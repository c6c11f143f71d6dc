/* wsrep_certify_v1, and the config service, which shows the options as typed parameters. */
#include "plugin/provider/services.h"

#include "plugin/provider/client/certify.h"
#include "plugin/provider/node/node.h"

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
