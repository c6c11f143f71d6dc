/* Reads the values of the variables that travel with a statement, and sets the global ones. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_VARIABLES_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_VARIABLES_H

#include "plugin/provider/mariadb/server/session/variable_list.h"

enum ls_variable_scope { LS_VARIABLES_SESSION, LS_VARIABLES_GLOBAL };

/* Reads the variables of these kinds that have that scope, for this thread's connection. Returns
 * false, and leaves `out` as it is, if they cannot be read. A variable of a plugin that was
 * uninstalled stays NULL. */
bool ls_variables_read(enum ls_variable_scope scope, unsigned kinds,
                       struct ls_variable_values *out);

/* Reads by SQL the values with which every session has begun: those of the variables whose global
 * value no statement has set. */
void ls_variables_read_initial(unsigned kinds, struct ls_variable_values *out);

/* Returns a record of this thread's connection, for free(). It describes those of the kinds that
 * can be read. NULL: none can. most: as for ls_settings_encode(). */
void *ls_variables_record(unsigned kinds, size_t most, size_t *size);

/* Gives the global variables the values of an origin's record, where they differ. They have no
 * value for one session. A value that the server refuses is logged. */
void ls_variables_adopt(struct ls_piece record);
/* Restores the values that this thread has changed so, if any. */
void ls_variables_restore(void);

#endif
