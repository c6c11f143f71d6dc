/* Gives each statement of a query its own time. With wsrep on, the server leaves a later one the
 * time of the first. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_OWN_TIME_H
#define LS_PROVIDER_MARIADB_HOOKS_OWN_TIME_H

/* For hooks.c. */
bool ls_hook_own_time(void);

#endif
