/* Preloaded into all processes of a host: the server and our programs get a thread that writes the
 * bytes that malloc has handed out to /var/log/heap/PID. Resident memory alone would hide a small
 * leak, which first fills the free space of the heap.
 *
 * With LONG_RUN_EXACT_MEMORY, their resident memory follows what is allocated: a ring of fixed size
 * counts whole from the start, and the free pages inside the heap do not count. */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define PERIOD_S 7

static bool is_exact;

void *glibc_calloc(size_t count, size_t size) __asm__("__libc_calloc");

void *calloc(size_t nmemb, size_t size)
{
    void *block = glibc_calloc(nmemb, size);

    if (is_exact && block != NULL) {
        explicit_bzero(block, nmemb * size);
    }
    return block;
}

static void *keep_reporting(void *unused)
{
    char path[64];

    (void)snprintf(path, sizeof path, "/var/log/heap/%d", (int)getpid());
    for (;;) {
        sleep(PERIOD_S);
        if (is_exact) {
            malloc_trim(0);
        }
        const struct mallinfo2 heap = mallinfo2();
        const int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0666);

        if (fd >= 0) {
            fchmod(fd, 0666); /* the program may change its user */
            /* A fixed width needs no truncation, in which a reader would find the file empty. */
            dprintf(fd, "%20zu\n", heap.uordblks + heap.hblkhd);
            close(fd);
        }
    }
    return unused;
}

__attribute__((constructor)) static void start_reporting(void)
{
    const char *name = program_invocation_short_name;
    sigset_t all, before;
    pthread_t thread;

    if (strcmp(name, "mariadbd") != 0 && strcmp(name, "garbd") != 0 &&
        strstr(name, "lockstep") == NULL) {
        return;
    }
    is_exact = getenv("LONG_RUN_EXACT_MEMORY") != NULL;
    /* The thread must take no signal that the program waits for. */
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    pthread_create(&thread, NULL, keep_reporting, NULL);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
}
