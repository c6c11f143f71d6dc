/* Shows the adapter each error that the server raises. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_ERROR_HANDLER_H
#define LS_PROVIDER_MARIADB_HOOKS_ERROR_HANDLER_H

/* For hooks.c. It may be repeated. */
bool ls_hook_error_handler(void);

#endif
