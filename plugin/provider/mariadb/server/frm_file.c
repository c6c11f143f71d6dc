/* Lets the server encode the names, as it does for its own files. */
#include "plugin/provider/mariadb/server/frm_file.h"

#include "plugin/provider/mariadb/server/symbols.h"

#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#define FILE_MAX ((size_t)1 << 20)

bool ls_frm_read(const char *schema, const char *table, unsigned index_number, struct ls_frm *out)
{
    const char *data_dir = ls_symbols.data_dir;
    char folder[512], file[512], path[PATH_MAX];
    struct ls_error err = {0};
    char *bytes;
    size_t size;

    if (data_dir == NULL || ls_symbols.file_name == NULL ||
        ls_symbols.file_name(schema, folder, sizeof(folder)) == 0 ||
        ls_symbols.file_name(table, file, sizeof(file)) == 0 ||
        snprintf(path, sizeof(path), "%s/%s/%s.frm", data_dir, folder, file) >= (int)sizeof(path) ||
        ls_file_read_small(path, FILE_MAX, &bytes, &size, &err) != LS_OK) {
        return false;
    }
    bool ok = ls_frm_parse(bytes, size, index_number, out);
    free(bytes);
    return ok;
}
