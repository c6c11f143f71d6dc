/* Runs statements in the session of this thread's client, before or in place of its ALTER TABLE.
 * They have the session's account, settings and table locks, and are replicated and logged like the
 * client's own. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_ALTER_TABLE_H
#define LS_PROVIDER_MARIADB_HOOKS_ALTER_TABLE_H

#include <stdbool.h>
#include <stddef.h>

/* An ALTER TABLE that the server has parsed, and has not begun. */
struct ls_parsed_alter;

/* Has fn called in place of each such statement, on any connection, from now on. fn returns whether
 * the statement has succeeded. False: this server does not allow that. */
bool ls_nested_intercept(bool (*fn)(struct ls_parsed_alter *statement));
bool ls_nested_layout_is_known(void);

/* The rest is only for that function. These two leave their result for the client. */
bool ls_nested_proceed(struct ls_parsed_alter *statement);
/* The text is in the client's character set. */
bool ls_nested_execute(const char *text, size_t len);

/* The same for a text in UTF-8. */
bool ls_nested_execute_utf8(const char *text);
/* Copies the one value of the SELECT, or "" if it has no row. The value must be ASCII, and under
 * 120 bytes. settings: "SET STATEMENT ... FOR ". Returns the server's error number, or 0, and shows
 * the client none. It may begin a transaction. */
unsigned ls_nested_select(const char *settings, const char *query, char *value, size_t size);

/* A copy in UTF-8 of a text in the client's character set, for free(). It works anywhere. */
char *ls_nested_to_utf8(const char *text, size_t len, size_t *copy_len);

#endif
