/* Preloaded into a server: every sync of a file takes LS_SYNC_DELAY_US microseconds more, as on a
 * disk without a cache that survives a power cut. With LS_SYNC_SERIAL=1 those times do not
 * overlap. */
#include <dlfcn.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdlib.h>
#include <unistd.h>

#define EXPORT __attribute__((visibility("default")))

static useconds_t delay_us;
static bool serial;
static int (*real_fsync)(int fd);
static int (*real_fdatasync)(int fd);

__attribute__((constructor)) static void begin(void)
{
    const char *us = getenv("LS_SYNC_DELAY_US");
    const char *one = getenv("LS_SYNC_SERIAL");

    serial = one != NULL && *one == '1';
    delay_us = us != NULL ? (useconds_t)strtoul(us, NULL, 10) : 0;
    *(void **)&real_fsync = dlsym(RTLD_NEXT, "fsync");
    *(void **)&real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
}

/* In the order of arrival: a plain mutex would let one thread keep the disk. */
static void delay(void)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static pthread_cond_t ended = PTHREAD_COND_INITIALIZER;
    static volatile unsigned asked, served;

    if (!serial) {
        usleep(delay_us);
        return;
    }
    pthread_mutex_lock(&lock);
    for (unsigned turn = asked++; turn != served;) {
        pthread_cond_wait(&ended, &lock);
    }
    pthread_mutex_unlock(&lock);
    usleep(delay_us);
    pthread_mutex_lock(&lock);
    served++;
    pthread_cond_broadcast(&ended);
    pthread_mutex_unlock(&lock);
}

EXPORT int fsync(int fd)
{
    delay();
    return real_fsync(fd);
}

EXPORT int fdatasync(int fd)
{
    delay();
    return real_fdatasync(fd);
}
