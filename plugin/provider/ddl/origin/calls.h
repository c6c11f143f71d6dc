/* The server's TOI calls: those of toi.h, inside the holds of node/backup_hold.h and node/gate.h.
 */
#ifndef LS_PROVIDER_DDL_ORIGIN_CALLS_H
#define LS_PROVIDER_DDL_ORIGIN_CALLS_H

#include "wsrep/api/wsrep_api.h"

wsrep_status_t ls_donor_toi_start(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_key_t *keys,
                                  size_t keys_num, const wsrep_buf_t *action, size_t count,
                                  uint32_t flags, wsrep_trx_meta_t *meta);
wsrep_status_t ls_donor_toi_end(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_buf_t *error);

#endif
