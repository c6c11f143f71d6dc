/* The process, its ancestors, and running its program as a child: see process.h. */
#include "wsrep/os/process.h"

#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/spawn.h"
#include "wsrep/os/thread.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#define ANCESTORS_MAX 64
#define ARGUMENTS_MAX ((size_t)1 << 20)
constexpr int POLL_MS = 100;
#define EXIT_NOT_RUN 127 /* as shells report it */

void ls_process_abort(void)
{
    struct rlimit none = {0, 0};
    struct sigaction dfl;

    memset(&dfl, 0, sizeof(dfl));
    dfl.sa_handler = SIG_DFL;
    setrlimit(RLIMIT_CORE, &none);
    sigaction(SIGABRT, &dfl, NULL);
    /* PID 1 of a container is immune to its own signals. abort() would end in a fault, which the
     * server reports as a bug. */
    if (getpid() == 1) {
        _exit(128 + SIGABRT);
    }
    abort();
}

void ls_process_exit(int status)
{
    _exit(status);
}

int ls_process_id(void)
{
    return getpid();
}

bool ls_process_term_pending(void)
{
    sigset_t set;

    return sigpending(&set) == 0 && sigismember(&set, SIGTERM) == 1;
}

void ls_process_raise_files(void)
{
    struct rlimit limit;

    if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
        limit.rlim_cur = limit.rlim_max;
        setrlimit(RLIMIT_NOFILE, &limit);
    }
}

/* Reads a process's name and parent from /proc. The name is in parentheses and may contain any
 * character, so the last ')' ends it (proc(5)). */
static bool read_stat(pid_t pid, char *line, size_t size, const char **name, pid_t *parent)
{
    char path[32];
    char *open;
    char *close;
    FILE *f;
    size_t len;

    snprintf(path, sizeof(path), "/proc/%ld/stat", (long)pid);
    f = fopen(path, "re");
    if (f == NULL) {
        return false;
    }
    len = fread(line, 1, size - 1, f);
    fclose(f);
    line[len] = '\0';
    open = strchr(line, '(');
    close = strrchr(line, ')');
    if (open == NULL || close == NULL || close < open || strlen(close) < sizeof(") S ")) {
        return false;
    }
    *close = '\0';
    *name = open + 1;
    *parent = (pid_t)strtol(close + sizeof(") S ") - 1, NULL, 10);
    return true;
}

bool ls_process_started_by(const char *name)
{
    char line[512];
    const char *found;
    pid_t parent = getppid();

    /* Bounded, because processes exit and their PIDs are reused during the walk. */
    for (int i = 0; i < ANCESTORS_MAX && parent > 0; i++) {
        if (!read_stat(parent, line, sizeof(line), &found, &parent)) {
            return false;
        }
        if (strncmp(found, name, strlen(name)) == 0) {
            return true;
        }
    }
    return false;
}

bool ls_process_arguments(char ***args, size_t *count)
{
    FILE *f = fopen("/proc/self/cmdline", "re");
    char *text = malloc(ARGUMENTS_MAX);
    size_t len = f != NULL && text != NULL ? fread(text, 1, ARGUMENTS_MAX - 1, f) : 0;
    size_t n = 0;

    if (f != NULL) {
        fclose(f);
    }
    *args = len > 0 ? calloc(len + 2, sizeof(char *)) : NULL;
    if (*args == NULL) {
        free(text);
        return false;
    }
    text[len] = '\0';
    for (size_t at = 0; at < len; at += strlen(text + at) + 1) {
        (*args)[n++] = text + at; /* args[0] is the buffer that holds them all */
    }
    *count = n;
    return true;
}

bool ls_process_has_open(const char *name)
{
    struct ls_file_list fds;
    char link[64], path[PATH_MAX];
    bool found = false;

    if (ls_file_list_dir("/proc/self/fd", "", "", &fds, NULL) != LS_OK) {
        return false;
    }
    for (size_t i = 0; i < fds.count && !found; i++) {
        snprintf(link, sizeof(link), "/proc/self/fd/%s", fds.names[i]);
        const ssize_t len = readlink(link, path, sizeof(path) - 1);

        path[len > 0 ? len : 0] = '\0';
        const char *slash = strrchr(path, '/');
        found = slash != NULL && strcmp(slash + 1, name) == 0;
    }
    ls_file_list_free(&fds);
    return found;
}

void ls_process_arguments_free(char **args)
{
    if (args != NULL) {
        free(args[0]);
        free(args);
    }
}

const char *ls_process_directory(char *out, size_t size)
{
    return getcwd(out, size);
}

static int64_t now_ms(void)
{
    return ls_clock_us() / 1000;
}

static int wait_for(pid_t child, const char *output, bool (*has_result)(const char *output),
                    int64_t grace_ms)
{
    int64_t result_ms = -1;
    int status = -1;
    pid_t ended;

    while ((ended = waitpid(child, &status, WNOHANG)) == 0 || (ended < 0 && errno == EINTR)) {
        if (result_ms < 0 && has_result(output)) {
            result_ms = now_ms();
        }
        if (result_ms >= 0 && now_ms() - result_ms >= grace_ms) {
            kill(child, SIGKILL);
            (void)ls_spawn_wait(child);
            return LS_PROCESS_KILLED;
        }
        ls_thread_sleep(POLL_MS * 1000);
    }
    return ended == child && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

/* Returns how many of this process's arguments stand before the program's own. That is more than
 * one if the dynamic loader was run as the command, which /proc/self/exe then is. */
static size_t count_leading(char **args, size_t count)
{
    const char *program = (const char *)getauxval(AT_EXECFN); // NOLINT(performance-no-int-to-ptr)

    for (size_t i = 1; getauxval(AT_BASE) == 0 && program != NULL && i < count; i++) {
        if (strcmp(args[i], program) == 0) {
            return i + 1;
        }
    }
    return 1;
}

int ls_process_run_self(const char *const argv[], const char *output,
                        bool (*has_result)(const char *output), int64_t grace_ms)
{
    char **args = NULL;
    size_t count = 0, own = 1;

    if (!ls_process_arguments(&args, &count)) {
        return ls_process_run_self_on(argv, "/dev/null", output, has_result, grace_ms);
    }
    while (argv[own] != NULL) {
        own++;
    }
    const size_t leading = count_leading(args, count);
    const char **all = calloc(leading + own, sizeof(*all));
    int status = -1;

    if (all != NULL) {
        memcpy((void *)all, leading > 1 ? (const void *)args : (const void *)argv,
               leading * sizeof(*all));
        memcpy((void *)(all + leading), (const void *)(argv + 1), own * sizeof(*all));
        status = ls_process_run_self_on(all, "/dev/null", output, has_result, grace_ms);
    }
    free((void *)all);
    ls_process_arguments_free(args);
    return status;
}

int ls_process_run_self_on(const char *const argv[], const char *input, const char *output,
                           bool (*has_result)(const char *output), int64_t grace_ms)
{
    int out = open(output, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600), child = -1;

    if (out < 0) {
        return -1;
    }
    const char *dir =
        getenv("PWD"); /* it may be gone or closed to us: only relative paths need it */
    struct ls_spawn_plan plan = {
        .argv = argv,
        .program = "/proc/self/exe",
        .input = open(input, O_RDONLY | O_CLOEXEC),
        .output = out,
        .errors = out,
        .setting = "NOTIFY_SOCKET", /* systemd must not take the child's messages for ours */
        .dir = dir != NULL && faccessat(AT_FDCWD, dir, X_OK, AT_EACCESS) == 0 ? dir : NULL,
        .dies_with_us = true,
    };
    int error = plan.input >= 0 ? ls_spawn(&plan, &child) : ENOENT;
    ls_file_close(plan.input);
    ls_file_close(out);
    if (error != 0) {
        return error == EACCES || error == EPERM ? LS_PROCESS_DENIED : EXIT_NOT_RUN;
    }
    return wait_for(child, output, has_result, grace_ms);
}

bool ls_process_host_is(const char *name)
{
    char host[256];

    if (gethostname(host, sizeof(host)) != 0) {
        return false;
    }
    host[sizeof(host) - 1] = '\0';
    return strcmp(host, name) == 0;
}
