/* Uses O_TMPFILE. On a file system without it, creates a named file and unlinks it at once. */
#include "wsrep/os/scratch.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum ls_rc ls_scratch_open(const char *dir, int *fd, struct ls_error *err)
{
    char path[PATH_MAX];

    *fd = open(dir, O_TMPFILE | O_EXCL | O_RDWR | O_CLOEXEC, 0600);
    if (*fd >= 0) {
        return LS_OK;
    }
    snprintf(path, sizeof(path), "%s/.lockstep-XXXXXX", dir);
    *fd = mkostemp(path, O_CLOEXEC);
    if (*fd < 0) {
        return ls_error_set(err, LS_E_IO, "cannot create a file in %s: %s", dir, strerror(errno));
    }
    (void)unlink(path);
    return LS_OK;
}

void ls_scratch_release(int fd, uint64_t offset, uint64_t size)
{
    (void)fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, (off_t)offset, (off_t)size);
}
