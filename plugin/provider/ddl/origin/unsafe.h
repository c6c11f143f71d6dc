/* Refuses a TOI statement that would leave the nodes with different data (mariadb/unsafe.h), or
 * reports it, as the option ddl.unsafe says.
 *
 * Some are harmless on an empty table. But rows can arrive until the statement is ordered, so such
 * a one is held, and examined again when its turn has come. */
#ifndef LS_PROVIDER_DDL_ORIGIN_UNSAFE_H
#define LS_PROVIDER_DDL_ORIGIN_UNSAFE_H

#include "wsrep/api/wsrep_api.h"

#include <stdbool.h>
#include <stddef.h>

struct ls_provider;

/* For the statement of this thread's connection. True: it is refused, and the client's error is
 * set. *again: it must be held for a second call, which passes NULL. So does the first if it cannot
 * be held. */
bool ls_unsafe_refuses(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                       const wsrep_buf_t *events, bool *again);

#endif
