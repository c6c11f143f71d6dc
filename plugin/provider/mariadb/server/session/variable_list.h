/* Lists the variables of this server that travel with a statement (formats/settings.h). The list
 * comes from the server itself, with or without patches. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_VARIABLE_LIST_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_VARIABLE_LIST_H

#include "plugin/provider/mariadb/formats/settings.h"

/* Returns the list, which the first call reads by SQL. It is empty while it cannot be read. The
 * storage engines must be up. */
const struct ls_variables *ls_variables_list(void);

/* Appends a comma and a string in SQL for the name of each variable of these kinds. */
void ls_variables_append_names(struct ls_edit *list, unsigned kinds);

#endif
