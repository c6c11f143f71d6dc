/* Finds "utf8" where the grammar of ALTER TABLE has a character set or a collation; see utf8.h. */
#include "plugin/ctl/cmd/alter/utf8.h"

#include "plugin/sql/token.h"

#include <string.h>
#include <strings.h>

#define UTF8 "utf8"

struct word {
    const char *at;
    size_t size;
};

static bool is(struct word w, const char *text)
{
    return w.size == strlen(text) && strncasecmp(w.at, text, w.size) == 0;
}

/* `before` has the two preceding tokens, the nearest first. CHARSET is not reserved, so it may also
 * be the old name in CHANGE [COLUMN] [IF EXISTS] charset utf8. */
static bool expects_charset(const struct word before[2])
{
    if (is(before[0], "CHARSET")) {
        return !is(before[1], "CHANGE") && !is(before[1], "COLUMN") && !is(before[1], "EXISTS");
    }
    return is(before[0], "USING") ||
           (is(before[0], "SET") && (is(before[1], "CHARACTER") || is(before[1], "CHAR")));
}

/* The "utf8" to replace in the token, or NULL. Any word after a dot is a name. */
static const char *find_utf8(struct word w, bool quoted, const struct word before[2])
{
    struct word name = quoted ? (struct word){w.at + 1, w.size - 2} : w;

    if (is(w, "_" UTF8)) {
        return is(before[0], ".") ? NULL : w.at + 1;
    }
    bool charset = is(name, UTF8) && expects_charset(before);
    bool collation =
        is(before[0], "COLLATE") && strncasecmp(name.at, UTF8 "_", strlen(UTF8 "_")) == 0;
    return (charset || collation) && !is(before[1], ".") ? name.at : NULL;
}

void ls_alter_utf8_spell_out(const char *clauses, const char *meaning, struct ls_ctl_buf *out)
{
    const char *end = clauses + strlen(clauses), *copied = clauses;
    struct word before[2] = {{"", 0}, {"", 0}};
    int depth = 0;

    for (const char *at = clauses; at < end;) {
        struct ls_sql_token t = ls_sql_token_at(at, end, LS_SQL_BACKSLASH_ESCAPES);
        struct word w = {at, t.size};
        const char *found = find_utf8(w, t.kind == LS_SQL_QUOTED && !t.unclosed, before);

        if (found != NULL) {
            ls_ctl_buf_add(out, "%.*s%s", (int)(found - copied), copied, meaning);
            copied = found + strlen(UTF8);
        }
        depth += (int)is(w, "(") - (int)is(w, ")");
        /* "=" is optional in a table option. In parentheses it compares: (charset = 'utf8'). */
        if (t.kind != LS_SQL_BLANK && (depth > 0 || !is(w, "="))) {
            before[1] = before[0];
            before[0] = w;
        }
        at += t.size;
    }
    ls_ctl_buf_add(out, "%s", copied);
}
