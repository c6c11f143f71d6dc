/* Lets the provider act before the server rolls back the transaction of a session that ends. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_SESSION_END_H
#define LS_PROVIDER_MARIADB_HOOKS_SESSION_END_H

/* Names the function that is called then, on the session's thread. It may run statements. */
void ls_session_end_watch(void (*fn)(void));

/* For hooks.c. */
bool ls_hook_session_end(void);

#endif
