/* The wsrep call recv, in which the server's applier threads live. */
#ifndef LS_PROVIDER_RECV_RECV_H
#define LS_PROVIDER_RECV_RECV_H

#include "wsrep/api/wsrep_api.h"

wsrep_status_t ls_recv_loop(wsrep_t *self, void *recv_ctx);

#endif
