/* Optional exported symbols that call into the provider (contract 1.9). */
#ifndef LS_PROVIDER_SERVICES_H
#define LS_PROVIDER_SERVICES_H

#include "plugin/provider/mariadb/server/abi/services.h"

#include <stdint.h>

LS_EXPORT int wsrep_init_config_service_v1(wsrep_config_service_v1_t *service);
LS_EXPORT void wsrep_deinit_config_service_v1(void);
LS_EXPORT wsrep_status_t wsrep_certify_v1(wsrep_t *self, wsrep_conn_id_t conn,
                                          wsrep_ws_handle_t *handle, uint32_t flags,
                                          wsrep_trx_meta_t *meta, const wsrep_seq_cb_t *seq_cb);

#endif
