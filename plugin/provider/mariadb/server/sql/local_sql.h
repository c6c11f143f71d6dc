/* Runs SQL or row events on this server, through its service for plugins. The query has a
 * connection and a thread of its own, with all privileges and without replication. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SQL_LOCAL_SQL_H
#define LS_PROVIDER_MARIADB_SERVER_SQL_LOCAL_SQL_H

#include "plugin/provider/mariadb/server/sql/own_session.h"

#include "plugin/server/constants.h"

#include <stddef.h>

enum ls_patience {
    LS_PATIENT, /* until this thread's connection is killed */
    LS_HURRIED, /* for no lock, and for half a second */
};

/* Whether a query with this error may succeed when it is repeated. */
bool ls_local_sql_has_met_lock(unsigned error);

/* The query is UTF-8. Calls fn for each row, and returns the server's error number; 0: none. A
 * table that does not exist has no rows. The caller's session must not hold a lock that the query
 * needs.
 */
unsigned ls_local_sql_ask(const char *query, enum ls_patience patience, ls_own_row_fn *fn,
                          void *ctx);

/* ---- row events ---- */

/* Applies row events to this server alone, without its binary log, by a BINLOG statement. */

/* Applies these events, which have no checksums. Returns the server's error number, or 0. The
 * caller's session must hold no lock on their tables. */
unsigned ls_local_rows_apply(const void *events, size_t size);

#endif
