/* The client's side of an early commit (rule 57). */
#ifndef LS_PROVIDER_CLIENT_EARLY_H
#define LS_PROVIDER_CLIENT_EARLY_H

#include <stdbool.h>
#include <stdint.h>

struct ls_provider;
struct ls_trx;

/* Whether this thread's write-set with these flags may be committed early. */
bool ls_early_is_allowed(uint32_t flags);
/* At the release of a committed transaction: passes its seqno. If it was early, returns when the
 * cluster has committed it too, or when its client can no longer get an OK. */
void ls_early_finish(struct ls_provider *p, const struct ls_trx *trx);

#endif
