/* The SQL tokenizer: see token.h. */
#include "plugin/sql/token.h"

#include "wsrep/base/text.h"

#include <string.h>

static bool is_blank(char c)
{
    return c == ' ' || (c >= '\t' && c <= '\r');
}

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

static bool is_word_byte(char c)
{
    return ls_text_is_word(c, "_$") || (unsigned char)c >= 0x80;
}

static bool is_quote(char c)
{
    return c == '`' || c == '\'' || c == '"';
}

static bool is_in_line(char c)
{
    return c != '\n';
}

static bool begins(const char *at, size_t left, const char *prefix)
{
    return left >= strlen(prefix) && memcmp(at, prefix, strlen(prefix)) == 0;
}

/* A token of `size` bytes, and of all that follow and belong to it. */
static struct ls_sql_token extend(enum ls_sql_kind kind, const char *at, size_t left, size_t size,
                                  bool (*belongs)(char c))
{
    while (size < left && belongs(at[size])) {
        size++;
    }
    return (struct ls_sql_token){.kind = kind, .size = size};
}

static char closing_quote(char opening)
{
    return (char)(opening == '[' ? ']' : opening);
}

static bool has_escapes(char opening, enum ls_sql_backslash backslash)
{
    return (opening == '\'' || opening == '"') && backslash == LS_SQL_BACKSLASH_ESCAPES;
}

struct ls_sql_token ls_sql_token_quoted(const char *at, const char *end,
                                        enum ls_sql_backslash backslash)
{
    const size_t left = (size_t)(end - at);
    const bool escapes = has_escapes(*at, backslash);
    const char quote = closing_quote(*at);

    for (size_t i = 1; i < left; i++) {
        if (at[i] == '\\' && escapes) {
            i++;
        } else if (at[i] == quote && (++i == left || at[i] != quote)) {
            return (struct ls_sql_token){.kind = LS_SQL_QUOTED, .size = i};
        }
    }
    return (struct ls_sql_token){.kind = LS_SQL_QUOTED, .size = left, .unclosed = true};
}

static struct ls_sql_token read_block_comment(const char *at, size_t left)
{
    if (begins(at, left, "/*!") || begins(at, left, "/*M!")) {
        return extend(LS_SQL_EXECUTABLE, at, left, at[2] == '!' ? 3 : 4, is_digit);
    }
    const char *close = memmem(at + 2, left - 2, "*/", 2);
    return (struct ls_sql_token){.kind = LS_SQL_COMMENT,
                                 .size = close != NULL ? (size_t)(close + 2 - at) : left,
                                 .unclosed = close == NULL};
}

struct ls_sql_token ls_sql_token_at(const char *at, const char *end,
                                    enum ls_sql_backslash backslash)
{
    if (at == end) {
        return (struct ls_sql_token){.kind = LS_SQL_END};
    }
    size_t left = (size_t)(end - at);

    if (is_blank(*at)) {
        return extend(LS_SQL_BLANK, at, left, 1, is_blank);
    }
    if (is_word_byte(*at)) {
        return extend(LS_SQL_WORD, at, left, 1, is_word_byte);
    }
    if (is_quote(*at)) {
        return ls_sql_token_quoted(at, end, backslash);
    }
    if (begins(at, left, "/*")) {
        return read_block_comment(at, left);
    }
    /* Two dashes need a blank or a control character after them: 1--1 is a subtraction. */
    if (*at == '#' || (begins(at, left, "--") && (left == 2 || (unsigned char)at[2] <= ' '))) {
        return extend(LS_SQL_COMMENT, at, left, 1, is_in_line);
    }
    return (struct ls_sql_token){.kind = LS_SQL_MARK, .size = 1};
}

size_t ls_sql_unquote(const char *at, size_t size, enum ls_sql_backslash backslash, char *out,
                      size_t capacity)
{
    const size_t quoted = size > 0 && (is_quote(*at) || *at == '[');
    const bool escapes = quoted && has_escapes(*at, backslash);
    size_t length = 0;

    for (size_t i = quoted; i + quoted < size; i++, length++) {
        if (escapes && at[i] == '\\' && i + 2 < size) {
            i += at[i + 1] != '%' && at[i + 1] != '_';
        } else {
            i += quoted && at[i] == closing_quote(*at);
        }
        if (length + 1 < capacity) {
            out[length] = at[i];
        }
    }
    out[length < capacity ? length : capacity - 1] = '\0';
    return length;
}
