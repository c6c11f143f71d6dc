/* The header begins the index file. Its numbers are big endian, and the same in every release. */
#include "plugin/provider/mariadb/server/schema/myisam_file.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"

#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

#define MAGIC "\xfe\xfe\x07\x01"
#define DATA_LENGTH_AT 68
#define HEAD_SIZE (DATA_LENGTH_AT + 8)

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
