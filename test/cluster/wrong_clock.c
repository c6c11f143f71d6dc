/* Preloaded into lockstepctl: its wall clock is off by CLOCK_OFFSET seconds. */
#define _GNU_SOURCE
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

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
