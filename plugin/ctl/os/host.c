/* See host.h. */
#include "plugin/ctl/os/host.h"

#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <limits.h>
#include <net/if.h>
#include <netdb.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

bool ls_host_is_root(void)
{
    return geteuid() == 0;
}

void ls_host_name(char *out, size_t size)
{
    char name[HOST_NAME_MAX + 1] = "";

    (void)gethostname(name, sizeof(name) - 1);
    snprintf(out, size, "%.*s", (int)strcspn(name, "."), name);
}

bool ls_host_resolves(const char *host)
{
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *all = NULL;

    if (getaddrinfo(host, NULL, &hints, &all) != 0) {
        return false;
    }
    freeaddrinfo(all);
    return true;
}

bool ls_host_has_address(const char *host, const char *address)
{
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *all = NULL;
    bool found = false;

    if (getaddrinfo(host, NULL, &hints, &all) != 0) {
        return false;
    }
    for (const struct addrinfo *a = all; a != NULL && !found; a = a->ai_next) {
        char text[LS_HOST_SIZE];

        found = getnameinfo(a->ai_addr, a->ai_addrlen, text, sizeof(text), NULL, 0,
                            NI_NUMERICHOST) == 0 &&
                strcmp(text, address) == 0;
    }
    freeaddrinfo(all);
    return found;
}

static size_t addresses_of(const struct ifaddrs *all, int family, char (*out)[LS_HOST_SIZE],
                           size_t capacity)
{
    socklen_t size = family == AF_INET ? sizeof(struct sockaddr_in) : sizeof(struct sockaddr_in6);
    size_t count = 0;

    for (const struct ifaddrs *i = all; i != NULL; i = i->ifa_next) {
        char host[LS_HOST_SIZE];

        if (i->ifa_addr == NULL || i->ifa_addr->sa_family != family ||
            (i->ifa_flags & (IFF_UP | IFF_LOOPBACK)) != IFF_UP ||
            getnameinfo(i->ifa_addr, size, host, sizeof(host), NULL, 0, NI_NUMERICHOST) != 0 ||
            strncmp(host, "169.254.", 8) == 0 || strncmp(host, "fe80:", 5) == 0) {
            continue;
        }
        if (count < capacity) {
            memcpy(out[count], host, sizeof(host));
        }
        count++;
    }
    return count;
}

size_t ls_host_addresses(char (*out)[LS_HOST_SIZE], size_t capacity)
{
    struct ifaddrs *all;

    if (getifaddrs(&all) != 0) {
        return 0;
    }
    size_t count = addresses_of(all, AF_INET, out, capacity);
    count = count > 0 ? count : addresses_of(all, AF_INET6, out, capacity);
    freeifaddrs(all);
    return count;
}

/* ---- files ---- */

enum ls_rc ls_host_each_dir(const char *dir, void (*fn)(const char *name, void *ctx), void *ctx,
                            struct ls_error *err)
{
    struct dirent **entries;
    int count = scandir(dir, &entries, NULL, alphasort);

    if (count < 0) {
        return ls_error_errno(err, errno, "cannot read %s", dir);
    }
    for (int i = 0; i < count; i++) {
        const char *name = entries[i]->d_name;
        char path[PATH_MAX];
        struct stat st;

        snprintf(path, sizeof(path), "%s/%s", dir, name);
        /* What cannot be read may be one. */
        if (strcmp(name, ".") != 0 && strcmp(name, "..") != 0 &&
            (stat(path, &st) == 0 ? S_ISDIR(st.st_mode) : errno != ENOENT)) {
            fn(name, ctx);
        }
        free(entries[i]);
    }
    free((void *)entries);
    return LS_OK;
}

static enum ls_rc set_access(int fd, const char *path, unsigned mode, const char *owner,
                             struct ls_error *err)
{
    const struct passwd *user = owner != NULL ? getpwnam(owner) : NULL;

    if (owner != NULL && user == NULL) {
        return ls_error_set(err, LS_E_NOTFOUND, "there is no user %s for %s", owner, path);
    }
    if ((user != NULL && fchown(fd, user->pw_uid, user->pw_gid) != 0) || fchmod(fd, mode) != 0) {
        return ls_error_errno(err, errno, "cannot set the owner and mode of %s", path);
    }
    return LS_OK;
}

static enum ls_rc sync_parent(const char *path, struct ls_error *err)
{
    char parent[PATH_MAX];
    const char *slash = strrchr(path, '/');

    snprintf(parent, sizeof(parent), "%.*s/.", slash != NULL ? (int)(slash - path) : 1,
             slash != NULL ? path : ".");
    return ls_file_sync_dir(parent, err);
}

enum ls_rc ls_host_make_dir(const char *path, unsigned mode, const char *owner,
                            struct ls_error *err)
{
    enum ls_rc rc = ls_tree_make_dir(path, mode, err);

    if (rc != LS_OK) {
        return rc == LS_E_EXISTS ? LS_OK : rc;
    }
    int fd = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    rc = fd >= 0 ? set_access(fd, path, mode, owner, err)
                 : ls_error_errno(err, errno, "cannot open %s", path);
    ls_file_close(fd);
    return rc == LS_OK ? sync_parent(path, err) : rc;
}

enum ls_rc ls_host_put_file(const char *path, unsigned mode, const char *owner, const char *text,
                            struct ls_error *err)
{
    char fresh[PATH_MAX];

    snprintf(fresh, sizeof(fresh), "%s.new", path);
    (void)unlink(fresh);
    int fd = open(fresh, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (fd < 0) {
        return ls_error_errno(err, errno, "cannot create %s", fresh);
    }
    enum ls_rc rc = set_access(fd, fresh, mode, owner, err);
    rc = rc == LS_OK ? ls_file_write_at(fd, text, strlen(text), 0, fresh, err) : rc;
    if (rc == LS_OK && fsync(fd) != 0) {
        rc = ls_error_errno(err, errno, "cannot sync %s", fresh);
    }
    ls_file_close(fd);
    rc = rc == LS_OK ? ls_file_rename(fresh, path, err) : rc;
    if (rc != LS_OK) {
        (void)unlink(fresh);
    }
    return rc == LS_OK ? sync_parent(path, err) : rc;
}

enum ls_rc ls_host_put_link(const char *path, const char *target, struct ls_error *err)
{
    char fresh[PATH_MAX];

    snprintf(fresh, sizeof(fresh), "%s.new", path);
    (void)unlink(fresh);
    if (symlink(target, fresh) != 0) {
        return ls_error_errno(err, errno, "cannot create %s", fresh);
    }
    enum ls_rc rc = ls_file_rename(fresh, path, err);
    return rc == LS_OK ? sync_parent(path, err) : rc;
}

/* ---- programs ---- */

char *ls_host_find_program(const char *name)
{
    const char *path = getenv("PATH");
    char *dirs, *rest, *found = NULL;

    if (asprintf(&dirs, "%s:/usr/sbin:/usr/bin:/usr/libexec", path != NULL ? path : "") < 0) {
        return NULL;
    }
    for (char *dir = strtok_r(dirs, ":", &rest); dir != NULL && found == NULL;
         dir = strtok_r(NULL, ":", &rest)) {
        char file[PATH_MAX];

        snprintf(file, sizeof(file), "%s/%s", dir, name);
        found = dir[0] == '/' && access(file, X_OK) == 0 ? strdup(file) : NULL;
    }
    free(dirs);
    return found;
}

char *ls_host_own_program(void)
{
    return realpath("/proc/self/exe", NULL);
}

/* Detached, because a caller may wait for the end of a pipe that we have inherited. */

/* It has that name, and is no zombie. */
static bool is_named(const char *pid, const char *name)
{
    char path[PATH_MAX], line[128] = "", wanted[64];

    snprintf(path, sizeof(path), "/proc/%s/stat", pid);
    snprintf(wanted, sizeof(wanted), " (%s) ", name);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    const char *at = fd >= 0 && read(fd, line, sizeof(line) - 1) > 0 ? strstr(line, wanted) : NULL;
    ls_file_close(fd);
    return at != NULL && at[strlen(wanted)] != 'Z';
}

bool ls_host_is_process(int pid, const char *name)
{
    char number[16];

    snprintf(number, sizeof(number), "%d", pid);
    return pid > 0 && is_named(number, name);
}

int ls_host_find_process(const char *name, const char *dir)
{
    DIR *proc = opendir("/proc");
    int found = 0;

    for (const struct dirent *e; proc != NULL && found == 0 && (e = readdir(proc)) != NULL;) {
        int pid = (int)strtol(e->d_name, NULL, 10);
        char cwd[PATH_MAX];

        snprintf(cwd, sizeof(cwd), "/proc/%d/cwd/.", pid);
        if (pid > 0 && is_named(e->d_name, name) && (dir == NULL || ls_file_is_same(cwd, dir))) {
            found = pid;
        }
    }
    if (proc != NULL) {
        closedir(proc);
    }
    return found;
}

int ls_host_lock_holder(const char *path)
{
    struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    bool locked = fd >= 0 && fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;

    ls_file_close(fd);
    return !locked ? 0 : lock.l_pid > 0 ? lock.l_pid : -1;
}
