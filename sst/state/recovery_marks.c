/* Reads and writes the marks of recovery_marks.h: one line, "uuid:seqno". */
#include "sst/state/recovery_marks.h"

#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#define MAX_FILE_BYTES 256

static const char *path_of(const char *dir, enum ls_recovery_mark mark, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/lockstep-%s.dat", dir,
             mark == LS_MARK_NO_QUORUM ? "no-quorum" : "reported");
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

void ls_recovery_mark_clear(const char *dir, enum ls_recovery_mark mark)
{
    char path[PATH_MAX];

    if (ls_file_unlink(path_of(dir, mark, path), NULL) == LS_OK) {
        (void)ls_file_sync_dir(dir, NULL);
    }
}

bool ls_recovery_mark_is_set(const char *dir, enum ls_recovery_mark mark)
{
    char path[PATH_MAX];

    return ls_file_exists(path_of(dir, mark, path));
}

bool ls_recovery_mark_read(const char *dir, enum ls_recovery_mark mark, struct ls_gtid *position)
{
    char path[PATH_MAX];
    char *text = NULL;
    size_t size;
    bool found =
        ls_file_read_small(path_of(dir, mark, path), MAX_FILE_BYTES, &text, &size, NULL) == LS_OK &&
        ls_gtid_parse(ls_text_trim(text), position) && position->seqno >= 0;

    free(text);
    return found;
}
