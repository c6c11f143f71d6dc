/* The wsrep calls around a local TOI statement. Appliers store any event that they create or alter
 * as SLAVESIDE_DISABLED. So after such a statement its origin puts the status into the cluster's
 * table, before it answers the client (rule 68). */
#ifndef LS_PROVIDER_EVENTS_ORIGIN_H
#define LS_PROVIDER_EVENTS_ORIGIN_H

#include "wsrep/api/wsrep_api.h"

#include <stddef.h>
#include <stdint.h>

wsrep_status_t ls_events_toi_start(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_key_t *keys,
                                   size_t keys_num, const wsrep_buf_t *action, size_t count,
                                   uint32_t flags, wsrep_trx_meta_t *meta);
wsrep_status_t ls_events_toi_end(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_buf_t *error);

#endif
