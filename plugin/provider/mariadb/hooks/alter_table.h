/* Shows the provider each ALTER TABLE before the server begins it. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_ALTER_TABLE_H
#define LS_PROVIDER_MARIADB_HOOKS_ALTER_TABLE_H

/* For hooks.c. */
bool ls_hook_alter_table(void);

/* An ALTER TABLE that the server has parsed, and has not begun. */
struct ls_parsed_alter;

/* Has fn called in place of each such statement, on any connection, from now on. fn returns whether
 * the statement has succeeded. It is never called on a server without the hook. */
void ls_alter_table_intercept(bool (*fn)(struct ls_parsed_alter *statement));

/* Executes the statement, from within that function, and leaves its result for the client. */
bool ls_alter_table_proceed(struct ls_parsed_alter *statement);

#endif
