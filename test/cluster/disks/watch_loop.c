/* Loaded before a server. While there is a file slow_reads in the data directory, each read of the
 * write-set log takes 20 ms more. The file loop_watch there gets a line "read THREAD" for each of
 * those, and "turn BYTES" for each turn of the thread ls-engine in which that has copied, written,
 * sent or freed more than 1 MiB. */
#define _GNU_SOURCE
#undef _FORTIFY_SOURCE
#include "../fd_path.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <malloc.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/uio.h>

#define READ_US 20000
#define NOTED_BYTES ((size_t)1 << 20)
#define NEXT(name) ((typeof(name) *)dlsym(RTLD_NEXT, #name))

static __thread size_t turn_bytes __attribute__((tls_model("initial-exec")));

void __libc_free(void *block);

static void note(const char *what, const char *value)
{
    int fd = open("loop_watch", O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644);

    dprintf(fd, "%s %s\n", what, value);
    close(fd);
}

static void end_turn(void)
{
    char text[32] = "";

    if (turn_bytes > NOTED_BYTES && prctl(PR_GET_NAME, text) == 0 &&
        strcmp(text, "ls-engine") == 0) {
        snprintf(text, sizeof(text), "%zu", turn_bytes);
        note("turn", text);
    }
    turn_bytes = 0;
}

static ssize_t counted(ssize_t bytes)
{
    turn_bytes += bytes > 0 ? (size_t)bytes : 0;
    return bytes;
}

int epoll_wait(int fd, struct epoll_event *events, int count, int timeout)
{
    end_turn();
    return NEXT(epoll_wait)(fd, events, count, timeout);
}

int epoll_pwait(int fd, struct epoll_event *events, int count, int timeout, const sigset_t *mask)
{
    end_turn();
    return NEXT(epoll_pwait)(fd, events, count, timeout, mask);
}

/* The check of the newest segment's first bytes, once a second, is not for another node. */
ssize_t pread64(int fd, void *buf, size_t size, off64_t offset)
{
    char path[PATH_MAX], thread[16] = "";

    fd_path(fd, path);
    if (strstr(path, "/lockstep-0") != NULL && size > 8 && access("slow_reads", F_OK) == 0) {
        prctl(PR_GET_NAME, thread);
        note("read", thread);
        usleep(READ_US);
    }
    return counted(NEXT(pread64)(fd, buf, size, offset));
}

ssize_t pread(int fd, void *buf, size_t size, off_t offset)
{
    return pread64(fd, buf, size, offset);
}

ssize_t pwritev64(int fd, const struct iovec *pieces, int count, off64_t offset)
{
    return counted(NEXT(pwritev64)(fd, pieces, count, offset));
}

ssize_t pwritev(int fd, const struct iovec *pieces, int count, off_t offset)
{
    return pwritev64(fd, pieces, count, offset);
}

ssize_t sendmsg(int fd, const struct msghdr *message, int flags)
{
    return counted(NEXT(sendmsg)(fd, message, flags));
}

void *memcpy(void *to, const void *from, size_t size)
{
    turn_bytes += size;
    return memmove(to, from, size);
}

void free(void *block)
{
    turn_bytes += block != NULL ? malloc_usable_size(block) : 0;
    __libc_free(block);
}
