/* Finds files that keep the server from removing a database's directory, such as an export. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_STRAY_FILES_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_STRAY_FILES_H

#include <limits.h>

/* Copies the name of one such file or folder. Returns false if it finds none. */
bool ls_stray_file_find(const char *db, char name[NAME_MAX + 1]);

#endif
