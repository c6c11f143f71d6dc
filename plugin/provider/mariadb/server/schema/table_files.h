/* Checks the files in the data directory where the server's own answer is not enough. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_TABLE_FILES_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_TABLE_FILES_H

#include "wsrep/base/hash.h"

#include <limits.h>
#include <stddef.h>

/* ---- tables that the server does not find ---- */

/* Checks the server's errors "no such table" and "unknown view". The server gives them for any
 * definition file that it cannot open, as when it is out of descriptors. */

/* Whether the message quotes a 'database.table' whose definition file is not known to be absent. It
 * needs no descriptor. */
bool ls_absent_table_has_file(const char *message, size_t size);
/* Whether the message lists a 'database.view,...' whose file is a view's, or cannot be read. */
bool ls_absent_view_has_file(const char *message, size_t size);

/* ---- MyISAM's header ---- */

/* Reads the header of a MyISAM table in the data directory. */

/* Whether the table's data file is longer than its header says. False also for a partitioned
 * table, for another engine, and if a file cannot be read. */
bool ls_myisam_has_tail(struct ls_piece schema, struct ls_piece table);

/* ---- stray files ---- */

/* Finds files that keep the server from removing a database's directory, such as an export. */

/* Copies the name of one such file or folder. Returns false if it finds none. */
bool ls_stray_file_find(const char *db, char name[NAME_MAX + 1]);

#endif
