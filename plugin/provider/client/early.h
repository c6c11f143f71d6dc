/* Which transactions commit early, and how far (rule 57). */
#ifndef LS_PROVIDER_CLIENT_EARLY_H
#define LS_PROVIDER_CLIENT_EARLY_H

#include <stdbool.h>
#include <stdint.h>

struct ls_provider;
struct ls_trx;

/* Whether this thread's write-set with these flags may be committed early. */
bool ls_early_is_allowed(struct ls_provider *p, uint32_t flags);
/* Before the commit order: keeps an early transaction out of the binary log until the cluster has
 * committed it, or this node has lost quorum. */
void ls_early_hold_binlog(struct ls_provider *p, const struct ls_trx *trx);

#endif
