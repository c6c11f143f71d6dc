/* Which transactions commit early (rule 57). */
#ifndef LS_PROVIDER_CLIENT_EARLY_H
#define LS_PROVIDER_CLIENT_EARLY_H

#include <stdbool.h>
#include <stdint.h>

struct ls_provider;

/* Whether this thread's write-set with these flags may be committed early. */
bool ls_early_is_allowed(struct ls_provider *p, uint32_t flags);

#endif
