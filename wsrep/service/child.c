/* See child.h. */
#include "wsrep/service/child.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define PIPE_BYTES (1 << 20)

/* Ours with the setting in place of any of that name; for free(). */
static char **environment_with(const char *setting)
{
    size_t count = 0;

    while (environ[count] != NULL) {
        count++;
    }
    char **all = calloc(count + 2, sizeof(*all));
    size_t name = setting != NULL ? strcspn(setting, "=") + 1 : 0, kept = 0;
    for (size_t i = 0; all != NULL && i < count; i++) {
        if (setting == NULL || strncmp(environ[i], setting, name) != 0) {
            all[kept++] = environ[i];
        }
    }
    if (all != NULL) {
        all[kept] = (char *)(uintptr_t)setting;
    }
    return all;
}

/* In the child. It gets a session of its own, so that Ctrl-C reaches only us. */
static _Noreturn void execute(char *const argv[], char *const environment[], const char *fallback,
                              const struct stat *owner, int input, int output, int errors)
{
    static const char failed[] = "The program is not installed, or cannot be executed\n";
    sigset_t none;

    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    if (owner != NULL &&
        (setgroups(0, NULL) != 0 || setgid(owner->st_gid) != 0 || setuid(owner->st_uid) != 0)) {
        _exit(126);
    }
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    setsid();
    dup2(input, STDIN_FILENO);
    dup2(output, STDOUT_FILENO);
    dup2(errors, STDERR_FILENO);
    execvpe(argv[0], argv, environment);
    execve(fallback, argv, environment);
    _exit(write(STDERR_FILENO, failed, sizeof(failed) - 1) < 0 ? 126 : 127);
}

/* pipe_fd is -1 without a pipe. */
static enum ls_rc start(const struct ls_child_plan *plan, int pipe_fd, int *pid,
                        struct ls_error *err)
{
    const char *const *argv = plan->argv, *output = plan->output;
    bool changes_user = plan->owner_of != NULL && geteuid() == 0;
    struct stat owner;

    if (changes_user && stat(plan->owner_of, &owner) != 0) {
        return ls_error_errno(err, errno, "cannot read %s", plan->owner_of);
    }
    char fallback[PATH_MAX], **environment = environment_with(plan->setting);
    int in = open("/dev/null", O_RDONLY | O_CLOEXEC);
    int out = open(output, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW, 0600);

    snprintf(fallback, sizeof(fallback), "/usr/sbin/%s", argv[0]);
    *pid = environment != NULL && in >= 0 && out >= 0 ? fork() : -1;
    if (*pid == 0) {
        execute((char *const *)(uintptr_t)argv, environment, fallback, changes_user ? &owner : NULL,
                in, pipe_fd >= 0 ? pipe_fd : out, out);
    }
    enum ls_rc rc =
        *pid > 0 ? LS_OK
                 : ls_error_errno(err, errno, "cannot run %s with output to %s", argv[0], output);
    close(in);
    close(out);
    free(environment);
    return rc;
}

enum ls_rc ls_child_start(const struct ls_child_plan *plan, int *pid, struct ls_error *err)
{
    return start(plan, -1, pid, err);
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
    enum ls_rc rc = start(plan, ends[1], pid, err);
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

void ls_child_kill(int pid)
{
    kill(pid, SIGKILL);
    while (waitpid(pid, NULL, 0) < 0 && errno == EINTR) {
    }
}
