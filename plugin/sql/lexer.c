/* Adds to token.h the rules that depend on sql_mode or on the preceding token. */
#include "plugin/sql/lexer.h"

#include "wsrep/base/text.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

/* ---- moving ---- */

static enum ls_sql_backslash backslash_of(const struct ls_lexer *s)
{
    const bool is_name =
        (s->sql_mode & LS_MODE_ANSI_QUOTES) != 0 && s->at < s->end && *s->at == '"';

    return is_name || (s->sql_mode & LS_MODE_NO_BACKSLASH_ESCAPES) != 0 ? LS_SQL_BACKSLASH_PLAIN
                                                                        : LS_SQL_BACKSLASH_ESCAPES;
}

/* Returns 0 beyond the end. */
static unsigned char byte_at(const struct ls_lexer *s, size_t offset)
{
    return offset < (size_t)(s->end - s->at) ? (unsigned char)s->at[offset] : 0;
}

static bool is_high_blank(const struct ls_lexer *s, size_t offset)
{
    return s->expects_keywords && (byte_at(s, offset) == 0xa0 || byte_at(s, offset) == 0xff);
}

/* Moves past blanks and comments, and returns the token there. */
static struct ls_sql_token pass_blanks(struct ls_lexer *s)
{
    for (s->unclosed = false;;) {
        while (is_high_blank(s, 0)) {
            s->at++;
        }
        struct ls_sql_token t = ls_sql_token_at(s->at, s->end, backslash_of(s));

        s->unclosed = s->unclosed || t.unclosed;
        if (s->in_executable && byte_at(s, 0) == '*' && byte_at(s, 1) == '/') {
            s->in_executable = false;
            t.size = 2;
        } else if (t.kind == LS_SQL_EXECUTABLE) {
            s->in_executable = s->passed_executable = s->passed_comment = true;
        } else if (t.kind == LS_SQL_COMMENT) {
            s->passed_comment = true;
        } else if (t.kind != LS_SQL_BLANK) {
            return t;
        }
        s->at += t.size;
    }
}

static size_t pass_digits(const struct ls_lexer *s, size_t offset)
{
    while (isdigit(byte_at(s, offset))) {
        offset++;
    }
    return offset;
}

/* Returns the size of a number with a point or an exponent, or 0. A keyword needs no blank after
 * such a number, as in 1.0FOR. */
static size_t fraction_size(const struct ls_lexer *s)
{
    const size_t whole = pass_digits(s, 0);
    size_t size = byte_at(s, whole) == '.' ? pass_digits(s, whole + 1) : whole;

    if (whole == 0 && size <= 1) {
        return 0;
    }
    const size_t exponent = size + 1 + (byte_at(s, size + 1) == '+' || byte_at(s, size + 1) == '-');
    if (tolower(byte_at(s, size)) == 'e' && isdigit(byte_at(s, exponent))) {
        size = pass_digits(s, exponent);
    }
    return size > whole ? size : 0;
}

static size_t ascii_word_size(const struct ls_lexer *s, const char *also)
{
    size_t size = 0;

    while (byte_at(s, size) != 0 && ls_text_is_word(s->at[size], also)) {
        size++;
    }
    return size;
}

/* Returns the size of a word that ends elsewhere than token.h says, or 0. */
static size_t special_word_size(const struct ls_lexer *s, const struct ls_lexer *before)
{
    if (s->qualified) { /* a host or a variable may have dots */
        const size_t size = ls_lexer_is_mark(before, '@') ? ascii_word_size(s, "_$.") : 0;
        return size > s->size ? size : 0;
    }
    const size_t number = s->spaced || !ls_lexer_is_name(before) ? fraction_size(s) : 0;
    const size_t keyword = s->expects_keywords ? ascii_word_size(s, "_$") : 0;
    return number == 0 && is_high_blank(s, keyword) ? keyword : number;
}

/* A bracket has no other use than to quote, but it may be the second byte of a character. */
static bool opens_bracket(const struct ls_lexer *s, const struct ls_lexer *before)
{
    return byte_at(s, 0) == '[' && (before->size == 0 || isascii((unsigned char)s->at[-1]));
}

bool ls_lexer_next(struct ls_lexer *s)
{
    const struct ls_lexer before = *s;

    s->depth -= ls_lexer_is_mark(s, ')') && s->depth > 0;
    s->at += s->size;
    struct ls_sql_token t = pass_blanks(s);
    if (opens_bracket(s, &before)) {
        t = ls_sql_token_quoted(s->at, s->end, LS_SQL_BACKSLASH_PLAIN);
        s->unclosed = t.unclosed;
    }
    s->size = t.size;
    s->kind = t.kind;
    s->spaced = s->at != before.at + before.size;
    s->qualified = ls_lexer_is_mark(&before, '.') || (ls_lexer_is_mark(&before, '@') && !s->spaced);
    const size_t word = special_word_size(s, &before);
    if (word > 0) {
        s->size = word;
        s->kind = LS_SQL_WORD;
    }
    s->depth += ls_lexer_is_mark(s, '(');
    return s->kind != LS_SQL_END;
}

struct ls_lexer ls_lexer_begin(const struct ls_sql_text *text)
{
    struct ls_lexer s = {.at = text->at, .end = text->at + text->len, .sql_mode = text->sql_mode};

    ls_lexer_next(&s);
    return s;
}

struct ls_lexer ls_lexer_of(const char *string)
{
    return ls_lexer_begin(&(struct ls_sql_text){string, strlen(string), 0});
}

struct ls_lexer ls_lexer_until(const struct ls_lexer *s, const char *end)
{
    struct ls_lexer part = *s;

    part.end = end;
    if (s->at == end) {
        part.kind = LS_SQL_END;
        part.size = 0;
    }
    return part;
}

struct ls_lexer ls_lexer_peek(const struct ls_lexer *s)
{
    struct ls_lexer ahead = *s;

    ls_lexer_next(&ahead);
    return ahead;
}

/* ---- patterns ---- */

static bool matches(const struct ls_lexer *s, const char *word, size_t size)
{
    if (*word == '?') {
        return s->size > 0;
    }
    return s->size == size && !(s->qualified && s->kind == LS_SQL_WORD) &&
           strncasecmp(s->at, word, size) == 0;
}

bool ls_lexer_skip(struct ls_lexer *s, const char *pattern)
{
    struct ls_lexer ahead = *s;

    while (true) {
        const size_t size = strcspn(pattern, " |");

        if (matches(&ahead, pattern, size)) {
            ls_lexer_next(&ahead);
            pattern += size;
            if (*pattern != ' ') {
                *s = ahead;
                return true;
            }
        } else {
            ahead = *s;
            pattern = strchr(pattern, '|');
            if (pattern == NULL) {
                return false;
            }
        }
        pattern++;
    }
}

bool ls_lexer_is(const struct ls_lexer *s, const char *pattern)
{
    struct ls_lexer ahead = *s;

    return ls_lexer_skip(&ahead, pattern);
}

bool ls_lexer_seek(struct ls_lexer *s, const char *pattern)
{
    while (!ls_lexer_is(s, pattern) && ls_lexer_next(s)) {
    }
    return s->size > 0;
}

bool ls_lexer_seek_outer(struct ls_lexer *s, const char *pattern)
{
    while (ls_lexer_seek(s, pattern) && s->depth > 0) {
        ls_lexer_next(s);
    }
    return s->size > 0;
}

bool ls_lexer_is_mark(const struct ls_lexer *s, char mark)
{
    return s->kind == LS_SQL_MARK && *s->at == mark;
}

bool ls_lexer_is_parameter(const struct ls_lexer *s)
{
    if ((s->sql_mode & LS_MODE_ORACLE) != 0 && ls_lexer_is_mark(s, ':')) {
        return !ls_lexer_is(s, ": =|: ? ."); /* an assignment, or a trigger's :NEW.a */
    }
    return ls_lexer_is_mark(s, '?');
}

/* ---- names ---- */

bool ls_lexer_is_name(const struct ls_lexer *s)
{
    return s->kind == LS_SQL_WORD || (s->kind == LS_SQL_QUOTED && !s->unclosed);
}

struct ls_lexer ls_lexer_bare(const struct ls_lexer *s)
{
    const size_t quote = s->kind == LS_SQL_QUOTED && !s->unclosed;

    return (struct ls_lexer){.at = s->at + quote,
                             .size = s->size - 2 * quote,
                             .end = s->at + s->size - quote,
                             .kind = LS_SQL_WORD};
}

size_t ls_lexer_unquote(const struct ls_lexer *s, char *out, size_t capacity)
{
    return ls_sql_unquote(s->at, s->size, backslash_of(s), out, capacity);
}

static struct ls_lexer take_part(struct ls_lexer *s)
{
    const struct ls_lexer part = *s;

    if (!ls_lexer_is_name(s)) {
        return ls_lexer_until(s, s->at);
    }
    ls_lexer_next(s);
    return part;
}

struct ls_sql_name ls_lexer_take_name(struct ls_lexer *s)
{
    struct ls_sql_name n = {.db = ls_lexer_until(s, s->at)};

    n.name = take_part(s);
    while (ls_lexer_skip(s, ".")) {
        n.db = n.name;
        n.name = take_part(s);
    }
    return n;
}
