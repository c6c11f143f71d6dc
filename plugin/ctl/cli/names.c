/* See names.h. */
#include "plugin/ctl/cli/names.h"

#include "plugin/ctl/cli/text.h"

#include "plugin/sql/lexer.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

char *ls_ctl_take_name(const char **cursor)
{
    const char *at = *cursor;

    if (*at != '`') {
        int size = (int)strcspn(at, ".");

        *cursor += size;
        return size > 0 ? ls_ctl_format("%.*s", size, at) : NULL;
    }
    const struct ls_lexer t = ls_lexer_of(at);
    if (t.unclosed || t.size == strlen("``")) {
        return NULL;
    }
    char *name = ls_alloc(t.size);
    (void)ls_lexer_unquote(&t, name, t.size);
    *cursor += t.size;
    return name;
}

bool ls_ctl_split_name(const char *text, char **db, char **table)
{
    *db = ls_ctl_take_name(&text);
    bool qualified = *db != NULL && *text == '.';
    text += qualified;
    *table = qualified ? ls_ctl_take_name(&text) : NULL;
    if (*db != NULL && qualified == (*table != NULL) && *text == '\0') {
        return true;
    }
    free(*db);
    free(*table);
    *db = *table = NULL;
    return false;
}

bool ls_ctl_split_table_name(const char *text, char **db, char **table)
{
    if (ls_ctl_split_name(text, db, table) && *table == NULL) {
        free(*db);
        *db = NULL;
    }
    return *table != NULL;
}
