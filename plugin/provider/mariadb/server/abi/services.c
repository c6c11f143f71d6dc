/* Keeps the server's service tables and calls them. */
#include "plugin/provider/mariadb/server/abi/services.h"

#include "gcomm/engine/engine.h"

#include <stdatomic.h>
#include <string.h>

static struct {
    _Atomic(wsrep_allowlist_service_v1_t *) allowlist;
    _Atomic(wsrep_event_service_v1_t *) event;
    _Atomic(struct ls_engine *) engine; /* what isolation cuts off */
    _Atomic bool isolated;
    wsrep_allowlist_service_v1_t allowlist_copy;
    wsrep_event_service_v1_t event_copy;
} services;

int wsrep_init_allowlist_service_v1(wsrep_allowlist_service_v1_t *service)
{
    services.allowlist_copy = *service;
    atomic_store(&services.allowlist, &services.allowlist_copy);
    return 0;
}

void wsrep_deinit_allowlist_service_v1(void)
{
    atomic_store(&services.allowlist, NULL);
}

bool ls_services_allow(void *ctx, const char *address)
{
    wsrep_allowlist_service_v1_t *s = atomic_load(&services.allowlist);

    if (s == NULL || s->allowlist_cb == NULL) {
        return true;
    }
    /* The server reads the text up to its NUL and takes the bare address. */
    wsrep_buf_t value = {.ptr = address, .len = strlen(address)};
    return s->allowlist_cb(s->context, WSREP_ALLOWLIST_KEY_IP, &value) == WSREP_OK;
}

int wsrep_init_event_service_v1(wsrep_event_service_v1_t *service)
{
    services.event_copy = *service;
    atomic_store(&services.event, &services.event_copy);
    return 0;
}

void wsrep_deinit_event_service_v1(void)
{
    atomic_store(&services.event, NULL);
}

void ls_services_event(const char *name, const char *value)
{
    wsrep_event_service_v1_t *s = atomic_load(&services.event);

    if (s != NULL && s->event_cb != NULL) {
        s->event_cb(s->context, name, value);
    }
}

/* May run inside a signal handler of a dying process (trap 11): atomics and nothing else. */
enum wsrep_node_isolation_result
wsrep_node_isolation_mode_set_v1(enum wsrep_node_isolation_mode mode)
{
    if (mode != WSREP_NODE_ISOLATION_NOT_ISOLATED && mode != WSREP_NODE_ISOLATION_ISOLATED &&
        mode != WSREP_NODE_ISOLATION_FORCE_DISCONNECT) {
        return WSREP_NODE_ISOLATION_INVALID_VALUE;
    }
    bool on = mode != WSREP_NODE_ISOLATION_NOT_ISOLATED;
    struct ls_engine *e = atomic_load(&services.engine);
    atomic_store(&services.isolated, on);
    if (e != NULL) {
        ls_engine_isolate(e, on);
    }
    return WSREP_NODE_ISOLATION_SUCCESS;
}

void ls_services_set_engine(struct ls_engine *e)
{
    atomic_store(&services.engine, e);
    if (e != NULL && atomic_load(&services.isolated)) {
        ls_engine_isolate(e, true);
    }
}
