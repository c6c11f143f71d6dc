/* Shows the provider each ALTER TABLE before the server begins it. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_ALTER_TABLE_H
#define LS_PROVIDER_MARIADB_HOOKS_ALTER_TABLE_H

#include <stdbool.h>

/* An ALTER TABLE that the server has parsed, and has not begun. */
struct ls_parsed_alter;

/* Has fn called in place of each such statement, on any connection, from now on. fn returns whether
 * the statement has succeeded. False: this server does not allow that. */
bool ls_alter_table_intercept(bool (*fn)(struct ls_parsed_alter *statement));
bool ls_nested_layout_is_known(void);

/* Executes the statement, from within that function, and leaves its result for the client. */
bool ls_alter_table_proceed(struct ls_parsed_alter *statement);

#endif
