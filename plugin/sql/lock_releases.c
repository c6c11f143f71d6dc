/* See lock_releases.h. */
#include "plugin/sql/lock_releases.h"

#include <ctype.h>
#include <string.h>

/* Whether each backslash stands before a byte that it leaves as it is. */
static bool has_simple_escapes(const struct ls_lexer *s)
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
           memchr(s->at, '\0', s->size) == NULL && has_simple_escapes(s);
}

/* Whether the token is a whole number that the server prints as it is written. */
static bool is_simple_number(const struct ls_lexer *s)
{
    size_t digits = 0;

    while (digits < s->size && isdigit((unsigned char)s->at[digits])) {
        digits++;
    }
    return digits > 0 && digits == s->size && digits < 20 && (*s->at != '0' || digits == 1);
}

/* Moves to the parenthesis that ends the call. */
static void read_argument(struct ls_lexer *s, size_t depth, struct ls_lock_release *out)
{
    out->kind = LS_RELEASE_COMPUTED;
    if (ls_lexer_is(s, "? )") && ls_lexer_is_mark(s, '?')) {
        out->kind = LS_RELEASE_PARAMETER;
    } else if (ls_lexer_is(s, "? )") && (is_string(s) || is_simple_number(s)) &&
               ls_lexer_unquote(s, out->name, sizeof(out->name)) < sizeof(out->name)) {
        out->kind = LS_RELEASE_NAMED;
    }
    while (s->size > 0 && !(s->depth == depth && ls_lexer_is_mark(s, ')'))) {
        ls_lexer_next(s);
    }
}

static bool read_call(struct ls_lexer *s, struct ls_lock_release *out)
{
    const size_t depth = s->depth + 1;

    *out = (struct ls_lock_release){.kind = LS_RELEASE_ALL};
    if (ls_lexer_skip(s, "RELEASE_LOCK (")) {
        read_argument(s, depth, out);
        return ls_lexer_skip(s, ")");
    }
    return ls_lexer_skip(s, "RELEASE_ALL_LOCKS ( )");
}

/* Reads a call, and what only converts its result. These functions always evaluate their first
 * argument, and their other ones may call nothing. */
static bool read_value(struct ls_lexer *s, struct ls_lock_release *out)
{
    while (ls_lexer_skip(s, "(|COALESCE (|IFNULL (|IF (|CAST (|@ ? : =")) {
    }
    if (!read_call(s, out)) {
        return false;
    }
    for (; s->size > 0 && s->depth > 0; ls_lexer_next(s)) {
        if (ls_lexer_is_mark(s, '(') || ls_lexer_is_parameter(s)) {
            return false;
        }
    }
    (void)ls_lexer_skip(s, "= 1|= 0|> 0|IS TRUE|IS NULL|IS NOT NULL");
    return s->depth == 0;
}

/* Passes the clauses of a SELECT that leave it its one row. */
static void pass_clauses(struct ls_lexer *s)
{
    while (ls_lexer_skip(s, "INTO @ ?|FROM DUAL|LIMIT 1")) {
    }
}

static void pass_alias(struct ls_lexer *s)
{
    if (ls_lexer_skip(s, "AS") || (ls_lexer_is_name(s) && !ls_lexer_is(s, "FROM|INTO|LIMIT"))) {
        ls_lexer_next(s);
    }
}

size_t ls_lock_releases_read(const struct ls_sql_text *text,
                             struct ls_lock_release out[LS_LOCK_RELEASES_MAX])
{
    struct ls_lexer s = ls_lexer_begin(text);
    size_t count = 0;

    if (ls_lexer_is(&s, "SET STATEMENT") && ls_lexer_seek_outer(&s, "FOR|;")) {
        (void)ls_lexer_skip(&s, "FOR");
    }
    const bool selects = ls_lexer_is(&s, "SELECT"), sets = ls_lexer_is(&s, "SET");
    if (!ls_lexer_skip(&s, "SELECT SQL_NO_CACHE|SELECT|DO|SET")) {
        return 0;
    }
    do {
        if (count == LS_LOCK_RELEASES_MAX || (sets && !ls_lexer_skip(&s, "@ ? =|@ ? : =")) ||
            !read_value(&s, &out[count++])) {
            return 0;
        }
        if (selects) {
            pass_alias(&s);
        }
    } while (ls_lexer_skip(&s, ","));
    if (selects) {
        pass_clauses(&s);
    }
    const bool has_ended = s.size == 0 ? !s.unclosed : ls_lexer_is_mark(&s, ';');
    return has_ended && !s.passed_executable ? count : 0;
}
