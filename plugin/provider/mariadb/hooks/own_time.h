/* Gives a later statement of a query its own time. With wsrep on, the server leaves it the time of
 * the first one, and calls nothing between the two. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_OWN_TIME_H
#define LS_PROVIDER_MARIADB_HOOKS_OWN_TIME_H

/* Call it when the server has opened a table for this thread's statement. */
void ls_own_time_note_open(void);

#endif
