/* Finds the server's LEX, its parsed form of a connection's current statement. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_PARSED_H
#define LS_PROVIDER_MARIADB_HOOKS_PARSED_H

#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/server/constants.h"

/* Returns the LEX of this thread's connection, or NULL if the layout is unknown. */
struct ls_parsed *ls_parsed_find(void *connection);

/* Whether this is the connection's own LEX, into which the server parses the client's next
 * statement. A stored program and a prepared statement have others, which are executed again. */
bool ls_parsed_is_outermost(const struct ls_parsed *p, const void *connection);

/* Calls fn while this thread's session has the settings in which its statement was parsed: those
 * from before its SET STATEMENT. False: they cannot be had from this server, and fn was not called.
 */
bool ls_parsed_with_outer_settings(void (*fn)(void *ctx), void *ctx);

#endif
