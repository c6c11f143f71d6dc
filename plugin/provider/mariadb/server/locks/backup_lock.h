/* The metadata lock with which BACKUP STAGE BLOCK_DDL keeps DDL out of a backup. */
#ifndef LS_PROVIDER_MARIADB_SERVER_LOCKS_BACKUP_LOCK_H
#define LS_PROVIDER_MARIADB_SERVER_LOCKS_BACKUP_LOCK_H

/* Whether the server, as a donor, leaves the provider running during BACKUP STAGE. It does with
 * wsrep_sst_method=mariabackup. False also if it lacks a symbol for the calls below. */
bool ls_backup_lock_is_needed(void);
/* Whether it does, and lacks such a symbol, as without patches. */
bool ls_backup_lock_is_unreadable(void);
/* Whether a backup has reached BLOCK_DDL or BLOCK_COMMIT. */
bool ls_backup_lock_blocks_ddl(void);
/* If this thread's connection is about to pause the provider for BLOCK_DDL, takes that stage's lock
 * until the statement ends. The server takes it only after the pause, and would then wait for
 * sessions that cannot commit any more (trap 42). It does nothing if the server lacks a symbol. */
void ls_backup_lock_take_before_pause(void);
/* Whether that wait has failed, which has set the statement's error. */
bool ls_backup_lock_was_denied(void);
/* Whether this thread's connection has a global read lock, or the lock of BLOCK_COMMIT. False also
 * if the server lacks a symbol. */
bool ls_backup_lock_blocks_commits(void);
/* Whether this thread's connection has a lock that blocks commits, or that of BLOCK_DDL: those with
 * which the server pauses the provider. */
bool ls_backup_lock_pauses(void);
/* Takes the lock that keeps a backup from reaching BLOCK_DDL, for this thread's connection and
 * without waiting. A client gets it only if no backup and no global read lock is in the way. An
 * applier always gets it. NULL: not granted. */
void *ls_backup_lock_try(void);
void ls_backup_lock_release(void *lock);

#endif
