/* Reads the server's version in the system tables' .frm files; see upgrade_record.h. */
#include "sst/state/upgrade_record.h"

#include "wsrep/base/cursor.h"
#include "wsrep/os/file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t PATH_SIZE = 4096;
#define FRM_VERSION_OFFSET 51 /* of the server that has written the definition, as in 101119 */
#define FRM_TABLE 0xfe        /* the first byte; a view's definition is text */

static bool is_current(const char *dir, const char *name, long series)
{
    char path[PATH_SIZE];
    uint8_t head[FRM_VERSION_OFFSET + 4] = {};
    struct ls_reader r = ls_reader_init(head + FRM_VERSION_OFFSET, 4);
    size_t got = 0;
    int fd = -1;

    if (snprintf(path, sizeof(path), "%s/%s", dir, name) < (int)sizeof(path) &&
        ls_file_open(path, LS_FILE_READ, &fd, NULL) == LS_OK) {
        (void)ls_file_read_at(fd, head, sizeof(head), 0, &got, path, NULL);
    }
    ls_file_close(fd);
    return got == sizeof(head) && (head[0] != FRM_TABLE || (long)(ls_get_u32(&r) / 100) >= series);
}

bool ls_system_tables_are_current(const char *data_dir, long series)
{
    char dir[PATH_SIZE];
    struct ls_file_list list = {};
    bool current = snprintf(dir, sizeof(dir), "%s/mysql", data_dir) < (int)sizeof(dir) &&
                   ls_file_list_dir(dir, "", ".frm", &list, NULL) == LS_OK && list.count > 0;

    for (size_t i = 0; i < list.count && current; i++) {
        current = is_current(dir, list.names[i], series);
    }
    ls_file_list_free(&list);
    return current;
}

enum ls_rc ls_upgrade_record_follow_sst(const char *data_dir, const char *version,
                                        struct ls_error *err)
{
    char *dot, path[PATH_SIZE], text[64];
    long major = strtol(version, &dot, 10);

    if (*dot != '.') {
        return ls_error_set(err, LS_E_INVAL, "the server's version is unknown");
    }
    snprintf(path, sizeof(path), "%s/%s", data_dir,
             major < 11 ? LS_UPGRADE_RECORD_10 : LS_UPGRADE_RECORD);
    if (!ls_system_tables_are_current(data_dir, 100 * major + strtol(dot + 1, NULL, 10))) {
        enum ls_rc rc = ls_file_unlink(path, err);

        return rc == LS_E_NOTFOUND ? LS_OK : rc;
    }
    snprintf(text, sizeof(text), "%.*s-MariaDB\n", (int)strspn(version, "0123456789."), version);
    return ls_file_replace(path, text, strlen(text), err);
}
