/* The wsrep call that replays a local transaction after a BF abort. */
#ifndef LS_PROVIDER_CLIENT_REPLAY_H
#define LS_PROVIDER_CLIENT_REPLAY_H

#include "wsrep/api/wsrep_api.h"

/* Applies the transaction's write-set from the log, once all earlier ones are applied. Returns
 * WSREP_TRX_FAIL if it commits on no node. After WSREP_NODE_FAIL the server exits. */
wsrep_status_t ls_replay_trx(wsrep_t *self, const wsrep_ws_handle_t *handle, void *trx_ctx);

#endif
