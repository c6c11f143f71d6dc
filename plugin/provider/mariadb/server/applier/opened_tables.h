/* Corrects which tables the server's appliers open, and how. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_OPENED_TABLES_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_OPENED_TABLES_H

#include "wsrep/api/wsrep_api.h"

#include <stdint.h>

/* ---- the tables of a cascade ---- */

/* Makes an applier open all tables that a cascade can reach.
 *
 * It chooses them by the kind of a statement's first row event. That is wrong for a deletion from a
 * system-versioned table, whose event is an update, and for an insert that goes on to update or
 * delete. A cascade into a table with an index on a virtual column then crashes the server, at
 * every attempt. So such a statement gets another first event (plugin/binlog/first_event.h). */

/* Points *data to a copy with such first events, and returns the copy for ls_spill_free(). Returns
 * NULL if the write-set with these flags needs none. Call it when the write-set is about to be
 * applied, because it reads the tables' definitions. */
void *ls_cascade_tables_rewrite(uint32_t flags, wsrep_buf_t *data);

/* ---- the table of routines ---- */

/* Lets a node that was upgraded to MariaDB 12.3 apply DDL before mariadb-upgrade has run, as in its
 * first IST. That server uses no stored routine until mysql.proc has one more column, so the node
 * would fail a statement that the other nodes have executed. */

/* Adds the column on this node if it is missing. Call it before an applier executes a statement. */
void ls_routine_table_complete(void);

#endif
