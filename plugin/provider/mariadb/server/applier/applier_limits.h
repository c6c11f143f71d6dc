/* Frees the connections that apply rows from the server's limits of time and size. The rows are
 * committed on their origin, so a limit could only stall this node. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_APPLIER_LIMITS_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_APPLIER_LIMITS_H

#include "wsrep/api/wsrep_api.h"

/* Looks the variables up; at init, while no plugin is being installed. */
void ls_applier_limits_find(void);

/* Lifts the limits of this thread's connection, an applier's or a replay's. The timer of
 * max_statement_time is left to hooks/exempt.h. Call it before each write-set. */
void ls_applier_limits_lift(void);
/* Then lets the rows of a CREATE TABLE ... SELECT fill a MEMORY table, as they have on their
 * origin. A TOI statement brings its origin's limit along instead. */
void ls_applier_limits_lift_table_size(const wsrep_buf_t *events);

/* Lifts the limits of this applier's connection by SQL, where its variables may not be written, as
 * without patches. Call it before each write-set; only a thread's first call does anything. */
void ls_applier_limits_lift_by_sql(void);
/* Like ls_applier_limits_lift_in_fragment(), for a replay on such a node. Each has a new
 * connection. */
void *ls_applier_limits_lift_in_replay(wsrep_buf_t *events);

/* Puts a statement that lifts the limits before a fragment's events, because the server applies
 * those on a connection that the provider never sees. Points *events to the copy, and returns that
 * for ls_spill_free(). NULL: the server's global values limit nothing. */
void *ls_applier_limits_lift_in_fragment(wsrep_buf_t *events);

#endif
