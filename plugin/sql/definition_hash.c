/* Hashes token by token, with three exceptions:
 *
 * - The counter of AUTO_INCREMENT is each node's own.
 * - 10.11 shows INVISIBLE before a column's default, and 11.8 after it.
 * - 11.8 shows a binary default in hexadecimal, and 10.11 as a string with a '?' for what is not
 *   UTF-8. Only its other ASCII bytes count. */
#include "plugin/sql/definition_hash.h"

#include "plugin/sql/token.h"
#include "wsrep/base/hash.h"

#include <stdlib.h>
#include <string.h>

struct scan {
    const char *at, *end;
    struct ls_sql_token token; /* the one at `at`; never a blank */
    uint64_t hash;
};

static void next(struct scan *s)
{
    do {
        s->at += s->token.size;
        s->token = ls_sql_token_at(s->at, s->end, LS_SQL_BACKSLASH_ESCAPES);
    } while (s->token.kind == LS_SQL_BLANK);
}

static bool is(const struct scan *s, const char *word)
{
    return s->token.size == strlen(word) && memcmp(s->at, word, s->token.size) == 0;
}

static bool begins(const struct scan *s, const char *text)
{
    return (size_t)(s->end - s->at) >= strlen(text) && memcmp(s->at, text, strlen(text)) == 0;
}

static char unescaped(char c)
{
    switch (c) {
    case '0':
        return '\0';
    case 'n':
        return '\n';
    case 'r':
        return '\r';
    default:
        return c;
    }
}

static void add_bytes(struct scan *s)
{
    const bool hex = begins(s, "x'");

    if (hex) {
        next(s);
    }
    for (size_t i = 1; i + 1 < s->token.size; i++) {
        char c = s->at[i];
        if (hex) {
            c = (char)strtoul((const char[]){c, s->at[++i], '\0'}, NULL, 16);
        } else if (c == '\\' || c == '\'') {
            c = unescaped(s->at[++i]);
        }
        if (c != '?' && (c & 0x80) == 0) {
            s->hash = ls_hash64_seeded(&c, 1, s->hash);
        }
    }
}

uint64_t ls_sql_definition_hash(const char *text, size_t len, bool *sequence)
{
    struct scan s = {.at = text, .end = text + len};
    bool binary = false, after_default = false; /* of the present column */
    uint64_t column = 0, invisible = 0;
    int64_t depth = 0;

    *sequence = false;
    for (next(&s); s.token.kind != LS_SQL_END; next(&s)) {
        if (depth == 0 && begins(&s, "AUTO_INCREMENT=")) {
            next(&s);
            next(&s);
        } else if (depth == 1 && is(&s, "INVISIBLE")) {
            invisible = ls_hash64_seeded(&column, sizeof(column), invisible);
        } else if (binary && after_default && (begins(&s, "x'") || begins(&s, "'"))) {
            add_bytes(&s);
        } else {
            s.hash = ls_hash64_seeded(s.at, s.token.size, s.hash);
        }
        bool next_column = depth == 1 && is(&s, ",");
        column += next_column;
        binary = !next_column && (binary || is(&s, "binary") || is(&s, "varbinary"));
        after_default = depth == 1 && is(&s, "DEFAULT");
        *sequence = *sequence || (depth == 0 && begins(&s, "SEQUENCE=1"));
        depth += is(&s, "(") - is(&s, ")");
    }
    return s.hash + invisible;
}

/* ---- defaults that comparisons leave out ---- */

#define CLAUSE " DEFAULT NULL"

size_t ls_null_defaults_remove(char *text, size_t len)
{
    size_t kept = 0;

    for (const char *at = text, *end = text + len; at < end;) {
        if (strncmp(at, CLAUSE, strlen(CLAUSE)) == 0 &&
            strchr(" ,\n", at[strlen(CLAUSE)]) != NULL) {
            at += strlen(CLAUSE);
            continue;
        }
        const size_t size = ls_sql_token_at(at, end, LS_SQL_BACKSLASH_ESCAPES).size;
        memmove(text + kept, at, size);
        kept += size;
        at += size;
    }
    text[kept] = '\0';
    return kept;
}
