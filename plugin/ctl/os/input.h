/* Files that the user of a command-line program names. */
#ifndef LS_CTL_OS_INPUT_H
#define LS_CTL_OS_INPUT_H

#include "wsrep/base/error.h"

#include <stddef.h>

/* As ls_file_read_small(), but path may also be a pipe or /dev/null. */
enum ls_rc ls_service_read_input(const char *path, size_t cap, char **out, size_t *size,
                                 struct ls_error *err);

/* It is a regular file whose mode lets every user write to it. */
bool ls_service_is_world_writable(const char *path);

#endif
