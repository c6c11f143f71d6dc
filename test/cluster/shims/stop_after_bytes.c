/* Loaded before a server: stops it (SIGSTOP) in the middle of moving a large write-set. The file
 * stop_after in the data directory has a kind of call (allocate, write, send or receive), a part of
 * the descriptor's path, and a number of bytes. The file is removed when they are reached. */
#define _GNU_SOURCE
#include "../fd_path.h"

#include <dlfcn.h>
#include <errno.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/types.h>

static _Atomic long counted;

static ssize_t count(const char *kind, int fd, ssize_t bytes)
{
    char wanted[16], part[64], most[24], path[PATH_MAX];
    const int saved = errno;
    FILE *f = bytes >= 4096 ? fopen("stop_after", "re") : NULL;

    if (f != NULL) {
        const int fields = fscanf(f, "%15s %63s %23s", wanted, part, most);

        fclose(f);
        fd_path(fd, path);
        if (fields == 3 && strcmp(kind, wanted) == 0 && strstr(path, part) != NULL &&
            atomic_fetch_add(&counted, bytes) + bytes >= strtol(most, NULL, 10) &&
            unlink("stop_after") == 0) {
            raise(SIGSTOP);
        }
    }
    errno = saved;
    return bytes;
}

/* Each of these calls has a descriptor and at most three words more. */
#define NEXT(name) ((long (*)(int, long, long, long))dlsym(RTLD_NEXT, #name))
#define COUNTED(name, kind)                                                                        \
    long counted_##name(int fd, long a, long b, long c) __asm__(#name);                            \
    long counted_##name(int fd, long a, long b, long c)                                            \
    {                                                                                              \
        return count(kind, fd, NEXT(name)(fd, a, b, c));                                           \
    }

COUNTED(pwrite, "write")
COUNTED(pwrite64, "write")
COUNTED(pwritev, "write")
COUNTED(pwritev64, "write")
COUNTED(send, "send")
COUNTED(sendmsg, "send")
COUNTED(recv, "receive")

int fallocate64(int fd, int mode, off_t offset, off_t size)
{
    const int rc = (int)NEXT(fallocate64)(fd, mode, offset, size);

    count("allocate", fd, rc == 0 ? size : 0);
    return rc;
}

int fallocate(int fd, int mode, off_t offset, off_t size) __attribute__((alias("fallocate64")));
