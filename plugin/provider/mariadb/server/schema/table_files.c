/* See table_files.h. */
#include "plugin/provider/mariadb/server/schema/table_files.h"

#include "plugin/provider/mariadb/formats/frm.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"

#include "wsrep/base/text.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ---- tables that the server does not find ---- */

/* Tries each way to read a name out of the message, since names and some languages have dots and
 * apostrophes of their own. */

#define VIEW_MAGIC "TYPE=VIEW\n"
constexpr size_t VIEW_FILE_MAX = (size_t)64 << 20;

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

/* ---- MyISAM's header ---- */

/* The header begins the index file. Its numbers are big endian, and the same in every release. */

#define MAGIC "\xfe\xfe\x07\x01"
#define DATA_LENGTH_AT 68
constexpr size_t HEAD_SIZE = DATA_LENGTH_AT + 8;

/* Reads the size of the file, and as much as it has of HEAD_SIZE bytes. */
static bool read_head(const char *path, const char *ending, uint8_t *head, uint64_t *size)
{
    char whole[PATH_MAX];
    struct ls_error err = {};
    size_t got;
    int fd;

    if (snprintf(whole, sizeof(whole), "%s/%s.%s", ls_symbols.data_dir, path, ending) >=
            (int)sizeof(whole) ||
        ls_file_open(whole, LS_FILE_READ, &fd, &err) != LS_OK) {
        return false;
    }
    const bool ok = ls_file_size(fd, size, whole, &err) == LS_OK &&
                    ls_file_read_at(fd, head, HEAD_SIZE, 0, &got, whole, &err) == LS_OK;
    ls_file_close(fd);
    return ok;
}

bool ls_myisam_has_tail(struct ls_piece schema, struct ls_piece table)
{
    char schema_name[LS_IDENTIFIER_SIZE], table_name[LS_IDENTIFIER_SIZE], path[LS_FRM_PATH_SIZE];
    uint8_t head[HEAD_SIZE];
    uint64_t size, length = 0;

    snprintf(schema_name, sizeof(schema_name), "%.*s", (int)schema.len, (const char *)schema.data);
    snprintf(table_name, sizeof(table_name), "%.*s", (int)table.len, (const char *)table.data);
    if (ls_symbols.data_dir == NULL || !ls_frm_path(schema_name, table_name, path) ||
        !read_head(path, "MYI", head, &size) || size < HEAD_SIZE ||
        memcmp(head, MAGIC, strlen(MAGIC)) != 0) {
        return false;
    }
    for (size_t i = DATA_LENGTH_AT; i < HEAD_SIZE; i++) {
        length = length << 8 | head[i];
    }
    return read_head(path, "MYD", head, &size) && size > length;
}

/* ---- stray files ---- */

/* Tells by their names which files belong to no table. */

constexpr size_t FOLDER_SIZE = 1024;
constexpr size_t FRM_MAX = (size_t)64 << 20;

struct search {
    char folder[PATH_MAX];
    char found[NAME_MAX + 1];
};

/* Whether the server or InnoDB may have made a file of this name. An ARCHIVE table needs no .frm
 * file, and "arc" is a folder of old servers. */
static bool has_server_name(const char *name)
{
    static const char *const extensions[] = {".frm", ".opt", ".BAK", ".TRG", ".TRN", ".par",
                                             ".ibd", ".isl", ".cfg", ".cfp", ".ARZ", ".ARM"};
    const char *extension = strrchr(name, '.');

    for (size_t i = 0; extension != NULL && i < sizeof(extensions) / sizeof(extensions[0]); i++) {
        if (strcasecmp(extension, extensions[i]) == 0) {
            return true;
        }
    }
    return name[0] == '#' || strcmp(name, "arc") == 0;
}

/* Whether the name begins with that of a table outside InnoDB, whose engine may own any file. */
static bool may_be_of_other_engine(const char *folder, const char *name)
{
    char path[PATH_MAX];
    char *bytes = NULL;
    size_t size = 0;

    if (snprintf(path, sizeof(path), "%s/%.*s.frm", folder, (int)strcspn(name, ".#"), name) >=
        PATH_MAX) {
        return true;
    }
    const enum ls_rc rc = ls_file_read_small(path, FRM_MAX, &bytes, &size, NULL);
    if (rc != LS_OK) {
        return rc != LS_E_NOTFOUND;
    }
    const bool is_other = ls_frm_is_of_other_engine(bytes, size);
    free(bytes);
    return is_other;
}

static bool note_stray(void *ctx, const struct ls_tree_entry *e)
{
    struct search *s = ctx;

    if (s->found[0] == '\0' && !has_server_name(e->name) &&
        !may_be_of_other_engine(s->folder, e->name)) {
        ls_text_copy(s->found, sizeof(s->found), e->name);
    }
    return false;
}

bool ls_stray_file_find(const char *db, char name[NAME_MAX + 1])
{
    struct search s = {};
    char folder[FOLDER_SIZE];

    if (ls_symbols.data_dir != NULL && ls_file_name_encode(db, folder, sizeof(folder)) &&
        snprintf(s.folder, sizeof(s.folder), "%s/%s", ls_symbols.data_dir, folder) < PATH_MAX) {
        ls_tree_walk(s.folder, 0, note_stray, &s);
    }
    memcpy(name, s.found, sizeof(s.found));
    return name[0] != '\0';
}
