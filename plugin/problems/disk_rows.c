/* See disk_rows.h. The provider and the arbitrator share it. */
#include "plugin/problems/disk_rows.h"

#include "wsrep/base/text.h"

#include <string.h>

/* The path comes from a peer, and may have any bytes. */
static json_t *path_of(const struct ls_report_disk *d)
{
    char path[LS_REPORT_PATH_SIZE];
    size_t length = strlen(d->path);
    uint32_t code;

    memcpy(path, d->path, sizeof(path));
    for (size_t at = 0; at < length;) {
        size_t size = ls_text_decode_utf8(path + at, length - at, &code);

        if (size == 0 || ls_text_is_control(path[at])) {
            path[at] = '?';
            size = 1;
        }
        at += size;
    }
    return json_stringn(path, length - (length > 1 && path[length - 1] == '/'));
}

void ls_disk_rows_set(json_t *row, const struct ls_report_disks *disks)
{
    if (disks->count == 0) {
        return;
    }
    json_t *all = json_array();

    for (const struct ls_report_disk *d = disks->at; d < disks->at + disks->count; d++) {
        json_array_append_new(
            all,
            json_pack("{s:o, s:b, s:b, s:b, s:I, s:I, s:b, s:o*}", "path", path_of(d), "data",
                      d->holds & LS_DISK_DATA, "log", d->holds & LS_DISK_LOG, "binlog",
                      d->holds & LS_DISK_BINLOG, "free_bytes", (json_int_t)d->free_bytes,
                      "size_bytes", (json_int_t)d->size_bytes, "full", d->full, "full_in_seconds",
                      d->full_in_s > 0 ? json_integer(d->full_in_s) : NULL));
    }
    json_object_set_new(row, "disks", all);
    if (disks->disconnected) {
        json_object_set_new(row, "waits_for_space", json_true());
    }
}
