/* Checks the server's error 1146, "no such table". The server gives it for any definition file that
 * it cannot open, as when it is out of descriptors. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_ABSENT_TABLE_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_ABSENT_TABLE_H

#include <stdbool.h>
#include <stddef.h>

/* Whether the message quotes a 'database.table' whose definition file is not known to be absent. It
 * needs no descriptor. */
bool ls_absent_table_has_file(const char *message, size_t size);

#endif
