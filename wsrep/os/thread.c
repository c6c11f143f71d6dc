/* Threads, mutexes and condition variables over pthreads: see thread.h. */
#include "wsrep/os/thread.h"

#include "wsrep/base/assert.h"
#include "wsrep/os/clock.h"

#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

constexpr int64_t LOST_SIGNAL_US = 1'000'000;

void ls_mutex_init(ls_mutex *m)
{
    int rc = pthread_mutex_init(m, NULL);
    LS_ASSERT(rc == 0);
}

void ls_mutex_destroy(ls_mutex *m)
{
    int rc = pthread_mutex_destroy(m);
    LS_ASSERT(rc == 0);
}

void ls_mutex_lock(ls_mutex *m)
{
    int rc = pthread_mutex_lock(m);
    LS_ASSERT(rc == 0);
}

bool ls_mutex_try_lock(ls_mutex *m)
{
    return pthread_mutex_trylock(m) == 0;
}

void ls_mutex_unlock(ls_mutex *m)
{
    int rc = pthread_mutex_unlock(m);
    LS_ASSERT(rc == 0);
}

void ls_cond_init(ls_cond *c)
{
    pthread_condattr_t attr;
    int rc = pthread_condattr_init(&attr);
    LS_ASSERT(rc == 0);
    rc = pthread_condattr_setclock(&attr, CLOCK_MONOTONIC);
    LS_ASSERT(rc == 0);
    rc = pthread_cond_init(c, &attr);
    LS_ASSERT(rc == 0);
    pthread_condattr_destroy(&attr);
}

void ls_cond_destroy(ls_cond *c)
{
    int rc = pthread_cond_destroy(c);
    LS_ASSERT(rc == 0);
}

void ls_cond_wait(ls_cond *c, ls_mutex *m)
{
    int rc = pthread_cond_wait(c, m);
    LS_ASSERT(rc == 0);
}

bool ls_cond_wait_until(ls_cond *c, ls_mutex *m, int64_t deadline_us)
{
    struct timespec ts = {.tv_sec = deadline_us / 1000000,
                          .tv_nsec = (deadline_us % 1000000) * 1000};
    int rc = pthread_cond_timedwait(c, m, &ts);
    LS_ASSERT(rc == 0 || rc == ETIMEDOUT);
    return rc == 0;
}

void ls_cond_wait_turn(ls_cond *c, ls_mutex *m)
{
    ls_cond_wait_until(c, m, ls_clock_us() + LOST_SIGNAL_US);
}

void ls_cond_signal(ls_cond *c)
{
    int rc = pthread_cond_signal(c);
    LS_ASSERT(rc == 0);
}

void ls_cond_broadcast(ls_cond *c)
{
    int rc = pthread_cond_broadcast(c);
    LS_ASSERT(rc == 0);
}

void ls_thread_block_signals(sigset_t *old)
{
    static const int faults[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP};
    sigset_t most;

    sigfillset(&most);
    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        sigdelset(&most, faults[i]);
    }
    pthread_sigmask(SIG_SETMASK, &most, old);
}

bool ls_thread_start(ls_thread *t, const char *name, void *(*fn)(void *), void *arg)
{
    sigset_t old;
    int rc;

    ls_thread_block_signals(&old);
    rc = pthread_create(t, NULL, fn, arg);
    pthread_sigmask(SIG_SETMASK, &old, NULL);
    if (rc == 0) {
        pthread_setname_np(*t, name);
    }
    return rc == 0;
}

void ls_thread_join(ls_thread t)
{
    int rc = pthread_join(t, NULL);
    LS_ASSERT(rc == 0);
}

void ls_thread_detach(ls_thread t)
{
    int rc = pthread_detach(t);
    LS_ASSERT(rc == 0);
}

ls_thread ls_thread_current(void)
{
    return pthread_self();
}

int ls_thread_id(void)
{
    return gettid();
}

void ls_thread_sleep(int64_t us)
{
    struct timespec left = {.tv_sec = us / 1000000, .tv_nsec = us % 1000000 * 1000};

    while (nanosleep(&left, &left) != 0 && errno == EINTR) {
    }
}

void ls_thread_yield(void)
{
    sched_yield();
}

uint64_t ls_thread_disk_blocks(void)
{
    struct rusage used;

    return getrusage(RUSAGE_THREAD, &used) == 0 ? (uint64_t)(used.ru_inblock + used.ru_oublock) : 0;
}

unsigned ls_thread_cpu_count(void)
{
    cpu_set_t set;

    /* It fails only on a machine with more CPUs than the set can hold. */
    return sched_getaffinity(0, sizeof(set), &set) == 0 ? (unsigned)CPU_COUNT(&set) : CPU_SETSIZE;
}
