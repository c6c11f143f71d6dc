/* See sql_tokens.h. */
#include "plugin/ctl/schema/sql_tokens.h"

#include "plugin/sql/token.h"

#include <string.h>
#include <strings.h>

void ls_tokens_advance(struct ls_tokens *s)
{
    s->at += s->size;
    s->size = ls_sql_next(&s->at, s->end,
                          s->plain_backslash ? LS_SQL_BACKSLASH_PLAIN : LS_SQL_BACKSLASH_ESCAPES,
                          LS_SQL_EXECUTABLE_IS_TOKEN)
                  .size;
}

struct ls_tokens ls_tokens_of(const char *text, size_t size)
{
    struct ls_tokens s = {text, text + size, 0, false};

    ls_tokens_advance(&s);
    return s;
}

bool ls_tokens_is_at(struct ls_tokens s, const char *pattern)
{
    for (struct ls_tokens p = ls_tokens_of(pattern, strlen(pattern)); p.size > 0;
         ls_tokens_advance(&p), ls_tokens_advance(&s)) {
        if (*p.at != '?' && (s.size != p.size || strncasecmp(s.at, p.at, p.size) != 0)) {
            return false;
        }
    }
    return true;
}

const char *ls_tokens_seek(struct ls_tokens *s, const char *pattern, const char *other)
{
    while (s->size > 0 && !ls_tokens_is_at(*s, pattern) &&
           (other == NULL || !ls_tokens_is_at(*s, other))) {
        ls_tokens_advance(s);
    }
    return s->at;
}
