/* Takes back what a function has written for a CREATE TABLE ... SELECT that fails. InnoDB drops the
 * new table in the statement's own transaction, and so would commit those rows, on this node only.
 * All calls concern the statement of their thread. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_FAILED_CREATION_H
#define LS_PROVIDER_MARIADB_HOOKS_FAILED_CREATION_H

/* Around each CREATE TABLE. A function can run another one inside it. */
void ls_failed_creation_begin(void);
void ls_failed_creation_end(void);

/* Before InnoDB changes a row. */
void ls_failed_creation_note_row(void);
/* When the server has written its last row through this handler. It drops the table next, if the
 * statement has failed. */
void ls_failed_creation_note_last_row(const void *handler);

#endif
