/* The server's client connections: their number, ids and addresses, and those that it refuses. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_CONNECTIONS_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_CONNECTIONS_H

#include "plugin/provider/mariadb/server/sql/own_session.h"

#include <stddef.h>
#include <stdint.h>

/* Reads Threads_connected without a lock. Returns false if this server does not show it. */
bool ls_connections_count(uint32_t *out);
/* Reads the id of the newest connection without a lock. Returns false if this server does not show
 * it. */
bool ls_connections_last_id(uint64_t *out);
/* Writes the numeric address from which this thread's client has connected: that of its proxy, if
 * it has one. False: there is none, or it cannot be read. */
bool ls_connections_own_address(char *out, size_t size);

/* Why the server has refused connections in the last 20 s. */
struct ls_refusals {
    bool full;     /* max_connections */
    char host[64]; /* the last host that max_connect_errors has blocked; or "" */
};

/* Returns the reasons for recent refusals. Any thread may call it. */
struct ls_refusals ls_connections_refused(void);
/* Reads the counter of refusals. Call it a few times a second, on one thread. */
void ls_connections_sample(void);
/* Notes a refusal among the errors that the error hook sees. */
void ls_connections_note_error(unsigned code, const char *text);

/* ---- closing recent logins ---- */

/* Closes the connections of clients that have logged in since some point, by SQL. */

/* Finds the highest id of a connection. Returns the server's error number; 0: none. */
unsigned ls_logins_last(struct ls_own_session *s, int64_t *id);
/* Closes those with a higher id, and returns how many. It spares root on the socket, because
 * mariadb-upgrade runs in such sessions just after a start. */
size_t ls_logins_close_after(struct ls_own_session *s, int64_t id);

#endif
