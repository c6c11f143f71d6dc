/* Creates key files. */
#include "plugin/ctl/os/secret.h"

#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum ls_rc ls_secret_create(const char *path, unsigned mode, const char *text, struct ls_error *err)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);

    if (fd < 0) {
        return errno == EEXIST ? ls_error_set(err, LS_E_EXISTS, "'%s' exists already", path)
                               : ls_error_errno(err, errno, "cannot create '%s'", path);
    }
    enum ls_rc rc = fchmod(fd, mode) == 0
                        ? ls_file_write_at(fd, text, strlen(text), 0, path, err)
                        : ls_error_errno(err, errno, "cannot set the mode of '%s'", path);
    if (rc == LS_OK) {
        rc = ls_file_sync_data(fd, path, err);
    }
    ls_file_close(fd);
    if (rc != LS_OK) {
        (void)unlink(path);
    }
    return rc;
}

enum ls_rc ls_secret_replace(const char *path, const char *text, struct ls_error *err)
{
    char tmp[PATH_MAX], copy[PATH_MAX];

    if ((size_t)snprintf(tmp, sizeof(tmp), "%s.new", path) >= sizeof(tmp)) {
        return ls_error_set(err, LS_E_INVAL, "path too long: %.200s", path);
    }
    const char *dir = dirname(memcpy(copy, tmp, strlen(tmp) + 1));
    enum ls_rc rc = ls_tree_make_dir(dir, 0755, err);
    if (rc != LS_OK && rc != LS_E_EXISTS) {
        return rc;
    }
    struct stat st;
    if (lstat(path, &st) == 0 && !S_ISREG(st.st_mode)) {
        return ls_error_set(err, LS_E_INVAL, "'%.300s' is not a regular file", path);
    }
    (void)unlink(tmp);
    rc = ls_secret_create(tmp, 0600, text, err);
    rc = rc != LS_OK ? rc : ls_file_rename(tmp, path, err);
    return rc != LS_OK ? rc : ls_file_sync_dir(dir, err);
}
