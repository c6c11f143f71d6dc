/* Runs queries on a thread of the provider, through the SQL service that the server offers its
 * plugins. The session has all privileges, replicates nothing, and is in no list of the server.
 * Replicated DDL that needs one of its locks kills its query. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SQL_OWN_SESSION_H
#define LS_PROVIDER_MARIADB_SERVER_SQL_OWN_SESSION_H

#include "plugin/provider/mariadb/server/abi/own_connection.h"
#include "plugin/server/constants.h"

#include <stddef.h>

struct ls_own_session {
    struct ls_own_connection own; /* NULL without patches */
    void *client;                 /* the service's MYSQL */
};

/* Whether this server has the symbols. Nothing below may be called otherwise. */
bool ls_own_session_known(void);

/* On a thread without a connection, and only while the server's storage engines are up. The
 * session's settings do not depend on the server's. Close it even if this fails. */
bool ls_own_session_open(struct ls_own_session *s);
void ls_own_session_close(struct ls_own_session *s);

struct ls_own_row {
    size_t count;
    char *const *values; /* NULL for a NULL */
    const unsigned long *lengths;
};

typedef void ls_own_row_fn(void *ctx, const struct ls_own_row *row);

/* The text is UTF-8. Calls fn for each row, and returns the server's error number; 0: none. */
unsigned ls_own_session_query(struct ls_own_session *s, const char *text, ls_own_row_fn *fn,
                              void *ctx);

/* The next four use the service in the session of this thread, which must hold no table lock. */

/* Runs a query with all privileges, and with the session's own settings and character sets. Its end
 * closes the session's tables. Returns the server's error number; 0: none. */
unsigned ls_own_session_query_here(const char *text, ls_own_row_fn *fn, void *ctx);
/* Executes a statement with all privileges and an empty sql_mode. It is replicated like the
 * session's own, but stays out of the binary log. Returns the server's error number; 0: none. */
unsigned ls_own_session_execute_here(const char *text);
/* Executes a statement with all privileges. It is replicated and logged like the session's own. */
unsigned ls_own_session_execute_logged_here(const char *text);
/* Takes back the error of the session's statement, so that it can go on. */
void ls_own_session_clear_error(void);

/* Opens a client of the service in the same way, which can be kept for later statements of that
 * session. logs: they go to the binary log, which needs a session outside a transaction. Returns
 * NULL if it fails; the next two take that too. */
void *ls_service_client_open(bool logs);
/* Returns the server's error number; 0: none. */
unsigned ls_service_client_execute(void *client, const char *text);
void ls_service_client_close(void *client);

#endif
