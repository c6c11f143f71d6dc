/* Loaded before a server: while there is a file lag_sync beside it, each sync of the
 * write-set log takes 0.7 s more, as on a disk that has other things to do. The other files are not
 * held up, nor is the log written later: only what a power cut takes of it is more. If that file
 * is not empty, the syncs wait until it is gone. */
#define _GNU_SOURCE
#include "fd_path.h"

#include <dlfcn.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define LAG_US 700000 /* less than what the node takes for a disk that stands still */

/* The size of that file; -1: this sync is not held up. */
static off_t lag_size(int fd)
{
    struct stat st;
    char path[PATH_MAX];

    fd_path(fd, path);
    char *name = strrchr(path, '/');
    if (name == NULL || strstr(name, "/lockstep-") == NULL || strstr(name, "-identity.") != NULL) {
        return -1;
    }
    memcpy(name, "/lag_sync", sizeof("/lag_sync"));
    return stat(path, &st) == 0 ? st.st_size : -1;
}

int fdatasync(int fd)
{
    int (*next)(int) = (int (*)(int))dlsym(RTLD_NEXT, "fdatasync");

    while (lag_size(fd) > 0) {
        usleep(LAG_US / 100);
    }
    if (lag_size(fd) == 0) {
        usleep(LAG_US);
    }
    return next(fd);
}
