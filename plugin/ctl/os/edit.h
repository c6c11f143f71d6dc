/* Changes files that belong to another user or program, as root does in lockstepctl. */
#ifndef LS_CTL_OS_EDIT_H
#define LS_CTL_OS_EDIT_H

#include "wsrep/base/error.h"

#include <stddef.h>

/* Replaces the content of a regular file atomically and durably, and keeps its owner, mode, ACL
 * and SELinux label.
 * follow: path may be a symbolic link; leave that off where a less privileged user can make one. */
enum ls_rc ls_service_edit_file(const char *path, bool follow, const void *data, size_t size,
                                struct ls_error *err);

/* Another process holds a record lock on the file, as a running server does on its data files. */
bool ls_service_is_locked(const char *path);

#endif
