/* Spawns a shell command, and switches the user of file access. */
#include "plugin/ctl/os/admin.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"
#include "wsrep/os/spawn.h"
#include "wsrep/os/thread.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <libgen.h>
#include <limits.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <sys/xattr.h>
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

/* ---- users ---- */

#define GROUPS_MAX 64

struct user {
    struct passwd entry;
    char texts[4096];
};

struct call {
    struct user user;
    void (*fn)(const char *user, void *ctx);
    void *ctx;
    bool is_done;
};

static bool find_user(uid_t uid, struct user *out)
{
    struct passwd *found = NULL;

    return getpwuid_r(uid, &out->entry, out->texts, sizeof(out->texts), &found) == 0 &&
           found != NULL;
}

char *ls_user_home(void)
{
    const char *home = getenv("HOME");
    struct user own;

    if (home == NULL && find_user(geteuid(), &own)) {
        home = own.entry.pw_dir;
    }
    return home != NULL ? ls_strdup(home) : NULL;
}

/* The C library's functions would change all threads. The real user stays, so that the other one
 * can neither signal nor trace this thread. */
static bool become(const struct passwd *user)
{
    gid_t groups[GROUPS_MAX];
    int count = GROUPS_MAX;

    return getgrouplist(user->pw_name, user->pw_gid, groups, &count) >= 0 &&
           syscall(SYS_setgroups, count, groups) == 0 &&
           syscall(SYS_setresgid, -1, user->pw_gid, -1) == 0 &&
           syscall(SYS_setresuid, -1, user->pw_uid, -1) == 0;
}

static void *run(void *arg)
{
    struct call *c = arg;

    if (geteuid() == c->user.entry.pw_uid || become(&c->user.entry)) {
        c->fn(c->user.entry.pw_name, c->ctx);
        c->is_done = true;
    }
    return NULL;
}

bool ls_user_call_as_owner(const char *path, void (*fn)(const char *user, void *ctx), void *ctx)
{
    struct call c = {.fn = fn, .ctx = ctx};
    struct stat st;
    ls_thread thread;

    if (stat(path, &st) == 0 && find_user(st.st_uid, &c.user) &&
        ls_thread_start(&thread, "ls-as-owner", run, &c)) {
        ls_thread_join(thread);
    }
    return c.is_done;
}

/* ---- files of other users ---- */

/* Writes a temporary file beside the target, and renames it. */

#define ATTRIBUTE_MAX 65536 /* Linux's limit */

/* The new file may have inherited an attribute that the old one lacks. */
static bool copy_attribute(int fd, const char *path, const char *name)
{
    char *value = malloc(ATTRIBUTE_MAX);
    ssize_t size = value != NULL ? lgetxattr(path, name, value, ATTRIBUTE_MAX) : -1;
    bool ok = size >= 0 ? fsetxattr(fd, name, value, (size_t)size, 0) == 0
                        : errno == ENOTSUP ||
                              (errno == ENODATA &&
                               (fgetxattr(fd, name, NULL, 0) < 0 || fremovexattr(fd, name) == 0));
    int error = errno;

    free(value);
    errno = error;
    return ok;
}

static enum ls_rc fill(int fd, const char *path, const struct stat *like, const void *data,
                       size_t size, struct ls_error *err)
{
    if (fchown(fd, like->st_uid, like->st_gid) != 0 || fchmod(fd, like->st_mode & 0777) != 0) {
        return ls_error_errno(err, errno, "cannot keep the owner and mode of %.300s", path);
    }
    if (!copy_attribute(fd, path, "system.posix_acl_access") ||
        !copy_attribute(fd, path, "security.selinux")) {
        return ls_error_errno(err, errno, "cannot keep the ACL or the SELinux label of %.300s",
                              path);
    }
    enum ls_rc rc = ls_file_write_at(fd, data, size, 0, path, err);
    return rc == LS_OK ? ls_file_sync_data(fd, path, err) : rc;
}

enum ls_rc ls_service_edit_file(const char *path, bool follow, const void *data, size_t size,
                                struct ls_error *err)
{
    char real[PATH_MAX], temp[PATH_MAX + 8];
    struct stat st;

    if (follow && realpath(path, real) != NULL) {
        path = real;
    }
    if (lstat(path, &st) != 0) {
        return ls_error_errno(err, errno, "%.300s", path);
    }
    if (!S_ISREG(st.st_mode)) {
        return ls_error_set(err, LS_E_INVAL, "%.300s is not a regular file", path);
    }
    snprintf(temp, sizeof(temp), "%s.XXXXXX", path);
    int fd = mkostemp(temp, O_CLOEXEC);
    if (fd < 0) {
        return ls_error_errno(err, errno, "cannot create a file beside %.300s", path);
    }
    enum ls_rc rc = fill(fd, path, &st, data, size, err);
    ls_file_close(fd);
    if (rc == LS_OK) {
        rc = ls_file_rename(temp, path, err);
    }
    if (rc != LS_OK) {
        (void)unlink(temp);
        return rc;
    }
    return ls_file_sync_dir(dirname(temp), err);
}

bool ls_service_is_locked(const char *path)
{
    struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    bool locked = fd >= 0 && fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;

    if (fd >= 0) {
        close(fd);
    }
    return locked;
}
