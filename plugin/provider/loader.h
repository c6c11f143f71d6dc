/* The symbols by which the server recognises and loads a wsrep provider. */
#ifndef LS_PROVIDER_LOADER_H
#define LS_PROVIDER_LOADER_H

#include "plugin/provider/mariadb/server/abi/services.h"

extern LS_EXPORT const char *const wsrep_interface_version;
LS_EXPORT int wsrep_loader(wsrep_t *self);

/* Optional ones, which call into the provider (contract 1.9). */
LS_EXPORT int wsrep_init_config_service_v1(wsrep_config_service_v1_t *service);
LS_EXPORT void wsrep_deinit_config_service_v1(void);
LS_EXPORT wsrep_status_t wsrep_certify_v1(wsrep_t *self, wsrep_conn_id_t conn,
                                          wsrep_ws_handle_t *handle, uint32_t flags,
                                          wsrep_trx_meta_t *meta, const wsrep_seq_cb_t *seq_cb);

#endif
