/* The wsrep calls for causal reads and for the node's position. */
#ifndef LS_PROVIDER_CLIENT_SYNC_WAIT_H
#define LS_PROVIDER_CLIENT_SYNC_WAIT_H

#include "wsrep/api/wsrep_api.h"

wsrep_status_t ls_sync_wait_last_committed(wsrep_t *self, wsrep_gtid_t *gtid);
wsrep_status_t ls_sync_wait(wsrep_t *self, wsrep_gtid_t *upto, int timeout_s, wsrep_gtid_t *gtid);

#endif
