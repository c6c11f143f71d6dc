/* Further names for a file: hard and symbolic links. */
#ifndef LS_OS_LINK_H
#define LS_OS_LINK_H

#include "wsrep/base/error.h"

#include <stddef.h>

/* The target of a symbolic link. False if path is none, or the target does not fit. */
bool ls_link_read(const char *path, char *target, size_t size);
/* Makes path a symbolic link, in one step in place of the file that has this name. */
enum ls_rc ls_link_set(const char *path, const char *target, struct ls_error *err);
/* Gives the file `from` the second name `to`. */
enum ls_rc ls_link_hard(const char *from, const char *to, struct ls_error *err);

#endif
