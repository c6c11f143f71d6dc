/* See child.h. */
#include "plugin/ctl/os/child.h"

#include "wsrep/os/file.h"
#include "wsrep/os/spawn.h"
#include "wsrep/os/thread.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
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

/* ---- a child's own children ---- */

/* Finds the processes of a session in /proc, because no system call signals a whole session. */

#define ROUNDS 500
constexpr int64_t ROUND_US = 10'000;

/* Of /proc/PID/stat, counted from the state. */
#define FIELD_SESSION 3
#define FIELD_PAGES 21

/* -1: the process has exited. */
static long long read_field(long pid, int field)
{
    char path[64], text[1024];
    size_t size = 0;
    int fd;

    snprintf(path, sizeof(path), "/proc/%ld/stat", pid);
    if (ls_file_open(path, LS_FILE_READ, &fd, NULL) == LS_OK) {
        size =
            ls_file_read_at(fd, text, sizeof(text) - 1, 0, &size, path, NULL) == LS_OK ? size : 0;
        ls_file_close(fd);
    }
    text[size] = '\0';
    const char *at = strrchr(text, ')'); /* ends the name, which may contain anything */
    if (at == NULL || strncmp(at, ") Z", 3) == 0) {
        return -1;
    }
    for (int i = 0; at != NULL && i <= field; i++) {
        at = strchr(at + 1, ' ');
    }
    return at != NULL ? strtoll(at, NULL, 10) : -1;
}

static bool kill_once(int session)
{
    struct ls_file_list all = {};
    bool found = false;

    (void)ls_file_list_dir("/proc", "", "", &all, NULL);
    for (size_t i = 0; i < all.count; i++) {
        long pid = strtol(all.names[i], NULL, 10);

        if (pid > 0 && read_field(pid, FIELD_SESSION) == session) {
            kill((pid_t)pid, SIGKILL);
            found = true;
        }
    }
    ls_file_list_free(&all);
    return found;
}

void ls_offspring_kill(int pid)
{
    for (int round = 0; round < ROUNDS && kill_once(pid); round++) {
        ls_thread_sleep(ROUND_US);
    }
}

uint64_t ls_offspring_memory(int pid)
{
    long long pages = read_field(pid, FIELD_PAGES);

    return pages > 0 ? (uint64_t)pages * (uint64_t)sysconf(_SC_PAGESIZE) : 0;
}
