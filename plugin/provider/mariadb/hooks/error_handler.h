/* Shows the adapter each error that the server raises. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_ERROR_HANDLER_H
#define LS_PROVIDER_MARIADB_HOOKS_ERROR_HANDLER_H

/* For hooks.c. It may be repeated. */
bool ls_hook_error_handler(void);

/* Gives this thread's failed causal wait the error 1047 or 1317, or with 0 the server's own 1205.
 */
void ls_error_handler_fail_wait(unsigned code);

#endif
