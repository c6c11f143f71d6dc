/* Spawns a shell command, and switches the user of file access. */
#include "plugin/ctl/os/admin.h"

#include "wsrep/os/spawn.h"

#include <errno.h>
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum ls_rc ls_service_run_shell(const char *command, struct ls_error *err)
{
    struct ls_spawn_plan plan = {.argv = (const char *[]){"sh", "-c", command, NULL},
                                 .program = "/bin/sh",
                                 .input = STDIN_FILENO,
                                 .output = STDERR_FILENO,
                                 .errors = STDERR_FILENO};
    int pid, error = ls_spawn(&plan, &pid);

    if (error != 0) {
        return ls_error_errno(err, error, "cannot run /bin/sh");
    }
    int status = ls_spawn_wait(pid);
    if (status == -1) {
        return ls_error_errno(err, errno, "cannot wait for '%.200s'", command);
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
