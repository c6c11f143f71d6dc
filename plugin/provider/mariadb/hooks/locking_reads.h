/* Notes the rows that clients read FOR UPDATE, update or delete while cluster.transparent is on,
 * for rule 72 (locking reads). server/transparent/row_claims.h keeps them. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_LOCKING_READS_H
#define LS_PROVIDER_MARIADB_HOOKS_LOCKING_READS_H

/* Installs the hook on InnoDB's handler, for hooks.c. Returns false if it cannot. */
bool ls_hook_locking_reads(void);

/* Passes on the last rows that this thread's statement has read. Call it before a commit, which can
 * precede the end of that statement. */
void ls_locking_reads_flush(void);

#endif
