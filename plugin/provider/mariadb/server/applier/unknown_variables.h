/* Keeps a variable that Lockstep does not know from failing an applier. This server may lack it, as
 * after UNINSTALL SONAME, or may refuse the origin's value. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_UNKNOWN_VARIABLES_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_UNKNOWN_VARIABLES_H

#include "plugin/provider/mariadb/formats/settings.h"

/* Removes the values that this server does not take, and logs each. */
void ls_unknown_variables_drop_refused(const struct ls_variables *all,
                                       struct ls_variable_values *values);

/* Returns a copy of a statement, for free(), whose SET STATEMENT names no variable that this server
 * lacks. NULL: it names none. */
char *ls_unknown_variables_drop_absent(const struct ls_sql_text *text, size_t *len);

#endif
