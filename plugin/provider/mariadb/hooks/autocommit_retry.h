/* Keeps the server from retrying an autocommit that may have begun its result.
 *
 * A retry under wsrep_retry_autocommit appends its rows to those of the attempt that has lost. The
 * client of an INSERT ... RETURNING would first read an id that belongs to another node's row. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_AUTOCOMMIT_RETRY_H
#define LS_PROVIDER_MARIADB_HOOKS_AUTOCOMMIT_RETRY_H

/* Call it when the server releases this thread's transaction, which has not committed. With
 * cluster.transparent, such a statement then gets error 1213 for a conflict. */
void ls_autocommit_retry_limit(void);

#endif
