/* Splits a dump or an install script into statements as the client `mariadb` does, piece by piece
 * and in fixed memory. The text may be any bytes. */
#ifndef LS_SQL_CLIENT_SCRIPT_H
#define LS_SQL_CLIENT_SCRIPT_H

#include <stddef.h>
#include <stdint.h>

constexpr size_t LS_SCRIPT_KEPT_MAX = (size_t)4 << 20;
constexpr size_t LS_SCRIPT_LOOKAHEAD = 32;

enum ls_script_place { LS_SCRIPT_CODE, LS_SCRIPT_QUOTE, LS_SCRIPT_LINE, LS_SCRIPT_BLOCK };

/* Begins as zeros. It is too big for a stack. */
struct ls_client_script {
    bool plain_backslash; /* the caller sets it under NO_BACKSLASH_ESCAPES */

    /* The present statement, without its delimiter and its plain comments. */
    bool is_complete;
    uint64_t first_line, size;
    size_t len; /* of its start, which is in `text` with a NUL behind it */

    enum ls_script_place place;
    uint64_t newlines;
    char quote;
    bool ends_with_line, sets_delimiter; /* it is a command of the client */
    char delimiter[LS_SCRIPT_LOOKAHEAD];
    char text[LS_SCRIPT_KEPT_MAX + 1];
};

/* Reads until a statement is complete, and returns how many bytes it has taken. Unless `is_last`,
 * it leaves the last LS_SCRIPT_LOOKAHEAD bytes for the next call. After the last byte, `size` is
 * that of a statement which lacks its delimiter. */
size_t ls_client_script_feed(struct ls_client_script *s, const char *at, size_t len, bool is_last);

#endif
