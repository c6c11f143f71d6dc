/* Records the conflict that a local transaction has lost. */
#ifndef LS_PROVIDER_CLIENT_LOSER_H
#define LS_PROVIDER_CLIENT_LOSER_H

#include <stdbool.h>
#include <stdint.h>

struct ls_provider;
struct ls_trx;

/* The server releases a transaction that has not committed. Returns false, and does nothing, unless
 * it failed certification or was BF-aborted. trx: NULL if it has no context. On its connection's
 * thread. */
bool ls_loser_record(struct ls_provider *p, uint64_t trx_id, const struct ls_trx *trx);

#endif
