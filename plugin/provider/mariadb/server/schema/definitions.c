/* Hashes the .frm and .TRG files that a note names. */
#include "plugin/provider/mariadb/server/schema/definitions.h"

#include "plugin/provider/mariadb/formats/frm.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"

#include "wsrep/base/cursor.h"
#include "wsrep/base/hash.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FILE_NAME_SIZE 1024
#define OPEN_FILES_MAX 16 /* of one statement, unless its table has many partitions */
#define FILE_MAX ((size_t)64 << 20)

/* The server stores a default as it prints it. */
static bool mentions_sequence(const char *bytes, size_t size)
{
    static const char *const calls[] = {"nextval(", "lastval(", "setval("};

    for (size_t i = 0; i < sizeof(calls) / sizeof(calls[0]); i++) {
        if (memmem(bytes, size, calls[i], strlen(calls[i])) != NULL) {
            return true;
        }
    }
    return false;
}

static bool path_of(const char *data_dir, const char *schema, const char *table,
                    const char *extension, char path[PATH_MAX])
{
    char folder[FILE_NAME_SIZE], file[FILE_NAME_SIZE];

    return ls_file_name_encode(schema, folder, sizeof(folder)) &&
           ls_file_name_encode(table, file, sizeof(file)) &&
           snprintf(path, PATH_MAX, "%s/%s/%s%s", data_dir, folder, file, extension) < PATH_MAX;
}

struct partition_files {
    const char *prefix;
    uint32_t count;
    uint64_t size;
};

static bool add_partition(void *ctx, const struct ls_tree_entry *e)
{
    struct partition_files *found = ctx;
    const char *extension = strrchr(e->name, '.');

    if (strncmp(e->name, found->prefix, strlen(found->prefix)) == 0 && extension != NULL &&
        strcmp(extension, ".ibd") == 0) {
        found->count++;
        found->size += e->size;
    }
    return false;
}

/* Returns how many partitions or subpartitions a .par file lists, or 0. */
static uint32_t count_partitions(const char *path)
{
    char *bytes = NULL;
    size_t size = 0;

    if (ls_file_read_small(path, FILE_MAX, &bytes, &size, NULL) != LS_OK) {
        return 0;
    }
    struct ls_reader r = ls_reader_init(bytes, size);
    (void)ls_get_u64(&r); /* its length and checksum */
    const uint32_t count = ls_get_u32(&r);
    free(bytes);
    return count;
}

struct ls_innodb_files ls_definitions_innodb_files(const char *data_dir, const char *schema,
                                                   const char *table)
{
    char list[PATH_MAX], path[PATH_MAX];
    const bool is_partitioned =
        path_of(data_dir, schema, table, ".par", list) && ls_tree_file_size(list) >= 0;

    if (!path_of(data_dir, schema, table, is_partitioned ? "#P#" : ".ibd", path)) {
        return (struct ls_innodb_files){is_partitioned, -1};
    }
    if (!is_partitioned) {
        return (struct ls_innodb_files){false, ls_tree_file_size(path)};
    }
    char *slash = strrchr(path, '/');
    struct partition_files found = {.prefix = slash + 1};

    *slash = '\0';
    ls_tree_walk(path, 0, add_partition, &found);
    return (struct ls_innodb_files){
        true, found.count >= count_partitions(list) ? (int64_t)found.size : -1};
}

/* Adds the file to *hash. Returns whether it exists. */
static bool add_file(const char *data_dir, const char *schema, const char *table,
                     const char *extension, uint64_t *hash, struct ls_definitions *out)
{
    char path[PATH_MAX];
    char *bytes = NULL;
    size_t size = 0;
    enum ls_rc rc = LS_E_INVAL;

    if (path_of(data_dir, schema, table, extension, path)) {
        rc = ls_file_read_small(path, FILE_MAX, &bytes, &size, NULL);
    }
    out->known = out->known && (rc == LS_OK || rc == LS_E_NOTFOUND);
    *hash = rc == LS_OK ? ls_hash64_seeded(bytes, size, *hash) : ls_hash64_seeded("", 1, *hash);
    if (rc == LS_OK) {
        out->any_exists = true;
        out->uses_sequences = out->uses_sequences || mentions_sequence(bytes, size);
        out->has_own_rows = out->has_own_rows || ls_frm_is_of_other_engine(bytes, size);
        free(bytes);
    }
    return rc == LS_OK;
}

struct reading {
    const char *data_dir;
    const char *schema, *table; /* the first; NULL before that */
    struct ls_definitions *out;
};

static void add_table(void *ctx, const char *schema, const char *table)
{
    struct reading *r = ctx;
    struct ls_definitions *out = r->out;

    if (!out->known) {
        return;
    }
    if (r->table == NULL) {
        r->schema = schema;
        r->table = table;
        out->first_exists = add_file(r->data_dir, schema, table, ".frm", &out->first, out);
        add_file(r->data_dir, schema, table, ".TRG", &out->first, out);
    } else if (strcmp(schema, r->schema) != 0 || strcmp(table, r->table) != 0) {
        out->lacks_other |= !add_file(r->data_dir, schema, table, ".frm", &out->others, out);
        add_file(r->data_dir, schema, table, ".TRG", &out->others, out);
    }
}

void ls_definitions_read(const char *data_dir, const void *note, size_t size,
                         struct ls_definitions *out)
{
    *out = (struct ls_definitions){.known = true};
    if (!ls_note_each(note, size, add_table, &(struct reading){.data_dir = data_dir, .out = out})) {
        out->known = false;
    }
}

struct probe {
    const char *data_dir;
    enum ls_rc rc;
    struct ls_error *err;
};

static void probe_database(void *ctx, const char *schema, const char *table)
{
    struct probe *p = ctx;
    char folder[FILE_NAME_SIZE], path[PATH_MAX];

    if (p->rc == LS_OK && ls_file_name_encode(schema, folder, sizeof(folder)) &&
        snprintf(path, sizeof(path), "%s/%s", p->data_dir, folder) < PATH_MAX &&
        ls_file_is_read_only(path)) {
        p->rc = ls_error_set(p->err, LS_E_IO, "the server may not write in %.200s", path);
    }
}

enum ls_rc ls_definitions_can_change(const char *data_dir, const void *note, size_t size,
                                     const char *schema, struct ls_error *err)
{
    struct probe p = {data_dir, LS_OK, err};
    int fds[OPEN_FILES_MAX], count = 0;

    while (count < OPEN_FILES_MAX &&
           (p.rc = ls_file_open_dir(data_dir, &fds[count], err)) == LS_OK) {
        count++;
    }
    while (count > 0) {
        ls_file_close(fds[--count]);
    }
    (void)ls_note_each(note, size, probe_database, &p);
    if (schema[0] != '\0') {
        probe_database(&p, schema, NULL);
    }
    return p.rc;
}

uint64_t ls_definitions_fingerprint(const struct ls_definitions *d)
{
    return d->known ? ls_hash64_seeded(&d->first, sizeof(d->first), d->others) | 1 : 0;
}
