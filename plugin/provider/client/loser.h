/* Records the conflict that a local transaction has lost. */
#ifndef LS_PROVIDER_CLIENT_LOSER_H
#define LS_PROVIDER_CLIENT_LOSER_H

#include <stdint.h>

struct ls_provider;
struct ls_trx;

/* Records the conflict and returns true, if the transaction has failed certification or was
 * BF-aborted. A deadlock within this node is recorded too, with the result false. Call it on the
 * connection's thread, when the server releases a transaction that has not committed. `trx` is NULL
 * if that has no context. */
bool ls_loser_record(struct ls_provider *p, uint64_t trx_id, const struct ls_trx *trx);

#endif
