/* What the provider does for the server's storage engine. */
#ifndef LS_PROVIDER_RECOVERY_STORAGE_H
#define LS_PROVIDER_RECOVERY_STORAGE_H

struct ls_provider;
struct ls_provider_settings;

/* The storage engine is up: from here on the server commits. */
void ls_node_storage_up(struct ls_provider *p);
/* Stops watching read locks, clients' reads and full-text tables. Call it before the storage engine
 * and the provider end. */
void ls_node_storage_down(void);
/* Once a second: enforces InnoDB's settings again, and makes the write-set log reach back to what
 * the storage engine has flushed (rule 20). */
void ls_node_storage_watch(struct ls_provider *p);
/* Takes over the options that decide what a commit waits for. */
void ls_node_storage_configure(struct ls_provider *p, const struct ls_provider_settings *s);
/* Whether the write-set log's sync replaces InnoDB's at present (rule 61). */
bool ls_node_storage_syncs_once(const struct ls_provider *p);
/* Puts all commits so far on the disk, and the position, or aborts. */
void ls_node_storage_sync(struct ls_provider *p);
/* Does what ls_node_storage_sync() does, but only under cluster.managed (rule 59). */
void ls_node_storage_sync_for_manager(struct ls_provider *p);

/* ---- how far the database is on disk ---- */

/* A thread that learns how far the database is on disk, and reports that to the replication engine,
 * which purges its log by it (rule 20). Asking InnoDB can wait for the database's disk, which no
 * other thread of the provider may. */

void ls_stored_start(struct ls_provider *p);
void ls_stored_stop(struct ls_provider *p);

#endif
