/* Shows the provider each CREATE TABLE before the server begins it. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_CREATE_TABLE_H
#define LS_PROVIDER_MARIADB_HOOKS_CREATE_TABLE_H

/* Installs the hook, for hooks.c. Returns false if this server lacks something. */
bool ls_hook_create_table(void);

/* A CREATE TABLE that the server has parsed, and has not begun. */
struct ls_parsed_create;

/* Has fn called in place of each such statement, on any connection, from now on. fn returns whether
 * the statement has succeeded. It is never called on a server without the hook. */
void ls_create_table_intercept(bool (*fn)(struct ls_parsed_create *statement));

/* Executes the statement, from within that function, and leaves its result for the client. */
bool ls_create_table_proceed(struct ls_parsed_create *statement);

/* Whether ls_create_table_proceed_as_innodb() works for this statement, which asks for MyISAM, Aria
 * or MEMORY by its ENGINE or by the session's default. */
bool ls_create_table_can_take_innodb(const struct ls_parsed_create *statement);
/* Executes such a statement with InnoDB in that place. The text stays as it is, so this is only for
 * CREATE TABLE ... SELECT, for which the server replicates a text of its own. */
bool ls_create_table_proceed_as_innodb(struct ls_parsed_create *statement);

/* ---- a CREATE TABLE ... SELECT that fails ---- */

/* Takes back what a function has written for a CREATE TABLE ... SELECT that fails. InnoDB drops the
 * new table in the statement's own transaction, and so would commit those rows, on this node only.
 * All calls concern the statement of their thread. */

/* Before InnoDB changes a row. */
void ls_failed_creation_note_row(void);
/* When the server has written its last row through this handler. It drops the table next, if the
 * statement has failed. */
void ls_failed_creation_note_last_row(const void *handler);

#endif
