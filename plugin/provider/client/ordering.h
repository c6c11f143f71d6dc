/* Finds out how a local write-set must be ordered (certification/order/order.h), and writes that
 * into it. So appliers, later readers of the log and restores need no table's definition. */
#ifndef LS_PROVIDER_CLIENT_ORDERING_H
#define LS_PROVIDER_CLIENT_ORDERING_H

#include "wsrep/base/error.h"

#include <stdint.h>

struct ls_provider;
struct ls_trx;

/* Checks a write-set that has all its rows, and records how it must be ordered: may add
 * LS_WS_PA_UNSAFE to the server's *flags, sets trx->needs_sync, and adds the keys of
 * stream_keys.h.
 *
 * Returns LS_E_INTERRUPTED if the other nodes could not apply it; the client's error will say why.
 * Returns LS_E_BUSY if it may have missed a concurrent child or repeated a generated id, and must
 * be rolled back as in a conflict. */
enum ls_rc ls_ordering_decide(struct ls_provider *p, struct ls_trx *trx, uint32_t *flags);

#endif
