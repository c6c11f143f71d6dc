/* Finds the server's LEX, its parsed form of a connection's current statement. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_PARSED_H
#define LS_PROVIDER_MARIADB_HOOKS_PARSED_H

#include "plugin/provider/mariadb/server/constants.h"
#include "plugin/provider/mariadb/server/structs.h"

#include <stdbool.h>

/* For the connection of this thread. NULL: the layout is unknown. */
struct ls_parsed *ls_parsed_find(void *connection);

/* Whether the server parses the client's next statement into it. That of a stored program or of a
 * prepared statement is executed again. */
bool ls_parsed_is_outermost(const struct ls_parsed *p, const void *connection);

#endif
