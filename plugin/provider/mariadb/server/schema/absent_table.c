/* Tries each way to read a name out of the message, since names and some languages have dots and
 * apostrophes of their own. */
#include "plugin/provider/mariadb/server/schema/absent_table.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"

#include "wsrep/os/file.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

static bool has_file(const char *from, const char *dot, const char *to)
{
    char schema[LS_IDENTIFIER_SIZE], table[LS_IDENTIFIER_SIZE];
    char path[LS_FRM_PATH_SIZE], whole[PATH_MAX];
    bool is_dir;

    snprintf(schema, sizeof(schema), "%.*s", (int)(dot - from), from);
    snprintf(table, sizeof(table), "%.*s", (int)(to - dot - 1), dot + 1);
    if (ls_symbols.data_dir == NULL || !ls_frm_path(schema, table, path)) {
        return false;
    }
    snprintf(whole, sizeof(whole), "%s/%s.frm", ls_symbols.data_dir, path);
    const enum ls_rc rc = ls_file_is_dir(whole, &is_dir, NULL);
    return rc == LS_OK || (rc != LS_E_NOTFOUND && errno != ENAMETOOLONG);
}

/* Returns the next such character within the length of a name, or NULL. */
static const char *find_near(const char *origin, const char *from, const char *end, char wanted)
{
    const char *limit = end - origin > LS_IDENTIFIER_SIZE ? origin + LS_IDENTIFIER_SIZE : end;

    return from < limit ? memchr(from, wanted, (size_t)(limit - from)) : NULL;
}

static bool begins_present_name(const char *name, const char *end)
{
    for (const char *dot = name; (dot = find_near(name, dot + 1, end, '.')) != NULL;) {
        for (const char *to = dot + 1; (to = find_near(dot + 1, to + 1, end, '\'')) != NULL;) {
            if (has_file(name, dot, to)) {
                return true;
            }
        }
    }
    return false;
}

bool ls_absent_table_has_file(const char *message, size_t size)
{
    for (size_t i = 0; i + 1 < size; i++) {
        if (message[i] == '\'' && begins_present_name(message + i + 1, message + size)) {
            return true;
        }
    }
    return false;
}
