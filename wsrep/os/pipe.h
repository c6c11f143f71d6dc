/* A pipe that another thread of this process reads as a file, and whose end it has to wait for. */
#ifndef LS_OS_PIPE_H
#define LS_OS_PIPE_H

#include "wsrep/base/error.h"

struct ls_pipe {
    int read_end, write_end; /* for ls_file_close() */
};

/* Opens a pipe that holds one empty line. */
enum ls_rc ls_pipe_open(struct ls_pipe *out, struct ls_error *err);
/* Whether a reader has taken that line. */
bool ls_pipe_was_read(const struct ls_pipe *p);

#endif
