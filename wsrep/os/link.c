/* See link.h. */
#include "wsrep/os/link.h"

#include "wsrep/os/file.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

bool ls_link_read(const char *path, char *target, size_t size)
{
    ssize_t length = readlink(path, target, size);

    if (length < 0 || (size_t)length >= size) {
        return false;
    }
    target[length] = '\0';
    return true;
}

enum ls_rc ls_link_set(const char *path, const char *target, struct ls_error *err)
{
    char temp[PATH_MAX + sizeof(".new")];

    if (symlink(target, path) == 0) {
        return LS_OK;
    }
    if (errno == EEXIST) {
        snprintf(temp, sizeof(temp), "%s.new", path);
        (void)unlink(temp);
        if (symlink(target, temp) == 0) {
            enum ls_rc rc = ls_file_rename(temp, path, err);
            (void)unlink(temp);
            return rc;
        }
    }
    return ls_error_errno(err, errno, "cannot create the symbolic link %s", path);
}

enum ls_rc ls_link_hard(const char *from, const char *to, struct ls_error *err)
{
    if (link(from, to) != 0) {
        return ls_error_errno(err, errno, "cannot create the hard link %s to %s%s", to, from,
                              errno == EACCES ? " (under AppArmor, the server's profile must "
                                                "include /usr/share/lockstep/apparmor-mariadbd)"
                                              : "");
    }
    return LS_OK;
}
