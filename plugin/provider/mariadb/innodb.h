/* What the provider must know of the server's storage engine, which no interface tells. */
#ifndef LS_PROVIDER_STORAGE_H
#define LS_PROVIDER_STORAGE_H

struct ls_provider;

/* Looks where the server keeps it; at init, while nobody else changes the lists of plugins. */
void ls_innodb_find(struct ls_provider *p);

/* Before a write-set is applied by this thread's connection, which is the server's own. When an
 * ordered write-set has to wait for a lock the storage engine ends the transactions that are in its
 * way, but not those that get there while it waits. It looks for them again when the wait times
 * out, which is no error for such a connection: after 2 s from here on, instead of
 * innodb_lock_wait_timeout, 50 s. */
void ls_innodb_look_again(const struct ls_provider *p);

/* innodb_flush_log_at_timeout as it is now: after so many seconds the storage engine has on disk
 * what was committed, also without a flush at commit. Of a server that does not tell, 1 s is
 * assumed. */
unsigned ls_innodb_flush_timeout(const struct ls_provider *p);

/* The storage engine is up: from here on the server commits. With a binary log its
 * innodb_flush_log_at_trx_commit is 1 from now on; where that cannot be set, the error log asks for
 * it. */
void ls_node_storage_up(struct ls_provider *p);

/* Once a second: that setting again, should somebody have changed it, and the write-set log reaches
 * back to what the storage engine has (rule 20). */
void ls_node_storage_watch(struct ls_provider *p);

#endif
