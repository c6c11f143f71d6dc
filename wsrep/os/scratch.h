/* A file without a name, which ends with its descriptor. */
#ifndef LS_OS_SCRATCH_H
#define LS_OS_SCRATCH_H

#include "wsrep/base/error.h"

#include <stdint.h>

/* Creates one on the disk of this directory, for ls_file_close(). *fd is -1 on failure. */
enum ls_rc ls_scratch_open(const char *dir, int *fd, struct ls_error *err);
/* Frees the disk space of a part that is not read again, if the file system can. */
void ls_scratch_release(int fd, uint64_t offset, uint64_t size);

#endif
