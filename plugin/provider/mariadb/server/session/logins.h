/* Closes the connections of clients that have logged in since some point, by SQL. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_LOGINS_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_LOGINS_H

#include "plugin/provider/mariadb/server/sql/own_session.h"

#include <stdint.h>

/* Finds the highest id of a connection. Returns the server's error number; 0: none. */
unsigned ls_logins_last(struct ls_own_session *s, int64_t *id);
/* Closes those with a higher id, and returns how many. It spares root on the socket, because
 * mariadb-upgrade runs in such sessions just after a start. */
size_t ls_logins_close_after(struct ls_own_session *s, int64_t id);

#endif
