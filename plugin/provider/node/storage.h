/* What the provider does for the server's storage engine. */
#ifndef LS_PROVIDER_NODE_STORAGE_H
#define LS_PROVIDER_NODE_STORAGE_H

struct ls_provider;

/* The storage engine is up: from here on the server commits. */
void ls_node_storage_up(struct ls_provider *p);
/* Once a second: enforces InnoDB's settings again, and makes the write-set log reach back to what
 * the storage engine has flushed (rule 20). */
void ls_node_storage_watch(struct ls_provider *p);
/* With cluster.managed, puts all commits so far on the disk, and the position (rule 59). */
void ls_node_storage_sync_for_manager(struct ls_provider *p);

#endif
