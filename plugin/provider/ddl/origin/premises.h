/* Checks at a held statement's turn what the server checks too early, or not at all. The origin
 * would otherwise get another result than the appliers, which parse the statement only then. */
#ifndef LS_PROVIDER_DDL_ORIGIN_PREMISES_H
#define LS_PROVIDER_DDL_ORIGIN_PREMISES_H

#include "wsrep/api/wsrep_api.h"

/* Returns true, with the client's error set, if this thread's statement must not run. All earlier
 * seqnos must be applied. */
bool ls_premises_refuse(const wsrep_key_t *keys, size_t count, wsrep_buf_t events);

#endif
