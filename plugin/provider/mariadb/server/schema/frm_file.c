/* See frm_file.h. */
#include "plugin/provider/mariadb/server/schema/frm_file.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "plugin/server/constants.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define FILE_MAX ((size_t)1 << 20)

bool ls_frm_path(const char *schema, const char *table, char out[LS_FRM_PATH_SIZE])
{
    char folder[LS_FRM_PATH_SIZE / 2], file[LS_FRM_PATH_SIZE / 2];

    return ls_file_name_encode(schema, folder, sizeof(folder)) &&
           ls_file_name_encode(table, file, sizeof(file)) &&
           snprintf(out, LS_FRM_PATH_SIZE, "%s/%s", folder, file) < LS_FRM_PATH_SIZE;
}

static bool decode_name(const char *file, size_t len, char out[LS_IDENTIFIER_SIZE])
{
    const void *from = ls_symbols.charset(LS_COLLATION_FILENAME, 0);
    const void *to = ls_symbols.charset(LS_COLLATION_UTF8MB3, 0);
    unsigned errors = 0;

    if (from == NULL || to == NULL) {
        return false;
    }
    out[ls_symbols.convert(out, LS_IDENTIFIER_SIZE - 1, to, file, (unsigned)len, from, &errors)] =
        '\0';
    return errors == 0;
}

bool ls_frm_names(const char *path, char schema[LS_IDENTIFIER_SIZE], char table[LS_IDENTIFIER_SIZE])
{
    const char *slash = strchr(path, '/');
    char again[LS_FRM_PATH_SIZE];

    return slash != NULL && ls_symbols.charset != NULL && ls_symbols.convert != NULL &&
           decode_name(path, (size_t)(slash - path), schema) &&
           decode_name(slash + 1, strlen(slash + 1), table) && ls_frm_path(schema, table, again) &&
           strcmp(again, path) == 0;
}

/* Returns the bytes for free(), or NULL. */
static char *load_with(const char *path, const char *extension, size_t *size)
{
    const char *data_dir = ls_symbols.data_dir;
    struct ls_error err = {};
    char whole[PATH_MAX], *bytes;

    if (data_dir == NULL ||
        snprintf(whole, sizeof(whole), "%s/%s.%s", data_dir, path, extension) >=
            (int)sizeof(whole) ||
        ls_file_read_small(whole, FILE_MAX, &bytes, size, &err) != LS_OK) {
        return NULL;
    }
    return bytes;
}

static char *load(const char *path, size_t *size)
{
    return load_with(path, "frm", size);
}

bool ls_frm_read_path(const char *path, unsigned index_number, struct ls_frm *out)
{
    size_t size;
    char *bytes = load(path, &size);
    const bool ok = bytes != NULL && ls_frm_parse(bytes, size, index_number, out);

    free(bytes);
    return ok;
}

static uint64_t stamp_of(const char *bytes, size_t size)
{
    return bytes != NULL ? ls_hash64(bytes, size) | 1 : LS_FRM_NO_STAMP;
}

bool ls_frm_read_stamped(const char *path, unsigned index_number, struct ls_frm *out,
                         uint64_t *stamp)
{
    size_t size = 0;
    char *bytes = load(path, &size);
    const bool ok = bytes != NULL && ls_frm_parse(bytes, size, index_number, out);

    *stamp = stamp_of(bytes, size);
    free(bytes);
    return ok;
}

uint64_t ls_frm_read_stamp(const char *path)
{
    size_t size = 0;
    char *bytes = load(path, &size);
    const uint64_t stamp = stamp_of(bytes, size);

    free(bytes);
    return stamp;
}

bool ls_frm_read(const char *schema, const char *table, unsigned index_number, struct ls_frm *out)
{
    char path[LS_FRM_PATH_SIZE];

    return ls_frm_path(schema, table, path) && ls_frm_read_path(path, index_number, out);
}

bool ls_frm_read_named(struct ls_piece schema, struct ls_piece table, unsigned index_number,
                       struct ls_frm *out)
{
    char schema_name[LS_IDENTIFIER_SIZE], table_name[LS_IDENTIFIER_SIZE];

    snprintf(schema_name, sizeof(schema_name), "%.*s", (int)schema.len, (const char *)schema.data);
    snprintf(table_name, sizeof(table_name), "%.*s", (int)table.len, (const char *)table.data);
    return ls_frm_read(schema_name, table_name, index_number, out);
}

bool ls_frm_read_link(const char *path, char *const *names, size_t count, struct ls_fk_link *out)
{
    size_t size;
    char *bytes = load(path, &size);
    const bool ok = bytes != NULL && ls_frm_link(bytes, size, names, count, out);

    free(bytes);
    return ok;
}

bool ls_frm_read_columns(const char *path, char *const *names, size_t count,
                         struct ls_index_part *out)
{
    size_t size;
    char *bytes = load(path, &size);
    const bool ok = bytes != NULL && ls_frm_columns(bytes, size, names, count, out);

    free(bytes);
    return ok;
}

static char *load_named(const char *schema, const char *table, size_t *size)
{
    char path[LS_FRM_PATH_SIZE];

    return ls_frm_path(schema, table, path) ? load(path, size) : NULL;
}

bool ls_frm_read_values(const char *schema, const char *table, ls_frm_value_test *test, void *ctx)
{
    size_t size = 0;
    char *bytes = load_named(schema, table, &size);
    const bool ok = bytes != NULL && ls_frm_all_values(bytes, size, test, ctx);

    free(bytes);
    return ok;
}

bool ls_frm_read_any_column(const char *schema, const char *table, ls_frm_name_test *test,
                            void *ctx)
{
    size_t size = 0;
    char *bytes = load_named(schema, table, &size);
    const bool holds = bytes != NULL && ls_frm_any_column(bytes, size, test, ctx);

    free(bytes);
    return holds;
}

char *ls_frm_read_view_query(const char *schema, const char *view)
{
    size_t size = 0;
    char *bytes = load_named(schema, view, &size);
    char *query = bytes != NULL ? ls_frm_view_query(bytes, size) : NULL;

    free(bytes);
    return query;
}

bool ls_frm_has_file(const char *schema, const char *table, const char *extension)
{
    char path[LS_FRM_PATH_SIZE], whole[PATH_MAX];

    return ls_symbols.data_dir != NULL && ls_frm_path(schema, table, path) &&
           snprintf(whole, sizeof(whole), "%s/%s.%s", ls_symbols.data_dir, path, extension) <
               (int)sizeof(whole) &&
           ls_file_exists(whole);
}

bool ls_frm_is_unreadable(const char *schema, const char *table)
{
    char path[LS_FRM_PATH_SIZE], whole[PATH_MAX];
    int fd = -1;

    if (!ls_frm_has_file(schema, table, "frm") || !ls_frm_path(schema, table, path)) {
        return false;
    }
    snprintf(whole, sizeof(whole), "%s/%s.frm", ls_symbols.data_dir, path);
    const enum ls_rc rc = ls_file_open(whole, LS_FILE_READ, &fd, NULL);
    ls_file_close(fd);
    return rc != LS_OK && rc != LS_E_NOTFOUND;
}

/* The trigger's own file has its table's name in the last line, with backslashes as escapes. */
bool ls_frm_has_lost_trigger(const char *schema, const char *table, const char *trigger)
{
    static const char key[] = "\ntrigger_table=";
    char path[LS_FRM_PATH_SIZE];
    size_t size = 0;
    char *bytes = ls_frm_path(schema, trigger, path) ? load_with(path, "TRN", &size) : NULL;
    const char *at = bytes != NULL ? strstr(bytes, key) : NULL;
    bool differs = false;

    if (at != NULL) {
        for (at += strlen(key); !differs && *at != '\n' && *at != '\0'; at++, table++) {
            const bool is_escaped = *at == '\\' && at[1] != '\0';

            at += is_escaped;
            differs = *table != (is_escaped && *at == 'n'   ? '\n'
                                 : is_escaped && *at == 'z' ? '\x1a'
                                                            : *at);
        }
        differs = differs || *table != '\0';
    }
    free(bytes);
    return differs;
}

bool ls_frm_is_missing(const char *schema, const char *table)
{
    struct ls_error err = {};
    char path[PATH_MAX];
    bool is_dir;

    return ls_symbols.data_dir == NULL ||
           (snprintf(path, sizeof(path), "%s/%s/%s.frm", ls_symbols.data_dir, schema, table) <
                (int)sizeof(path) &&
            ls_file_is_dir(path, &is_dir, &err) == LS_E_NOTFOUND);
}

/* ---- the names of files ---- */

/* The server's character set "filename" encodes the characters. Two kinds of name are special. */

#define UNENCODED "#mysql50#" /* the rest of such a name is that of its file */
#define DEVICE_SUFFIX "@@@"
#define ENCODED_MAX 5 /* bytes for a character */

/* Whether Windows reserves this name. The server avoids those on all systems. */
static bool names_device(const char *file)
{
    static const char *const devices[] = {"con", "prn", "aux", "nul"};

    for (size_t i = 0; i < sizeof(devices) / sizeof(devices[0]); i++) {
        if (strcasecmp(file, devices[i]) == 0) {
            return true;
        }
    }
    return (strncasecmp(file, "com", 3) == 0 || strncasecmp(file, "lpt", 3) == 0) &&
           file[3] >= '1' && file[3] <= '9' && file[4] == '\0';
}

bool ls_file_name_encode(const char *name, char *out, size_t size)
{
    const struct ls_symbols *s = &ls_symbols;
    const size_t spare = ENCODED_MAX + sizeof(DEVICE_SUFFIX);
    unsigned errors = 0;

    if (strncmp(name, UNENCODED, strlen(UNENCODED)) == 0) {
        name += strlen(UNENCODED);
        return name[0] != '\0' && strpbrk(name, "/\\.~") == NULL &&
               (size_t)snprintf(out, size, "%s", name) < size;
    }
    if (s->convert == NULL || s->file_charset == NULL || s->utf8mb3 == NULL || size <= spare) {
        return false;
    }
    const size_t len = s->convert(out, (unsigned)(size - sizeof(DEVICE_SUFFIX)), s->file_charset,
                                  name, (unsigned)strlen(name), s->utf8mb3, &errors);
    out[len] = '\0';
    if (names_device(out)) {
        memcpy(out + len, DEVICE_SUFFIX, sizeof(DEVICE_SUFFIX));
    }
    return len > 0 && len + spare <= size && errors == 0;
}
