/* See watch.h. */
#include "wsrep/os/watch.h"

#include <errno.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/ioctl.h>
#include <unistd.h>

#define EVENTS (IN_CREATE | IN_DELETE | IN_MOVED_FROM | IN_MOVED_TO | IN_ONLYDIR)

enum ls_rc ls_watch_open(int *fd, struct ls_error *err)
{
    *fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
    return *fd >= 0 ? LS_OK : ls_error_errno(err, errno, "cannot open an inotify instance");
}

enum ls_rc ls_watch_add(int fd, const char *path, enum ls_watch_extra extra, int *directory,
                        struct ls_error *err)
{
    static const uint32_t more[] = {[LS_WATCH_OWN_MOVE] = IN_MOVE_SELF,
                                    [LS_WATCH_WRITES] = IN_MODIFY | IN_CLOSE_WRITE};

    *directory = inotify_add_watch(fd, path, EVENTS | more[extra]);
    if (*directory >= 0) {
        return LS_OK;
    }
    if (errno == ENOENT || errno == ENOTDIR || errno == EACCES || errno == ELOOP) {
        return ls_error_set(err, LS_E_NOTFOUND, "%s is no readable directory", path);
    }
    return errno == ENOSPC ? ls_error_set(err, LS_E_TOOBIG, "no inotify watch is left for %s", path)
                           : ls_error_errno(err, errno, "cannot watch %s", path);
}

bool ls_watch_is_empty(int fd)
{
    int size;

    return ioctl(fd, FIONREAD, &size) == 0 && size == 0;
}

static enum ls_watch_event event_of(uint32_t mask)
{
    switch (mask & ~(uint32_t)IN_ISDIR) {
    case IN_CREATE:
        return LS_WATCH_CREATED;
    case IN_MOVED_TO:
        return LS_WATCH_MOVED_IN;
    case IN_DELETE:
    case IN_MOVED_FROM:
        return LS_WATCH_REMOVED;
    case IN_MODIFY:
        return LS_WATCH_WRITTEN;
    case IN_CLOSE_WRITE:
        return LS_WATCH_CLOSED;
    case IN_IGNORED:
        return LS_WATCH_ENDED;
    default:
        return LS_WATCH_LOST;
    }
}

void ls_watch_read(int fd, ls_watch_fn *fn, void *ctx)
{
    char buffer[4096];
    struct inotify_event e;
    ssize_t size;

    while ((size = read(fd, buffer, sizeof(buffer))) > 0 || (size < 0 && errno == EINTR)) {
        for (ssize_t at = 0; at < size; at += (ssize_t)(sizeof(e) + e.len)) {
            memcpy(&e, buffer + at, sizeof(e));
            fn(ctx, e.wd, event_of(e.mask), e.len > 0 ? buffer + at + sizeof(e) : "",
               (e.mask & IN_ISDIR) != 0);
        }
    }
    if (size == 0 || errno != EAGAIN) {
        fn(ctx, -1, LS_WATCH_LOST, "", false);
    }
}
