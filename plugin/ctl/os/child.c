/* See child.h. */
#include "plugin/ctl/os/child.h"

#include "wsrep/os/file.h"
#include "wsrep/os/spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define PIPE_BYTES (1 << 20)

/* pipe_fd is -1 without a pipe. daemon_dir is NULL for a child that is killed if we exit. */
static enum ls_rc start(const struct ls_child_plan *plan, int pipe_fd, const char *daemon_dir,
                        int *pid, struct ls_error *err)
{
    const char *const *argv = plan->argv, *output = plan->output;
    bool changes_user = plan->owner_of != NULL && geteuid() == 0;
    struct stat owner = {};

    if (changes_user && stat(plan->owner_of, &owner) != 0) {
        return ls_error_errno(err, errno, "cannot read %s", plan->owner_of);
    }
    int out = open(output, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (out < 0) {
        return ls_error_errno(err, errno, "cannot run %s with output to %s", argv[0], output);
    }
    struct ls_spawn_user user = {owner.st_uid, owner.st_gid};
    struct ls_spawn_plan spawn = {.argv = argv,
                                  .input = LS_SPAWN_NOTHING,
                                  .output = pipe_fd >= 0 ? pipe_fd : out,
                                  .errors = out,
                                  .setting = plan->setting,
                                  .user = changes_user ? &user : NULL,
                                  .own_session = true,
                                  .dir = daemon_dir,
                                  .detached = daemon_dir != NULL,
                                  .dies_with_us = daemon_dir == NULL};
    char fallback[PATH_MAX];
    int error = ls_spawn(&spawn, pid);
    if (error != 0) {
        snprintf(fallback, sizeof(fallback), "/usr/sbin/%s", argv[0]);
        spawn.program = fallback;
        error = ls_spawn(&spawn, pid) == 0 ? 0 : error;
    }
    ls_file_close(out);
    return error == 0
               ? LS_OK
               : ls_error_errno(err, error, "%s is not installed, or cannot be executed", argv[0]);
}

enum ls_rc ls_child_start(const struct ls_child_plan *plan, int *pid, struct ls_error *err)
{
    return start(plan, -1, NULL, pid, err);
}

enum ls_rc ls_child_start_daemon(const struct ls_child_plan *plan, const char *dir, int *pid,
                                 struct ls_error *err)
{
    return start(plan, -1, dir, pid, err);
}

enum ls_rc ls_child_start_piped(const struct ls_child_plan *plan, int *pid, int *pipe_fd,
                                struct ls_error *err)
{
    int ends[2];

    *pipe_fd = -1;
    if (pipe2(ends, O_CLOEXEC) != 0) {
        return ls_error_errno(err, errno, "cannot run %s", plan->argv[0]);
    }
    (void)fcntl(ends[0], F_SETPIPE_SZ, PIPE_BYTES);
    enum ls_rc rc = start(plan, ends[1], NULL, pid, err);
    close(ends[1]);
    *pipe_fd = ends[0];
    return rc;
}

enum ls_rc ls_child_read(int pipe_fd, void *out, size_t size, int timeout_ms, size_t *got,
                         struct ls_error *err)
{
    int ready = poll(&(struct pollfd){.fd = pipe_fd, .events = POLLIN}, 1, timeout_ms);
    ssize_t count = ready > 0 ? read(pipe_fd, out, size) : ready;

    *got = count > 0 ? (size_t)count : 0;
    if (ready == 0 || (count < 0 && errno == EINTR)) {
        return LS_E_TIMEOUT;
    }
    return count >= 0 ? LS_OK : ls_error_errno(err, errno, "cannot read a program's output");
}

bool ls_child_has_ended(int pid, bool *succeeded)
{
    int status = -1;
    bool ended = waitpid(pid, &status, WNOHANG) != 0;

    *succeeded = ended && status == 0;
    return ended;
}

void ls_child_terminate(int pid)
{
    kill(pid, SIGTERM);
}

void ls_child_hang_up(int pid)
{
    kill(pid, SIGHUP);
}

void ls_child_kill(int pid)
{
    kill(pid, SIGKILL);
    (void)ls_spawn_wait(pid);
}
