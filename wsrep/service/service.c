/* See service.h. */
#include "wsrep/service/service.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/thread.h"
#include "wsrep/os/tree.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

/* ---- the log ---- */

/* The log of a service: a file that can be reopened, stderr or syslog. */

static ls_mutex lock = LS_MUTEX_STATIC;
static FILE *file; /* NULL: stderr */
static char *file_path;

static void write_line(enum ls_logger_level level, const char *text)
{
    static const char *const names[] = {"FATAL", "ERROR", "WARN", "INFO", "DEBUG"};
    struct timeval now;
    struct tm tm;
    char date[40];

    gettimeofday(&now, NULL);
    localtime_r(&now.tv_sec, &tm);
    strftime(date, sizeof(date), "%Y-%m-%d %H:%M:%S", &tm);
    ls_mutex_lock(&lock);
    fprintf(file != NULL ? file : stderr, "%s.%03d %5s: %s\n", date, (int)(now.tv_usec / 1000),
            names[level <= LS_LOGGER_DEBUG ? level : LS_LOGGER_DEBUG], text);
    fflush(file != NULL ? file : stderr);
    ls_mutex_unlock(&lock);
}

static void write_syslog(enum ls_logger_level level, const char *text)
{
    static const int priorities[] = {LOG_CRIT, LOG_ERR, LOG_WARNING, LOG_INFO, LOG_DEBUG};

    syslog(priorities[level <= LS_LOGGER_DEBUG ? level : LS_LOGGER_DEBUG], "%s", text);
}

enum ls_rc ls_service_log_file(const char *path, struct ls_error *err)
{
    char *copy = path != NULL ? strdup(path) : NULL;
    FILE *f = copy != NULL ? fopen(copy, "ae") : NULL;

    if (path != NULL && f == NULL) {
        free(copy);
        return ls_error_set(err, LS_E_IO, "cannot open the log file '%.200s': %s", path,
                            strerror(errno));
    }
    ls_mutex_lock(&lock);
    if (file != NULL) {
        fclose(file);
    }
    file = f;
    free(file_path);
    file_path = copy;
    ls_mutex_unlock(&lock);
    ls_logger_set_sink(write_line);
    return LS_OK;
}

void ls_service_log_syslog(const char *ident)
{
    openlog(ident, LOG_PID, LOG_DAEMON);
    ls_logger_set_sink(write_syslog);
}

void ls_service_log_reopen(void)
{
    FILE *f;

    ls_mutex_lock(&lock);
    f = file_path != NULL ? fopen(file_path, "ae") : NULL;
    if (f != NULL) {
        fclose(file);
        file = f;
    }
    ls_mutex_unlock(&lock);
}

/* ---- signals ---- */

/* Delivers SIGTERM, SIGINT and SIGHUP to a callback, on a thread of its own. */

static void (*handler)(void *ctx, enum ls_service_signal signal);
static void *handler_ctx;

static sigset_t ours(void)
{
    sigset_t set;

    sigemptyset(&set);
    sigaddset(&set, SIGTERM);
    sigaddset(&set, SIGINT);
    sigaddset(&set, SIGHUP);
    return set;
}

static void *wait_for_signals(void *arg)
{
    sigset_t set = ours();
    int number;

    for (;;) {
        if (sigwait(&set, &number) == 0) {
            handler(handler_ctx, number == SIGHUP ? LS_SERVICE_RELOAD : LS_SERVICE_END);
        }
    }
    return NULL;
}

enum ls_rc ls_service_signals_start(void (*fn)(void *ctx, enum ls_service_signal signal), void *ctx,
                                    struct ls_error *err)
{
    sigset_t set = ours();
    ls_thread thread;

    pthread_sigmask(SIG_BLOCK, &set, NULL);
    signal(SIGPIPE, SIG_IGN);
    handler = fn;
    handler_ctx = ctx;
    if (!ls_thread_start(&thread, "ls-signals", wait_for_signals, NULL)) {
        return ls_error_set(err, LS_E_NOMEM,
                            "cannot create a thread: check the limits on processes and memory");
    }
    return LS_OK; /* it ends with the process */
}

bool ls_service_ignores_hangup(void)
{
    struct sigaction action;

    return sigaction(SIGHUP, NULL, &action) == 0 && action.sa_handler == SIG_IGN;
}

/* ---- the background ---- */

/* Forks a daemon, and keeps its starter waiting until it is ready or has failed. */

static int ready_fd = -1;

/* The parent: exits when the service reports that it is ready, or with the status of a child that
 * has exited. */
[[noreturn]] static void wait_for_child(pid_t child, int fd)
{
    char byte;
    int status;
    ssize_t n;

    do {
        n = read(fd, &byte, 1);
    } while (n < 0 && errno == EINTR);
    if (n == 1) {
        _exit(0);
    }
    while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    _exit(WIFEXITED(status) && WEXITSTATUS(status) != 0 ? WEXITSTATUS(status) : 1);
}

enum ls_rc ls_service_background(const char *dir, struct ls_error *err)
{
    int fds[2];
    pid_t child;

    if (pipe2(fds, O_CLOEXEC) != 0 || (child = fork()) < 0) {
        return ls_error_set(err, LS_E_IO, "cannot start the background process: %s",
                            strerror(errno));
    }
    if (child > 0) {
        close(fds[1]);
        wait_for_child(child, fds[0]);
    }
    close(fds[0]);
    ready_fd = fds[1];
    /* No second fork: it would only keep a terminal that is opened later from becoming the
     * controlling one, and we open none. */
    setsid();
    umask(027);
    if (chdir(dir) != 0) {
        return ls_error_set(err, LS_E_IO, "cannot change to the directory '%.200s': %s", dir,
                            strerror(errno));
    }
    return LS_OK;
}

void ls_service_background_ready(void)
{
    int null;

    if (ready_fd < 0) {
        return;
    }
    null = open("/dev/null", O_RDWR | O_CLOEXEC);
    for (int fd = 0; null >= 0 && fd < 3; fd++) {
        dup2(null, fd);
    }
    close(null);
    if (write(ready_fd, "r", 1) != 1) {
        /* the parent has exited, so nothing waits for this */
    }
    close(ready_fd);
    ready_fd = -1;
}

/* ---- the directory ---- */

/* Creates and checks the working directory of a service. */

enum ls_rc ls_service_own_dir(const char *path, struct ls_error *err)
{
    char part[PATH_MAX];
    size_t size = strlen(path);
    struct stat st;

    if (size == 0 || size >= sizeof(part)) {
        return ls_error_set(err, LS_E_INVAL, "'%.100s' is empty or too long for a directory name",
                            path);
    }
    for (size_t i = 1; i <= size; i++) {
        if (path[i] != '/' && path[i] != '\0') {
            continue;
        }
        memcpy(part, path, i);
        part[i] = '\0';
        (void)ls_tree_make_dir(part, 0750, NULL); /* stat() below reports any failure */
    }
    if (stat(path, &st) != 0) {
        return ls_error_set(err, LS_E_IO, "cannot create or access the directory '%.200s': %s",
                            path, strerror(errno));
    }
    if (!S_ISDIR(st.st_mode)) {
        return ls_error_set(err, LS_E_IO, "'%.200s' is not a directory", path);
    }
    if (access(path, R_OK | W_OK | X_OK) != 0) {
        return ls_error_set(err, LS_E_IO, "cannot write to the directory '%.200s': %s", path,
                            strerror(errno));
    }
    return LS_OK;
}

enum ls_rc ls_service_temp_dir(char **path, struct ls_error *err)
{
    const char *base = getenv("TMPDIR");

    if (asprintf(path, "%s/lockstep-XXXXXX", base != NULL && base[0] == '/' ? base : "/var/tmp") <
        0) {
        *path = NULL;
        return ls_error_set(err, LS_E_NOMEM, "out of memory");
    }
    if (mkdtemp(*path) == NULL) {
        (void)ls_error_set(err, LS_E_IO,
                           "cannot create the temporary directory '%.200s' (set TMPDIR): %s", *path,
                           strerror(errno));
        free(*path);
        *path = NULL;
        return LS_E_IO;
    }
    return LS_OK;
}

void ls_service_remove_dir(const char *path)
{
    (void)rmdir(path);
}

char *ls_service_absolute(const char *path)
{
    char cwd[PATH_MAX];
    char *out;

    if (path[0] == '/') {
        return strdup(path);
    }
    if (getcwd(cwd, sizeof(cwd)) == NULL || asprintf(&out, "%s/%s", cwd, path) < 0) {
        return NULL;
    }
    return out;
}
