/* See saved_rows.h. */
#include "plugin/ctl/cmd/repair/saved_rows.h"

#include "plugin/ctl/os/folder.h"
#include "wsrep/os/file.h"

#include <string.h>

#define HEADER                                                                                     \
    "-- The rows that lockstepctl repair has replaced or deleted, as they were.\n"                 \
    "SET NAMES utf8mb4, time_zone = '+00:00', sql_mode = "                                         \
    "'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES';\n"

enum ls_rc ls_repair_saved_create(struct ls_repair_saved *s, struct ls_error *err)
{
    const char *slash = strrchr(s->path, '/');
    enum ls_rc rc = ls_folder_create_file(s->path, &s->fd, err);

    if (rc != LS_OK) {
        return rc;
    }
    LS_AUTO char *dir = slash != NULL ? ls_ctl_format("%.*s", (int)(slash - s->path + 1), s->path)
                                      : ls_ctl_format(".");
    s->size = strlen(HEADER);
    rc = ls_file_write_at(s->fd, HEADER, s->size, 0, s->path, err);
    rc = rc != LS_OK ? rc : ls_file_sync_dir(dir, err);
    if (rc != LS_OK) {
        ls_repair_saved_close(s);
    }
    return rc;
}

bool ls_repair_saved_close(struct ls_repair_saved *s)
{
    (void)ls_file_set_size(s->fd, s->size, s->path, NULL); /* drops a batch that was not applied */
    ls_file_close(s->fd);
    if (s->size == strlen(HEADER)) {
        (void)ls_file_unlink(s->path, NULL);
    }
    return s->size > strlen(HEADER);
}

enum ls_rc ls_repair_saved_write(const struct ls_repair_saved *s, const struct ls_ctl_buf *rows,
                                 struct ls_error *err)
{
    if (rows->size == 0) {
        return LS_OK;
    }

    LS_TRY(ls_file_write_at(s->fd, rows->text, rows->size, s->size, s->path, err));
    return ls_file_sync_data(s->fd, s->path, err);
}
