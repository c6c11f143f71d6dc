/* Runs statements in the session of this thread's client, before or in place of its ALTER TABLE
 * (hooks/alter_table.h). They have the session's account, settings and table locks, and are
 * replicated and logged like the client's own. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SQL_NESTED_SQL_H
#define LS_PROVIDER_MARIADB_SERVER_SQL_NESTED_SQL_H

#include <stddef.h>

/* Leaves its result for the client. The text is in the client's character set. */
bool ls_nested_execute(const char *text, size_t len);

/* The same for a text in UTF-8. */
bool ls_nested_execute_utf8(const char *text);
/* Copies the one value of the SELECT, or "" if it has no row. The value must be ASCII, and under
 * 120 bytes. settings: "SET STATEMENT ... FOR ". Returns the server's error number, or 0, and shows
 * the client none. It may begin a transaction. */
unsigned ls_nested_select(const char *settings, const char *query, char *value, size_t size);

/* A copy in UTF-8 of a text in the client's character set, for free(). It works anywhere. */
char *ls_nested_to_utf8(const char *text, size_t len, size_t *copy_len);

/* For layouts.c: whether the server's objects for such a statement fit the space that they get. */
bool ls_nested_objects_fit(void);
/* Returns the first word of every Prepared_statement, as that check has seen it. NULL: unknown. */
const void *ls_nested_statement_functions(void);

#endif
