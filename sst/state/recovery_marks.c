/* Reads and writes the marks of recovery_marks.h: one line, "uuid:seqno". */
#include "sst/state/recovery_marks.h"

#include "sst/state/files.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"
#include "wsrep/os/link.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

constexpr size_t MAX_FILE_BYTES = 256;

static const char *path_of(const char *dir, enum ls_recovery_mark mark, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/%s", dir, ls_state_file_of_mark(mark)->name);
    return path;
}

enum ls_rc ls_recovery_mark_set(const char *dir, enum ls_recovery_mark mark,
                                const struct ls_gtid *position, struct ls_error *err)
{
    char path[PATH_MAX], text[MAX_FILE_BYTES];
    int size = snprintf(text, sizeof(text), "%s:%lld\n", LS_UUID_STR(&position->uuid),
                        (long long)position->seqno);

    return ls_file_replace(path_of(dir, mark, path), text, (size_t)size, err);
}

enum ls_rc ls_recovery_mark_clear(const char *dir, enum ls_recovery_mark mark, struct ls_error *err)
{
    char path[PATH_MAX];
    enum ls_rc rc = ls_file_unlink(path_of(dir, mark, path), err);

    return rc == LS_OK ? ls_file_sync_dir(dir, err) : rc == LS_E_NOTFOUND ? LS_OK : rc;
}

bool ls_recovery_mark_is_set(const char *dir, enum ls_recovery_mark mark)
{
    struct ls_gtid position;

    return ls_recovery_mark_read(dir, mark, &position, NULL) != LS_E_NOTFOUND;
}

enum ls_rc ls_recovery_mark_read(const char *dir, enum ls_recovery_mark mark,
                                 struct ls_gtid *position, struct ls_error *err)
{
    char path[PATH_MAX], target[PATH_MAX];
    char *text = NULL;
    size_t size;
    enum ls_rc rc = ls_file_read_small(path_of(dir, mark, path), MAX_FILE_BYTES, &text, &size, err);

    if (rc == LS_E_NOTFOUND && ls_link_read(path, target, sizeof(target))) {
        rc = ls_error_set(err, LS_E_IO, "%s is a link to a missing file", path);
    } else if (rc == LS_OK && !ls_gtid_parse(ls_text_trim(text), position)) {
        rc = ls_error_set(err, LS_E_CORRUPT, "%s is corrupt", path);
    }
    free(text);
    return rc;
}
