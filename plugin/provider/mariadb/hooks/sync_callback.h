/* Shows the adapter each sync of a file by the server, which marks the steps of DDL. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_SYNC_CALLBACK_H
#define LS_PROVIDER_MARIADB_HOOKS_SYNC_CALLBACK_H

/* For hooks.c. It may be repeated. */
bool ls_hook_sync_callback(void);

#endif
