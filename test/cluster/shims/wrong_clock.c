/* Preloaded into lockstepctl or a server: its wall clock is off by CLOCK_OFFSET seconds. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define WALL_MIN_S 1000000000 /* no uptime is so long */

static long offset_s;

__attribute__((constructor)) static void spare_children(void)
{
    const char *text = getenv("CLOCK_OFFSET");

    offset_s = text != NULL ? strtol(text, NULL, 10) : 0;
    unsetenv("LD_PRELOAD");
}

int clock_gettime(clockid_t clock, struct timespec *out)
{
    int rc = (int)syscall(SYS_clock_gettime, clock, out);

    out->tv_sec += rc == 0 && clock == CLOCK_REALTIME ? offset_s : 0;
    return rc;
}

/* The kernel waits by the right clock. */
int pthread_cond_timedwait(pthread_cond_t *cond, pthread_mutex_t *mutex,
                           const struct timespec *deadline)
{
    static typeof(pthread_cond_timedwait) *_Atomic usual;
    struct timespec right = *deadline;

    if (usual == NULL) {
        usual = (typeof(pthread_cond_timedwait) *)dlsym(RTLD_NEXT, "pthread_cond_timedwait");
    }
    right.tv_sec -= right.tv_sec > WALL_MIN_S ? offset_s : 0;
    return usual(cond, mutex, &right);
}
