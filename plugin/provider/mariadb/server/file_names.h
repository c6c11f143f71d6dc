/* Encodes the name of a schema or a table as the server does for its files. */
#ifndef LS_PROVIDER_MARIADB_SERVER_FILE_NAMES_H
#define LS_PROVIDER_MARIADB_SERVER_FILE_NAMES_H

#include <stdbool.h>
#include <stddef.h>

/* The name is UTF-8. False: it has no encoding, or that does not fit. */
bool ls_file_name_encode(const char *name, char *out, size_t size);

#endif
