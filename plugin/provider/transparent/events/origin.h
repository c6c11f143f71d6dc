/* The wsrep calls around a local TOI statement. Appliers store any event that they create or alter
 * as SLAVESIDE_DISABLED. So after such a statement its origin puts the status into the cluster's
 * table, before it answers the client. See rule 68 (scheduled events). */
#ifndef LS_PROVIDER_TRANSPARENT_EVENTS_ORIGIN_H
#define LS_PROVIDER_TRANSPARENT_EVENTS_ORIGIN_H

#include "wsrep/api/wsrep_api.h"

#include <stddef.h>
#include <stdint.h>

/* Orders the statement by ls_toi_start(), and reads the event that it is about to create or
 * alter. */
wsrep_status_t ls_events_toi_start(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_key_t *keys,
                                   size_t keys_num, const wsrep_buf_t *action, size_t count,
                                   uint32_t flags, wsrep_trx_meta_t *meta);
/* Ends the statement by ls_toi_end(), and then shares the event's new status. Closes the client's
 * connection if that status may not have reached the other nodes. */
wsrep_status_t ls_events_toi_end(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_buf_t *error);

#endif
