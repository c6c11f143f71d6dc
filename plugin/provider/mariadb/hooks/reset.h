/* Keeps the causal waits of a connection that a pool has reset. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_RESET_H
#define LS_PROVIDER_MARIADB_HOOKS_RESET_H

/* For hooks.c. */
bool ls_hook_reset(void);

#endif
