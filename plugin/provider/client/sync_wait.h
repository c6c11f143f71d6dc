/* The wsrep calls for causal reads and for the node's position. */
#ifndef LS_PROVIDER_CLIENT_SYNC_WAIT_H
#define LS_PROVIDER_CLIENT_SYNC_WAIT_H

#include "wsrep/api/wsrep_api.h"

struct ls_provider;

/* Begins and ends the waits that the server omits (mariadb/hooks/read_session.h). */
void ls_sync_wait_start(struct ls_provider *p);
void ls_sync_wait_stop(void);
/* Lets the pause that this thread's session is about to begin include all that is committed. Its
 * reads then need no wait, which could never end. */
void ls_sync_wait_before_pause(struct ls_provider *p);

wsrep_status_t ls_sync_wait_last_committed(wsrep_t *self, wsrep_gtid_t *gtid);
wsrep_status_t ls_sync_wait(wsrep_t *self, wsrep_gtid_t *upto, int timeout_s, wsrep_gtid_t *gtid);

#endif
