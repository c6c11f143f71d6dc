/* Notices a session that has taken a lock which blocks all commits: FLUSH TABLES WITH READ LOCK or
 * BACKUP STAGE BLOCK_COMMIT. The server does not always pause the provider for it, as with
 * wsrep_on=OFF, and a snapshot under that lock must have every commit; see rule 61 (single
 * sync). */
#ifndef LS_PROVIDER_MARIADB_HOOKS_READ_LOCK_H
#define LS_PROVIDER_MARIADB_HOOKS_READ_LOCK_H

/* Installs the hook on the end of each metadata lock, for hooks.c. Returns false if it cannot. */
bool ls_hook_read_lock(void);
/* Has fn called on the thread of each such session, before its statement ends. NULL ends that for
 * all functions, and waits for a running call. */
void ls_read_lock_watch(void (*fn)(void *ctx), void *ctx);
/* Has fn called for each metadata lock of the server when it has ended, before its memory is freed.
 * Returns false if this hook is not installed. */
bool ls_read_lock_watch_tickets(void (*fn)(const void *ticket));

#endif
