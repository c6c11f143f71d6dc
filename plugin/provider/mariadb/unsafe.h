/* Recognises TOI statements that would succeed on all nodes, and leave them with different data.
 * For the statement of this thread's connection. */
#ifndef LS_PROVIDER_MARIADB_UNSAFE_H
#define LS_PROVIDER_MARIADB_UNSAFE_H

#include "wsrep/api/wsrep_api.h"

#include <stddef.h>

#define LS_UNSAFE_REASON_SIZE 476 /* the server cuts an error at 512 bytes */

enum ls_unsafety {
    LS_SAFE,
    LS_SAFE_NOW,     /* by what its table holds at the moment */
    LS_MAYBE_UNSAFE, /* that table could not be read */
    LS_UNSAFE,
};

/* keys, events: as the server has passed them. For the last two results, `reason` says what would
 * differ and names a way that works. */
enum ls_unsafety ls_unsafe_examine(const wsrep_key_t *keys, size_t count, const wsrep_buf_t *events,
                                   char reason[LS_UNSAFE_REASON_SIZE]);

#endif
