/* The limits of a session that shape a statement's result, so that an applier cannot just lift
 * them: a MEMORY table keeps its size limit, and the others cut a value short. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_SHARED_LIMITS_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_SHARED_LIMITS_H

#include <stddef.h>

struct ls_sql_text;

/* Looks the variables up; at init, while no plugin is being installed. */
void ls_shared_limits_find(void);

/* Names a limit that the text depends on and that the session has changed, in a static text. NULL:
 * there is none. */
const char *ls_shared_limits_find_hazard(void *session, const struct ls_sql_text *text);

/* Gives an applier's connection the global values of today. */
void ls_shared_limits_follow_globals(void *connection);

/* Lets that connection fill a new MEMORY table of any size, until the next call of the last
 * function. */
void ls_shared_limits_lift_table_size(void *connection);

#endif
