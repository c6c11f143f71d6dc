/* Finds the character sets and collations in the definition of a table or a database, and spells
 * out those whose meaning depends on the session. The text may be any bytes. */
#ifndef LS_SQL_CHARSETS_H
#define LS_SQL_CHARSETS_H

#include "plugin/sql/edit.h"
#include "plugin/sql/lexer.h"

/* Whether it may leave the collation of a character set to character_set_collations. */
bool ls_charsets_may_default(const struct ls_sql_text *text);

/* A copy for free() that names one of these collations wherever its character set stands without
 * one. For a table or a database. NULL: there is no such place. */
char *ls_charsets_add_collations(const struct ls_sql_text *text, const char *const *collations,
                                 size_t count, size_t *len);

/* Puts `meaning` in place of "utf8" in such names, from the cursor on. That means utf8mb3 or
 * utf8mb4, by the old_mode of the thread that parses the statement. An applier or a restore may
 * have another one, and SET STATEMENT takes effect only after parsing. */
void ls_charsets_spell_utf8(struct ls_edit *c, struct ls_lexer s, const char *meaning);
/* Whether the text has such a name. */
bool ls_charsets_name_utf8(const struct ls_sql_text *text);

/* The server stores the text of a view or a stored program, and names columns after it. So that
 * text stays, and a comment says what utf8 means in it. */

/* Whether the statement has such a name, and defines something other than a table or a database. */
bool ls_charsets_need_mark(const struct ls_sql_text *text);
/* Returns a copy with that comment, for free(). */
char *ls_charsets_add_mark(const struct ls_sql_text *text, bool is_mb4, size_t *len);
/* False: it has no such comment. */
bool ls_charsets_read_mark(const struct ls_sql_text *text, bool *is_mb4);
/* Returns a statement, for free(), that parses and executes the text with this meaning. */
char *ls_charsets_wrap(const struct ls_sql_text *text, bool is_mb4, size_t *len);

#endif
