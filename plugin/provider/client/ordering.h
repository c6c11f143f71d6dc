/* Writes into a local write-set how it must be ordered (certification/order/order.h). So appliers,
 * later readers of the log and restores need no table's definition. */
#ifndef LS_PROVIDER_CLIENT_ORDERING_H
#define LS_PROVIDER_CLIENT_ORDERING_H

#include <stdint.h>

struct ls_provider;
struct ls_trx;
struct ls_writes;

/* Completes a write-set that has passed the judging: adds its fills and the keys that the server
 * does not pass, and sets trx->needs_sync. Returns the server's flags, to which it may add
 * LS_WS_PA_UNSAFE. It refuses nothing, but sets trx->append_rc if the write-set cannot grow. */
uint32_t ls_ordering_decide(struct ls_provider *p, struct ls_trx *trx, struct ls_writes *w,
                            uint32_t flags);

#endif
