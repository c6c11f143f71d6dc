/* Uses vfork(), because fork() would copy the page tables of a large server, and posix_spawn() can
 * neither change the user nor tie the child's life to ours. The child borrows our memory until it
 * executes the program, so it only makes system calls, and none of our signal handlers may run. */
#include "wsrep/os/spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define DESCRIPTORS_MAX 65536 /* of a kernel without close_range() */

/* Ours with the setting in place of any of that name; for free(). */
static char **environment_with(const char *setting)
{
    size_t count = 0;

    while (environ[count] != NULL) {
        count++;
    }
    char **all = calloc(count + 2, sizeof(*all));
    size_t name = setting != NULL ? strcspn(setting, "=") : 0, kept = 0;
    for (size_t i = 0; all != NULL && i < count; i++) {
        if (setting == NULL || strncmp(environ[i], setting, name) != 0 || environ[i][name] != '=') {
            all[kept++] = environ[i];
        }
    }
    if (all != NULL && setting != NULL && setting[name] == '=') {
        all[kept] = (char *)(uintptr_t)setting;
    }
    return all;
}

static void reset_signals(bool also_ignored)
{
    struct sigaction was, plain = {.sa_handler = SIG_DFL};
    sigset_t none;

    for (int i = 1; i < NSIG; i++) {
        if (sigaction(i, NULL, &was) == 0 &&
            (was.sa_handler != SIG_IGN || also_ignored || i == SIGPIPE)) {
            sigaction(i, &plain, NULL);
        }
    }
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
}

/* All three are copied first, because one may lie where another is to go. */
static bool set_descriptors(const struct ls_spawn_plan *plan)
{
    int from[] = {plan->input, plan->output, plan->errors};

    for (int i = 0; i < 3; i++) {
        int source = from[i] == LS_SPAWN_NOTHING ? open("/dev/null", O_RDWR | O_CLOEXEC) : from[i];

        from[i] = fcntl(source, F_DUPFD_CLOEXEC, 3);
        if (from[i] < 0 && source != i) { /* one that we lack ourselves stays closed */
            return false;
        }
    }
    for (int i = 0; i < 3; i++) {
        if (from[i] >= 0 && dup2(from[i], i) < 0) {
            return false;
        }
    }
    return true;
}

static void close_others_on_exec(void)
{
#ifdef CLOSE_RANGE_CLOEXEC
    if (close_range(3, ~0U, CLOSE_RANGE_CLOEXEC) == 0) {
        return;
    }
#endif
    for (int fd = 3; fd < DESCRIPTORS_MAX; fd++) {
        (void)fcntl(fd, F_SETFD, FD_CLOEXEC);
    }
}

/* The C library's calls would change the user of all our threads. */
static bool become(const struct ls_spawn_user *user)
{
    return syscall(SYS_setgroups, 0, NULL) == 0 && syscall(SYS_setgid, user->gid) == 0 &&
           syscall(SYS_setuid, user->uid) == 0;
}

/* In the child. A change of the user clears the signal of our death, so that is set after it. */
[[noreturn]] static void execute(const struct ls_spawn_plan *plan, char *const environment[],
                                 pid_t parent, int report)
{
    report = fcntl(report, F_DUPFD_CLOEXEC, 3);
    if (set_descriptors(plan) && (plan->user == NULL || become(plan->user)) &&
        (plan->dir == NULL || chdir(plan->dir) == 0) && (!plan->own_session || setsid() >= 0) &&
        (!plan->dies_with_us || (prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == parent))) {
        if (plan->detached) {
            close_others_on_exec();
        }
        reset_signals(plan->detached);
        execvpe(plan->program != NULL ? plan->program : plan->argv[0],
                (char *const *)(uintptr_t)plan->argv, environment);
    }
    int error = errno;
    _exit(write(report, &error, sizeof(error)) < 0 ? 126 : 127);
}

/* A function of its own, so that the child can change no variable that we read afterwards. */
static __attribute__((noinline)) pid_t start(const struct ls_spawn_plan *plan,
                                             char *const environment[], pid_t parent, int report)
{
    pid_t child = vfork(); /* NOLINT(bugprone-unsafe-functions): the top of this file says why */

    if (child == 0) {
        execute(plan, environment, parent, report); /* NOLINT(clang-analyzer-unix.Vfork) */
    }
    return child;
}

int ls_spawn(const struct ls_spawn_plan *plan, int *pid)
{
    char **environment = environment_with(plan->setting);
    sigset_t all, before;
    int report[2];

    *pid = -1;
    if (environment == NULL || pipe2(report, O_CLOEXEC) != 0) {
        int error = errno;
        free(environment);
        return error;
    }
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    pid_t child = start(plan, environment, getpid(), report[1]);
    int error = child < 0 ? errno : 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    close(report[1]);
    ssize_t got = 0;
    while (child > 0 && (got = read(report[0], &error, sizeof(error))) < 0 && errno == EINTR) {
    }
    if (got > 0) {
        (void)ls_spawn_wait(child);
    } else {
        *pid = child;
    }
    close(report[0]);
    free(environment);
    return error;
}

int ls_spawn_wait(int pid)
{
    int status = -1;

    while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    return status;
}

/* ---- a program's output ---- */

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
