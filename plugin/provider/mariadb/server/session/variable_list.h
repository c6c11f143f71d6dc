/* Lists the variables of this server that travel with a statement (formats/settings.h). The list
 * comes from the server itself, with or without patches. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_VARIABLE_LIST_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_VARIABLE_LIST_H

#include "plugin/provider/mariadb/formats/settings.h"

/* Returns the server's own variables, which the first call reads by SQL. The list is empty while it
 * cannot be read. The storage engines must be up. */
const struct ls_variables *ls_variables_list(void);

/* Returns the variables of the plugins that are installed now, for ls_variables_free(). They are
 * all LS_SETTINGS_OF_STATEMENTS. Without patches each call runs a query. */
struct ls_variables ls_variables_list_plugins(void);

/* Returns the server's object for a variable. NULL: it has none, or this node has no patches. */
const void *ls_variables_look_up(const char *name);

/* Appends a comma and a string in SQL for the name of each variable of these kinds. */
void ls_variables_append_names(struct ls_edit *list, const struct ls_variables *all,
                               unsigned kinds);

#endif
