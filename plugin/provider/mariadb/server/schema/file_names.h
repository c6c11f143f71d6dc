/* Encodes the name of a schema or a table as the server does for its files. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_FILE_NAMES_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_FILE_NAMES_H

#include <stddef.h>

/* Writes the file name for a name in UTF-8. Returns false if it has none, or that does not fit. */
bool ls_file_name_encode(const char *name, char *out, size_t size);

#endif
