/* Finds the values that this server would have from its option files, if its command line did not
 * override them. The server's own program reads them, so every spelling and default is right. */
#ifndef LS_PROVIDER_MARIADB_SERVER_STARTUP_FILE_VALUES_H
#define LS_PROVIDER_MARIADB_SERVER_STARTUP_FILE_VALUES_H

#include <jansson.h>

/* without: the arguments to leave out, each with a newline. dir: for a temporary file. Returns what
 * ls_file_value() takes, for json_decref(). NULL: the server cannot be asked, as under AppArmor. */
json_t *ls_file_values_read(const char *dir, const char *without);
/* Returns a shared variable's value as SET GLOBAL takes it. NULL: only a start would show it. */
const char *ls_file_value(const json_t *values, const char *name);

#endif
