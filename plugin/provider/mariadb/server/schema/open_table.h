/* Reads which table a handler has open. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_OPEN_TABLE_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_OPEN_TABLE_H

#include "wsrep/base/hash.h"

/* Returns the handler that the server calls for this handler's table: the same one, or that of all
 * partitions. NULL: it has no table, or the layout is unknown. */
void *ls_open_table_handler(const void *handler);

enum ls_open_table_kind { LS_OPEN_TABLE_UNKNOWN, LS_OPEN_TABLE_PERMANENT, LS_OPEN_TABLE_TEMPORARY };

/* Returns the kind of the handler's table, and unless that is unknown sets its schema and name.
 * Each is followed by a NUL, and lasts while the table is open. */
enum ls_open_table_kind ls_open_table_name(const void *handler, struct ls_piece name[2]);

#endif
