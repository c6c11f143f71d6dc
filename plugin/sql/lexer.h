/* A cursor over the tokens of a statement that the server has parsed. The text may be any bytes. */
#ifndef LS_SQL_LEXER_H
#define LS_SQL_LEXER_H

#include "plugin/sql/clauses.h"
#include "plugin/sql/token.h"

struct ls_lexer {
    const struct ls_sql_text *text;
    const char *at; /* the current token */
    size_t size;
    enum ls_sql_kind kind;
    size_t depth;   /* a parenthesis belongs to what it encloses */
    bool qualified; /* it follows a dot, so it is no keyword */
};

/* At the first token. */
struct ls_lexer ls_lexer_begin(const struct ls_sql_text *text);
/* False at the end. The content of an executable comment counts, whatever version it names. */
bool ls_lexer_next(struct ls_lexer *s);
struct ls_lexer ls_lexer_peek(const struct ls_lexer *s);

bool ls_lexer_is_mark(const struct ls_lexer *s, char mark);
bool ls_lexer_is(const struct ls_lexer *s, const char *keyword);
/* The keyword of the list that the token is, or NULL, with which the list ends. */
const char *ls_lexer_one_of(const struct ls_lexer *s, const char *const *keywords);
/* Moves on if the token is this keyword. */
bool ls_lexer_skip(struct ls_lexer *s, const char *keyword);

#endif
