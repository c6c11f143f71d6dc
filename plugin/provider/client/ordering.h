/* Finds out how a local write-set must be ordered (certification/order/order.h), and writes that
 * into it. So appliers, later readers of the log and restores need no table's definition. */
#ifndef LS_PROVIDER_CLIENT_ORDERING_H
#define LS_PROVIDER_CLIENT_ORDERING_H

#include "wsrep/base/error.h"

#include <stdint.h>

struct ls_provider;
struct ls_trx;

/* When the write-set has all its rows. *flags has the server's, and may get LS_WS_PA_UNSAFE.
 * Also sets trx->needs_sync, and adds the keys of stream_claims.h.
 * LS_E_INTERRUPTED: the other nodes could not apply it, and the client's error will say why.
 * LS_E_BUSY: it may have missed a concurrent child, and must be rolled back as in a conflict. */
enum ls_rc ls_ordering_decide(struct ls_provider *p, struct ls_trx *trx, uint32_t *flags);

#endif
