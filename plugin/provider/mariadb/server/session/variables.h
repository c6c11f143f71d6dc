/* Reads the values of the variables that travel with a statement, and sets the global ones. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_VARIABLES_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_VARIABLES_H

#include "plugin/provider/mariadb/server/session/variable_list.h"

enum ls_variable_scope { LS_VARIABLES_SESSION, LS_VARIABLES_GLOBAL };

/* Whether a session can be read without SQL. Only then does the next function return a value. */
bool ls_variables_can_show(void);
/* Returns a variable's value for this thread's connection, for free(). NULL: the server lacks it.
 */
char *ls_variables_show(const struct ls_variable *v, enum ls_variable_scope scope);

/* Reads those of a list that have these kinds and that scope, for this thread's connection. Returns
 * false, and leaves `out` as it is, if they cannot be read. A variable of a plugin that was
 * uninstalled gets no value. */
bool ls_variables_read(const struct ls_variables *all, enum ls_variable_scope scope, unsigned kinds,
                       struct ls_variable_values *out);

/* Reads by SQL the values with which every session has begun: those of the variables whose global
 * value no statement has set. */
void ls_variables_read_initial(const struct ls_variables *all, unsigned kinds,
                               struct ls_variable_values *out);

/* Returns a record of the server's own variables for this thread's connection. It describes those
 * of the kinds that can be read, and is empty if none can. most: as for ls_settings_put(). */
struct ls_edit ls_variables_record(unsigned kinds, size_t most);
/* Adds the variables of plugins to such a record. */
void ls_variables_record_plugins(struct ls_edit *record, size_t most);

/* Gives the global variables the values of an origin's record, where they differ. They have no
 * value for one session. A value that the server refuses is logged. */
void ls_variables_adopt(struct ls_piece record);
/* Restores the values that this thread has changed so, if any. */
void ls_variables_restore(void);

#endif
