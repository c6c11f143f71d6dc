/* See null_defaults.h. */
#include "plugin/sql/null_defaults.h"

#include "plugin/sql/token.h"

#include <string.h>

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
