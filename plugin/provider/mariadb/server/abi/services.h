/* The services that the server offers through exported symbols (contract 1.9): allow list,
 * events and node isolation. They live as long as the process, not as long as a provider. */
#ifndef LS_PROVIDER_MARIADB_SERVER_ABI_SERVICES_H
#define LS_PROVIDER_MARIADB_SERVER_ABI_SERVICES_H

#include "wsrep/api/wsrep_api.h"

struct ls_engine;

#define LS_EXPORT __attribute__((visibility("default")))

LS_EXPORT int wsrep_init_allowlist_service_v1(wsrep_allowlist_service_v1_t *service);
LS_EXPORT void wsrep_deinit_allowlist_service_v1(void);
LS_EXPORT int wsrep_init_event_service_v1(wsrep_event_service_v1_t *service);
LS_EXPORT void wsrep_deinit_event_service_v1(void);
LS_EXPORT enum wsrep_node_isolation_result
wsrep_node_isolation_mode_set_v1(enum wsrep_node_isolation_mode mode);

/* Whether wsrep_allowlist admits this address. */
bool ls_services_allow(void *ctx, const char *address);
void ls_services_event(const char *name, const char *value);
/* The replication engine that node isolation disconnects. */
void ls_services_set_engine(struct ls_engine *e);

#endif
