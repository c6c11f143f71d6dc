/* Preloaded into all processes of a host: their wall clock is off by CLOCK_OFFSET seconds. The
 * kernel's is right, so deadlines are shifted back. */
#define _GNU_SOURCE
#include <pthread.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define UPTIME_MAX_S 1000000000 /* a later deadline is by the wall clock */

static long offset_s;

__attribute__((constructor)) static void read_offset(void)
{
    const char *text = getenv("CLOCK_OFFSET");

    offset_s = text != NULL ? strtol(text, NULL, 10) : 0;
}

int clock_gettime(clockid_t clock, struct timespec *out)
{
    int rc = (int)syscall(SYS_clock_gettime, clock, out);

    if (rc == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
        out->tv_sec += offset_s;
    }
    return rc;
}

int gettimeofday(struct timeval *out, void *zone)
{
    int rc = (int)syscall(SYS_gettimeofday, out, zone);

    out->tv_sec += offset_s;
    return rc;
}

time_t time(time_t *out)
{
    struct timespec now = {};

    clock_gettime(CLOCK_REALTIME, &now);
    if (out != NULL) {
        *out = now.tv_sec;
    }
    return now.tv_sec;
}

int pthread_cond_timedwait(pthread_cond_t *cond, pthread_mutex_t *mutex,
                           const struct timespec *until)
{
    struct timespec real = *until;

    if (real.tv_sec < UPTIME_MAX_S) {
        return pthread_cond_clockwait(cond, mutex, CLOCK_MONOTONIC, &real);
    }
    real.tv_sec -= offset_s;
    return pthread_cond_clockwait(cond, mutex, CLOCK_REALTIME, &real);
}
