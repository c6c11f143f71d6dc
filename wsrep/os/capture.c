/* See capture.h. */
#include "wsrep/os/capture.h"

#include "wsrep/os/spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* NULL: no memory. */
static char *read_all(int fd)
{
    char block[4096], *text = NULL;
    size_t size;
    FILE *f = open_memstream(&text, &size);
    ssize_t n;

    while (f != NULL && ((n = read(fd, block, sizeof(block))) > 0 || (n < 0 && errno == EINTR))) {
        fwrite(block, 1, n > 0 ? (size_t)n : 0, f);
    }
    if (f != NULL) {
        fclose(f);
    }
    return text;
}

enum ls_rc ls_capture(const char *const argv[], char **out, struct ls_error *err)
{
    int ends[2], child;

    *out = NULL;
    if (pipe2(ends, O_CLOEXEC) != 0) {
        return ls_error_errno(err, errno, "cannot run %s", argv[0]);
    }
    struct ls_spawn_plan plan = {
        .argv = argv, .input = STDIN_FILENO, .output = ends[1], .errors = STDERR_FILENO};
    int error = ls_spawn(&plan, &child);
    close(ends[1]);
    char *text = error == 0 ? read_all(ends[0]) : NULL;
    close(ends[0]);
    if (error != 0) {
        return ls_error_errno(err, error, "cannot run %s", argv[0]);
    }
    if (ls_spawn_wait(child) != 0 || text == NULL) {
        free(text);
        return ls_error_set(err, LS_E_IO, "%s has failed", argv[0]);
    }
    *out = text;
    return LS_OK;
}
