/* Creates key files and their directories. */
#include "wsrep/service/secret.h"

#include "wsrep/os/file.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum ls_rc ls_secret_make_dir(const char *path, struct ls_error *err)
{
    if (mkdir(path, 0700) != 0 && errno != EEXIST) {
        return ls_error_errno(err, errno, "cannot create the directory '%s'", path);
    }
    return LS_OK;
}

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
