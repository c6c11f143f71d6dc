/* Reads the CREATE TABLE that the server prints in place of a CREATE TABLE ... SELECT, or for the
 * temporary model of a CREATE TABLE ... LIKE. The text may be any bytes. */
#ifndef LS_SQL_GENERATED_H
#define LS_SQL_GENERATED_H

#include "plugin/sql/lexer.h"

/* Returns the sql_mode under which such a text must be parsed, given that of the session in which
 * the server has printed it. */
uint64_t ls_generated_sql_mode(uint64_t of_session);

/* Whether it creates a permanent table from a list of columns alone. */
bool ls_generated_is_table(const struct ls_sql_text *text);

/* Whether the parser takes this word for a number or a character set, if it has no quotes. */
bool ls_generated_is_misread(const struct ls_lexer *s);
/* Whether a name is such a word. The server prints it so under sql_quote_show_create=OFF. */
bool ls_generated_has_misread_name(const struct ls_sql_text *text);

/* Whether a default, or a member of an ENUM or SET, has a question mark. The server prints one for
 * each character that utf8mb3 lacks. */
bool ls_generated_has_question_mark(const struct ls_sql_text *text);

#endif
