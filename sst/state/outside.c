/* See outside.h. */
#include "sst/state/outside.h"

#include "sst/state/recovery_marks.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/hash.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"
#include "wsrep/os/link.h"

#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MORE_CHARS 32 /* for " and N more" */

static bool is_table_file(const char *extension)
{
    static const char *const known[] = {".MYD", ".MYI", ".MAD", ".MAI", ".ARZ", ".CSV", ".ibd"};
    bool found = false;

    for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++) {
        found = found || strcmp(extension, known[i]) == 0;
    }
    return found;
}

/* An unreadable file gives an empty path, which names no file. */
static void read_isl(const char *link, char target[PATH_MAX])
{
    char *text = NULL;
    size_t size;

    if (ls_file_read_small(link, PATH_MAX - 1, &text, &size, NULL) == LS_OK) {
        ls_text_copy(target, PATH_MAX, ls_text_trim(text));
    }
    free(text);
}

/* Whether the file is there whose name is the link's, up to that length, and the extension. */
static bool has_sibling(const char *link, size_t length, const char *extension)
{
    char path[PATH_MAX + sizeof(".frm")];

    snprintf(path, sizeof(path), "%.*s%s", (int)length, link, extension);
    return ls_file_exists(path);
}

/* A missing target alone proves nothing: an SST may have brought only the link. */
static bool is_stale(const char *link, const char *target)
{
    const char *partition = strcasestr(strrchr(link, '/'), "#P#");
    const size_t stem = strlen(link) - strlen(".isl");

    return !ls_file_exists(target) &&
           (has_sibling(link, stem, ".ibd") ||
            !has_sibling(link, partition != NULL ? (size_t)(partition - link) : stem, ".frm"));
}

static bool is_in_folder(const char *target, const char *schema)
{
    char path[PATH_MAX];

    ls_text_copy(path, sizeof(path), target);
    const char *folder = strrchr(dirname(path), '/');
    return folder != NULL && strcmp(folder + 1, schema) == 0;
}

static void add_link(const char *dir, const char *schema, const char *name,
                     struct ls_outside_files *files)
{
    char link[PATH_MAX], target[PATH_MAX] = "", table[2 * NAME_MAX + 2];
    const char *extension = strrchr(name, '.');

    if (extension == NULL || snprintf(link, PATH_MAX, "%s/%s/%s", dir, schema, name) >= PATH_MAX) {
        return;
    }
    const bool is_innodb = strcmp(extension, ".isl") == 0;
    if (is_innodb) {
        read_isl(link, target);
    } else if (!is_table_file(extension) || !ls_link_read(link, target, sizeof(target))) {
        return;
    }
    snprintf(table, sizeof(table), "%s.%.*s", schema, (int)(extension - name), name);
    files->at = ls_resize_array(files->at, files->count + 1, sizeof(*files->at));
    files->at[files->count++] = (struct ls_outside_file){
        .table = ls_strdup(table),
        .link = ls_strdup(link),
        .target = ls_strdup(target),
        .engine = is_innodb                           ? LS_OUTSIDE_INNODB
                  : strncmp(extension, ".MA", 3) == 0 ? LS_OUTSIDE_ARIA
                                                      : LS_OUTSIDE_OTHER,
        .stale = is_innodb && is_stale(link, target),
        .misplaced = is_innodb && !is_in_folder(target, schema),
    };
}

void ls_outside_find(const char *dir, struct ls_outside_files *files)
{
    struct ls_file_list schemas = {};

    (void)ls_file_list_dir(dir, "", "", &schemas, NULL);
    for (size_t i = 0; i < schemas.count; i++) {
        struct ls_file_list names = {};
        char path[PATH_MAX];
        /* The server writes a dot in a schema's name as @002e. */
        if (strchr(schemas.names[i], '.') == NULL &&
            snprintf(path, sizeof(path), "%s/%s", dir, schemas.names[i]) < PATH_MAX) {
            (void)ls_file_list_dir(path, "", "", &names, NULL);
        }
        for (size_t k = 0; k < names.count; k++) {
            add_link(dir, schemas.names[i], names.names[k], files);
        }
        ls_file_list_free(&names);
    }
    ls_file_list_free(&schemas);
}

void ls_outside_free(struct ls_outside_files *files)
{
    for (size_t i = 0; i < files->count; i++) {
        free(files->at[i].table);
        free(files->at[i].link);
        free(files->at[i].target);
    }
    free(files->at);
    *files = (struct ls_outside_files){};
}

static bool is_of_kind(const struct ls_outside_file *f, enum ls_outside_kind kind)
{
    if (f->stale) {
        /* A rebuild leaves such a link under a temporary name, which mariabackup skips. */
        return kind == LS_OUTSIDE_DROPPED && f->misplaced && strstr(f->table, ".#sql") == NULL;
    }
    return kind == LS_OUTSIDE_ANY || (kind == LS_OUTSIDE_MISPLACED && f->misplaced) ||
           (kind == LS_OUTSIDE_OF_ARIA && f->engine == LS_OUTSIDE_ARIA);
}

bool ls_outside_name_tables(const struct ls_outside_files *files, enum ls_outside_kind kind,
                            char *out, size_t size)
{
    const char *last = "";
    size_t used = 0, more = 0;

    out[0] = '\0';
    for (size_t i = 0; i < files->count; i++) {
        const char *table = files->at[i].table;
        if (!is_of_kind(&files->at[i], kind) || strcmp(table, last) == 0) {
            continue;
        }
        last = table;
        if (used + strlen(table) + MORE_CHARS < size) {
            used += (size_t)snprintf(out + used, size - used, "%s%s", used > 0 ? ", " : "", table);
        } else {
            more++;
        }
    }
    if (more > 0) {
        snprintf(out + used, size - used, " and %zu more", more);
    }
    return out[0] != '\0';
}

/* A hash of the directory's identity, which a copy does not have, and of the targets. */
static int64_t proof_of(const char *data_dir, const struct ls_outside_files *files)
{
    uint64_t hash = 0;
    int fd;

    if (ls_file_open_dir(data_dir, &fd, NULL) == LS_OK) {
        hash = ls_file_fingerprint(fd);
        ls_file_close(fd);
    }
    if (hash == 0) {
        return 0;
    }
    for (size_t i = 0; files != NULL && i < files->count; i++) {
        hash = ls_hash64_seeded(files->at[i].target, strlen(files->at[i].target), hash);
    }
    return (int64_t)(hash >> 2U);
}

static bool is_marked(const char *data_dir, const struct ls_outside_files *files)
{
    struct ls_gtid mark;

    return ls_recovery_mark_read(data_dir, LS_MARK_OWN_LINKS, &mark, NULL) == LS_OK &&
           mark.seqno != 0 && mark.seqno == proof_of(data_dir, files);
}

enum ls_rc ls_outside_mark_own(const char *data_dir, const struct ls_outside_files *files,
                               struct ls_error *err)
{
    const struct ls_gtid mark = {.seqno = proof_of(data_dir, files)};

    return is_marked(data_dir, files)
               ? LS_OK
               : ls_recovery_mark_set(data_dir, LS_MARK_OWN_LINKS, &mark, err);
}

bool ls_outside_are_own(const char *data_dir, const struct ls_outside_files *files)
{
    return is_marked(data_dir, NULL) || is_marked(data_dir, files);
}
