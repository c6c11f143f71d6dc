/* Reads the user variables of this thread's session. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_USER_VARIABLES_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_USER_VARIABLES_H

#include "wsrep/base/hash.h"

/* Returns the body of the binary log event that gives an applier this variable, for free(). One
 * that is not set is NULL there too. Returns no data if its type or the server's layout is unknown.
 */
struct ls_piece ls_user_variable_encode(const char *name);

#endif
