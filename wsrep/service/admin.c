/* Spawns a shell command, and switches the user of file access. */
#include "wsrep/service/admin.h"

#include <errno.h>
#include <signal.h>
#include <spawn.h>
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/* The child must not inherit our blocked and ignored signals, or a server that it starts could not
 * be stopped. */
static int spawn_shell(const char *command, pid_t *pid)
{
    const char *argv[] = {"sh", "-c", command, NULL};
    posix_spawn_file_actions_t files;
    posix_spawnattr_t attributes;
    sigset_t signals;
    int error;

    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_adddup2(&files, STDERR_FILENO, STDOUT_FILENO);
    posix_spawnattr_init(&attributes);
    sigemptyset(&signals);
    posix_spawnattr_setsigmask(&attributes, &signals);
    sigaddset(&signals, SIGPIPE);
    posix_spawnattr_setsigdefault(&attributes, &signals);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
    error = posix_spawn(pid, "/bin/sh", &files, &attributes, (char *const *)argv, environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&files);
    return error;
}

enum ls_rc ls_service_run_shell(const char *command, struct ls_error *err)
{
    pid_t pid;
    int status, error = spawn_shell(command, &pid);

    if (error != 0) {
        return ls_error_errno(err, error, "cannot run /bin/sh");
    }
    while (waitpid(pid, &status, 0) < 0) {
        if (errno != EINTR) {
            return ls_error_errno(err, errno, "cannot wait for '%.200s'", command);
        }
    }
    if (WIFEXITED(status) && WEXITSTATUS(status) == 0) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_IO, "'%.300s' ended with %s %d", command,
                        WIFEXITED(status) ? "exit status" : "signal",
                        WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status));
}

enum ls_rc ls_service_act_as_owner(const char *dir, struct ls_error *err)
{
    struct stat st;

    if (stat(dir, &st) != 0) {
        return ls_error_errno(err, errno, "%.300s", dir);
    }
    if (geteuid() == 0) {
        setfsgid(st.st_gid);
        setfsuid(st.st_uid);
    } else if (st.st_uid != geteuid() && st.st_uid != 0) { /* a container's volume is root's */
        return ls_error_set(err, LS_E_IO, "%.300s belongs to another user: run this as root", dir);
    }
    return LS_OK;
}

void ls_service_act_as_self(void)
{
    setfsuid(geteuid());
    setfsgid(getegid());
}
