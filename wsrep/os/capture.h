/* Runs a small program and returns what it prints. */
#ifndef LS_OS_CAPTURE_H
#define LS_OS_CAPTURE_H

#include "wsrep/base/error.h"

/* argv ends with NULL; its first word is looked up in PATH, and no shell is involved. *out is the
 * standard output with a NUL, for free(). It is an error unless the program exits with 0. */
enum ls_rc ls_capture(const char *const argv[], char **out, struct ls_error *err);

#endif
