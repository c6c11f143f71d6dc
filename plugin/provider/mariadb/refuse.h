/* Refuses TOI statements that the server would refuse, or hang in, only after they were ordered.
 * The other nodes would execute them, and this node would diverge. */
#ifndef LS_PROVIDER_MARIADB_REFUSE_H
#define LS_PROVIDER_MARIADB_REFUSE_H

#include "wsrep/api/wsrep_api.h"

#include <stdbool.h>
#include <stddef.h>

/* For the statement of this thread's connection, whose certification keys these are. True: it must
 * not be ordered, and the client's error is set. */
bool ls_refuse_statement(const wsrep_key_t *keys, size_t count);

#endif
