/* See lock_releases.h. */
#include "plugin/sql/lock_releases.h"

#include <ctype.h>
#include <string.h>

/* Whether each backslash stands before a byte that it leaves as it is. */
static bool has_plain_escapes(const struct ls_lexer *s)
{
    for (size_t i = 0; (s->sql_mode & LS_MODE_NO_BACKSLASH_ESCAPES) == 0 && i + 1 < s->size; i++) {
        if (s->at[i] == '\\' && strchr("\\'\"", s->at[++i]) == NULL) {
            return false;
        }
    }
    return true;
}

static bool is_string(const struct ls_lexer *s)
{
    return s->kind == LS_SQL_QUOTED && !s->unclosed &&
           (*s->at == '\'' || (*s->at == '"' && (s->sql_mode & LS_MODE_ANSI_QUOTES) == 0)) &&
           memchr(s->at, '\0', s->size) == NULL && has_plain_escapes(s);
}

/* Whether the token is a whole number that the server prints as it is written. */
static bool is_plain_number(const struct ls_lexer *s)
{
    size_t digits = 0;

    while (digits < s->size && isdigit((unsigned char)s->at[digits])) {
        digits++;
    }
    return digits > 0 && digits == s->size && digits < 20 && (*s->at != '0' || digits == 1);
}

/* Moves to the parenthesis that ends the call. */
static void read_argument(struct ls_lexer *s, struct ls_lock_release *out)
{
    out->kind = LS_RELEASE_COMPUTED;
    if (ls_lexer_is(s, "? )") && ls_lexer_is_mark(s, '?')) {
        out->kind = LS_RELEASE_PARAMETER;
    } else if (ls_lexer_is(s, "? )") && (is_string(s) || is_plain_number(s)) &&
               ls_lexer_unquote(s, out->name, sizeof(out->name)) < sizeof(out->name)) {
        out->kind = LS_RELEASE_NAMED;
    }
    while (s->size > 0 && !(s->depth == 1 && ls_lexer_is_mark(s, ')'))) {
        ls_lexer_next(s);
    }
}

static bool read_call(struct ls_lexer *s, struct ls_lock_release *out)
{
    *out = (struct ls_lock_release){.kind = LS_RELEASE_ALL};
    if (ls_lexer_skip(s, "RELEASE_LOCK (")) {
        read_argument(s, out);
        return ls_lexer_skip(s, ")");
    }
    return ls_lexer_skip(s, "RELEASE_ALL_LOCKS ( )");
}

static void pass_alias(struct ls_lexer *s)
{
    if (ls_lexer_skip(s, "AS") || (ls_lexer_is_name(s) && !ls_lexer_is(s, "FROM|INTO"))) {
        ls_lexer_next(s);
    }
}

size_t ls_lock_releases_read(const struct ls_sql_text *text,
                             struct ls_lock_release out[LS_LOCK_RELEASES_MAX])
{
    struct ls_lexer s = ls_lexer_begin(text);
    const bool selects = ls_lexer_is(&s, "SELECT"), sets = ls_lexer_is(&s, "SET");
    size_t count = 0;

    if (!ls_lexer_skip(&s, "SELECT|DO|SET")) {
        return 0;
    }
    do {
        if (count == LS_LOCK_RELEASES_MAX || (sets && !ls_lexer_skip(&s, "@ ? =|@ ? : =")) ||
            !read_call(&s, &out[count++])) {
            return 0;
        }
        if (selects) {
            pass_alias(&s);
        }
    } while (ls_lexer_skip(&s, ","));
    while (selects && ls_lexer_skip(&s, "INTO @ ?|FROM DUAL")) {
    }
    const bool has_ended = s.size == 0 ? !s.unclosed : ls_lexer_is_mark(&s, ';');
    return has_ended && !s.passed_executable ? count : 0;
}
