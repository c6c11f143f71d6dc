/* See pipe.h. */
#include "wsrep/os/pipe.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/ioctl.h>
#include <unistd.h>

enum ls_rc ls_pipe_open(struct ls_pipe *out, struct ls_error *err)
{
    int ends[2];

    if (pipe2(ends, O_CLOEXEC) != 0 || write(ends[1], "\n", 1) != 1) {
        return ls_error_errno(err, errno, "cannot make a pipe");
    }
    *out = (struct ls_pipe){ends[0], ends[1]};
    return LS_OK;
}

bool ls_pipe_was_read(const struct ls_pipe *p)
{
    int left = 1;

    return ioctl(p->read_end, FIONREAD, &left) == 0 && left == 0;
}
