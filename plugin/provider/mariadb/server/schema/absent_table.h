/* Checks the server's errors "no such table" and "unknown view". The server gives them for any
 * definition file that it cannot open, as when it is out of descriptors. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_ABSENT_TABLE_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_ABSENT_TABLE_H

#include <stddef.h>

/* Whether the message quotes a 'database.table' whose definition file is not known to be absent. It
 * needs no descriptor. */
bool ls_absent_table_has_file(const char *message, size_t size);
/* Whether the message lists a 'database.view,...' whose file is a view's, or cannot be read. */
bool ls_absent_view_has_file(const char *message, size_t size);

#endif
