/* Tries each way to read a name out of the message, since names and some languages have dots and
 * apostrophes of their own. */
#include "plugin/provider/mariadb/server/schema/absent_table.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"

#include "wsrep/os/file.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define VIEW_MAGIC "TYPE=VIEW\n"
#define VIEW_FILE_MAX ((size_t)64 << 20)

struct sought {
    const char *marks; /* any of them stands before and after a name */
    bool (*is_at)(const char *path);
};

static bool may_exist(const char *path)
{
    bool is_dir;
    const enum ls_rc rc = ls_file_is_dir(path, &is_dir, NULL);

    return rc == LS_OK || (rc != LS_E_NOTFOUND && errno != ENAMETOOLONG);
}

/* The server also calls a table an unknown view, and is right then. */
static bool may_be_view(const char *path)
{
    char *bytes = NULL;
    size_t size = 0;

    if (ls_file_read_small(path, VIEW_FILE_MAX, &bytes, &size, NULL) != LS_OK) {
        return may_exist(path);
    }
    const bool is_view =
        size >= strlen(VIEW_MAGIC) && memcmp(bytes, VIEW_MAGIC, strlen(VIEW_MAGIC)) == 0;
    free(bytes);
    return is_view;
}

static bool has_file(const struct sought *s, const char *from, const char *dot, const char *to)
{
    char schema[LS_IDENTIFIER_SIZE], table[LS_IDENTIFIER_SIZE];
    char path[LS_FRM_PATH_SIZE], whole[PATH_MAX];

    snprintf(schema, sizeof(schema), "%.*s", (int)(dot - from), from);
    snprintf(table, sizeof(table), "%.*s", (int)(to - dot - 1), dot + 1);
    if (ls_symbols.data_dir == NULL || !ls_frm_path(schema, table, path)) {
        return false;
    }
    snprintf(whole, sizeof(whole), "%s/%s.frm", ls_symbols.data_dir, path);
    return s->is_at(whole);
}

static bool is_one_of(char c, const char *set)
{
    return c != '\0' && strchr(set, c) != NULL;
}

/* Returns the next such character within the length of a name, or NULL. */
static const char *find_near(const char *origin, const char *from, const char *end,
                             const char *wanted)
{
    const char *limit = end - origin > LS_IDENTIFIER_SIZE ? origin + LS_IDENTIFIER_SIZE : end;

    for (; from < limit; from++) {
        if (is_one_of(*from, wanted)) {
            return from;
        }
    }
    return NULL;
}

static bool begins_present_name(const struct sought *s, const char *name, const char *end)
{
    for (const char *dot = name; (dot = find_near(name, dot + 1, end, ".")) != NULL;) {
        for (const char *to = dot + 1; (to = find_near(dot + 1, to + 1, end, s->marks)) != NULL;) {
            if (has_file(s, name, dot, to)) {
                return true;
            }
        }
    }
    return false;
}

static bool has_present_name(const struct sought *s, const char *message, size_t size)
{
    for (size_t i = 0; i + 1 < size; i++) {
        if (is_one_of(message[i], s->marks) &&
            begins_present_name(s, message + i + 1, message + size)) {
            return true;
        }
    }
    return false;
}

bool ls_absent_table_has_file(const char *message, size_t size)
{
    return has_present_name(&(struct sought){"'", may_exist}, message, size);
}

bool ls_absent_view_has_file(const char *message, size_t size)
{
    return has_present_name(&(struct sought){"',", may_be_view}, message, size);
}
