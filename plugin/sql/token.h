/* Splits SQL text into tokens, by MariaDB's lexical rules. It knows no keywords, and the text may
 * be any bytes. Read statements with lexer.h. The hashes that nodes exchange depend on where these
 * tokens end (definition_hash.h), so that must not change. */
#ifndef LS_SQL_TOKEN_H
#define LS_SQL_TOKEN_H

#include <stddef.h>

enum ls_sql_kind {
    LS_SQL_END,        /* no text is left; its size is 0 */
    LS_SQL_BLANK,      /* white space */
    LS_SQL_COMMENT,    /* with its delimiters, but without a line's end */
    LS_SQL_EXECUTABLE, /* the opening and version of a comment whose content the server executes */
    LS_SQL_WORD,       /* ASCII letters and digits, '_', '$', and all bytes beyond ASCII */
    LS_SQL_QUOTED,     /* in `, ' or ", with the quotes; a quote inside is doubled */
    LS_SQL_MARK,       /* any other byte */
};

/* Whether a backslash escapes the next byte between ' or ". It does unless sql_mode has
 * NO_BACKSLASH_ESCAPES, or makes the text a name (ANSI_QUOTES). */
enum ls_sql_backslash { LS_SQL_BACKSLASH_ESCAPES, LS_SQL_BACKSLASH_PLAIN };

struct ls_sql_token {
    enum ls_sql_kind kind;
    size_t size;
    bool unclosed; /* the text ends inside this quote or comment */
};

/* The token that [at, end) begins with. */
struct ls_sql_token ls_sql_token_at(const char *at, const char *end,
                                    enum ls_sql_backslash backslash);

/* The quoted token that begins at `at`, with a quote or with the bracket of sql_mode=MSSQL. */
struct ls_sql_token ls_sql_token_quoted(const char *at, const char *end,
                                        enum ls_sql_backslash backslash);

/* Copies a token without its quotes, if it has any. Of an escape it keeps the second byte, and both
 * of \% and \_. Returns the whole length, as snprintf() does; `out` is cut to its capacity. */
size_t ls_sql_unquote(const char *at, size_t size, enum ls_sql_backslash backslash, char *out,
                      size_t capacity);

#endif
