/* See lexer.h. */
#include "plugin/sql/lexer.h"

#include <string.h>
#include <strings.h>

#define MODE_ANSI_QUOTES (1ULL << 2)
#define MODE_NO_BACKSLASH_ESCAPES (1ULL << 20)

bool ls_lexer_is_mark(const struct ls_lexer *s, char mark)
{
    return s->kind == LS_SQL_MARK && *s->at == mark;
}

bool ls_lexer_is(const struct ls_lexer *s, const char *keyword)
{
    return !s->qualified && s->kind == LS_SQL_WORD && s->size == strlen(keyword) &&
           strncasecmp(s->at, keyword, s->size) == 0;
}

const char *ls_lexer_one_of(const struct ls_lexer *s, const char *const *keywords)
{
    while (*keywords != NULL && !ls_lexer_is(s, *keywords)) {
        keywords++;
    }
    return *keywords;
}

bool ls_lexer_next(struct ls_lexer *s)
{
    const char *end = s->text->at + s->text->len;
    const bool plain = (s->text->sql_mode & MODE_NO_BACKSLASH_ESCAPES) != 0;

    s->qualified = ls_lexer_is_mark(s, '.');
    s->depth -= ls_lexer_is_mark(s, ')') && s->depth > 0;
    s->at += s->size;
    struct ls_sql_token t =
        ls_sql_next(&s->at, end, plain ? LS_SQL_BACKSLASH_PLAIN : LS_SQL_BACKSLASH_ESCAPES,
                    LS_SQL_EXECUTABLE_IS_CODE);
    if (t.kind == LS_SQL_QUOTED && *s->at == '"' && (s->text->sql_mode & MODE_ANSI_QUOTES) != 0) {
        t = ls_sql_token_at(s->at, end, LS_SQL_BACKSLASH_PLAIN);
    }
    s->size = t.size;
    s->kind = t.kind;
    s->depth += ls_lexer_is_mark(s, '(');
    return s->kind != LS_SQL_END;
}

struct ls_lexer ls_lexer_begin(const struct ls_sql_text *text)
{
    struct ls_lexer s = {.text = text, .at = text->at};

    ls_lexer_next(&s);
    return s;
}

struct ls_lexer ls_lexer_peek(const struct ls_lexer *s)
{
    struct ls_lexer ahead = *s;

    ls_lexer_next(&ahead);
    return ahead;
}

bool ls_lexer_skip(struct ls_lexer *s, const char *keyword)
{
    bool found = ls_lexer_is(s, keyword);

    if (found) {
        ls_lexer_next(s);
    }
    return found;
}
