/* Writes a temporary file beside the target, and renames it. */
#include "plugin/ctl/os/edit.h"

#include "wsrep/os/file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#define ATTRIBUTE_MAX 65536 /* Linux's limit */

/* The new file may have inherited an attribute that the old one lacks. */
static bool copy_attribute(int fd, const char *path, const char *name)
{
    char *value = malloc(ATTRIBUTE_MAX);
    ssize_t size = value != NULL ? lgetxattr(path, name, value, ATTRIBUTE_MAX) : -1;
    bool ok = size >= 0 ? fsetxattr(fd, name, value, (size_t)size, 0) == 0
                        : errno == ENOTSUP ||
                              (errno == ENODATA &&
                               (fgetxattr(fd, name, NULL, 0) < 0 || fremovexattr(fd, name) == 0));
    int error = errno;

    free(value);
    errno = error;
    return ok;
}

static enum ls_rc fill(int fd, const char *path, const struct stat *like, const void *data,
                       size_t size, struct ls_error *err)
{
    if (fchown(fd, like->st_uid, like->st_gid) != 0 || fchmod(fd, like->st_mode & 0777) != 0) {
        return ls_error_errno(err, errno, "cannot keep the owner and mode of %.300s", path);
    }
    if (!copy_attribute(fd, path, "system.posix_acl_access") ||
        !copy_attribute(fd, path, "security.selinux")) {
        return ls_error_errno(err, errno, "cannot keep the ACL or the SELinux label of %.300s",
                              path);
    }
    enum ls_rc rc = ls_file_write_at(fd, data, size, 0, path, err);
    return rc == LS_OK ? ls_file_sync_data(fd, path, err) : rc;
}

enum ls_rc ls_service_edit_file(const char *path, bool follow, const void *data, size_t size,
                                struct ls_error *err)
{
    char real[PATH_MAX], temp[PATH_MAX + 8];
    struct stat st;

    if (follow && realpath(path, real) != NULL) {
        path = real;
    }
    if (lstat(path, &st) != 0) {
        return ls_error_errno(err, errno, "%.300s", path);
    }
    if (!S_ISREG(st.st_mode)) {
        return ls_error_set(err, LS_E_INVAL, "%.300s is not a regular file", path);
    }
    snprintf(temp, sizeof(temp), "%s.XXXXXX", path);
    int fd = mkostemp(temp, O_CLOEXEC);
    if (fd < 0) {
        return ls_error_errno(err, errno, "cannot create a file beside %.300s", path);
    }
    enum ls_rc rc = fill(fd, path, &st, data, size, err);
    ls_file_close(fd);
    if (rc == LS_OK) {
        rc = ls_file_rename(temp, path, err);
    }
    if (rc != LS_OK) {
        (void)unlink(temp);
        return rc;
    }
    return ls_file_sync_dir(dirname(temp), err);
}

bool ls_service_is_locked(const char *path)
{
    struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    bool locked = fd >= 0 && fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;

    if (fd >= 0) {
        close(fd);
    }
    return locked;
}
