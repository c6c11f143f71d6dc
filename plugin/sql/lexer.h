/* The cursor over the tokens of SQL text, which may be any bytes. It passes blanks and comments.
 * The content of an executable comment counts, whatever version it names. Copy a cursor to look
 * ahead. */
#ifndef LS_SQL_LEXER_H
#define LS_SQL_LEXER_H

#include "plugin/server/constants.h"
#include "plugin/sql/token.h"

#include <stdint.h>

/* The server's bits of sql_mode. */

struct ls_sql_text {
    const char *at;
    size_t len;
    uint64_t sql_mode;
};

struct ls_lexer {
    const char *at; /* the current token */
    size_t size;    /* 0 at the end */
    const char *end;
    uint64_t sql_mode;
    size_t depth; /* a parenthesis belongs to what it encloses */
    enum ls_sql_kind kind;
    bool qualified; /* the token follows a dot or an @, so it is no keyword */
    bool spaced;    /* a blank or a comment precedes it */
    bool unclosed;  /* the text ends inside this quote; at the end, inside a comment */
    bool in_executable;
    bool passed_comment, passed_executable; /* anywhere before the token */
    /* The bytes 0xa0 and 0xff count as blanks. They are in latin1 or cp852, but other character
     * sets have them in names. */
    bool expects_keywords;
};

/* These return a cursor at the first token. A string is read in the default sql_mode. */
struct ls_lexer ls_lexer_begin(const struct ls_sql_text *text);
struct ls_lexer ls_lexer_of(const char *string);
/* Returns a copy whose text ends at `end`, which is a boundary of the current or a later token. */
struct ls_lexer ls_lexer_until(const struct ls_lexer *s, const char *end);

/* Moves to the next token. Returns false at the end. */
bool ls_lexer_next(struct ls_lexer *s);
struct ls_lexer ls_lexer_peek(const struct ls_lexer *s);

/* A pattern has phrases of keywords and marks, as in "DROP KEY|ENGINE = ?". The first phrase that
 * matches counts, in any case. A ? stands for any token. */
bool ls_lexer_is(const struct ls_lexer *s, const char *pattern);
/* Moves past the pattern if it stands here. */
bool ls_lexer_skip(struct ls_lexer *s, const char *pattern);
/* Moves to the pattern, or to the end and returns false. */
bool ls_lexer_seek(struct ls_lexer *s, const char *pattern);
/* The same, but passes all that is in parentheses. */
bool ls_lexer_seek_outer(struct ls_lexer *s, const char *pattern);

bool ls_lexer_is_mark(const struct ls_lexer *s, char mark);

/* Whether a parameter begins here: a question mark, or :1 or :name under sql_mode=ORACLE. */
bool ls_lexer_is_parameter(const struct ls_lexer *s);
/* Whether the token is a word or is quoted. */
bool ls_lexer_is_name(const struct ls_lexer *s);
/* Returns the token as a word without its quotes, to match a name against a pattern. */
struct ls_lexer ls_lexer_bare(const struct ls_lexer *s);
/* Copies the token as ls_sql_unquote() does. */
size_t ls_lexer_unquote(const struct ls_lexer *s, char *out, size_t capacity);

struct ls_sql_name {
    struct ls_lexer db, name; /* the size of a missing part is 0 */
};

/* Moves past "name", ".name" or "db.name". */
struct ls_sql_name ls_lexer_take_name(struct ls_lexer *s);

#endif
