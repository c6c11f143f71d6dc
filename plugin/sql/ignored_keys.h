/* Takes the foreign keys out of CREATE TABLE and ALTER TABLE, and leaves what MyISAM, Aria and
 * MEMORY make of them: an index. The text may be any bytes. Pure functions. */
#ifndef LS_SQL_IGNORED_KEYS_H
#define LS_SQL_IGNORED_KEYS_H

#include "plugin/sql/lexer.h"

/* Returns the new statement for free(), or NULL if it adds no foreign key. The
 * index has the name of its constraint, and is left out if another one begins with its columns.
 * `indexes` has those that the table has already, as in "`PRIMARY` (`a`), `i` (`b`, `c`(10))". */
char *ls_ignored_keys_rewrite(const struct ls_sql_text *text, const char *indexes, size_t *len);

#endif
