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

#endif
