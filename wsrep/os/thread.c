/* See thread.h. */
#include "wsrep/os/thread.h"

#include "wsrep/base/assert.h"
#include "wsrep/os/clock.h"

#include <errno.h>
#include <limits.h>
#include <linux/futex.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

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

/* glibc's condition variables cost a further system call after each wait, because they mark the
 * mutex as contended. Before 2.41 they also lose a signal now and then (its bug 25847).
 *
 * A waiter reads `signals` and then raises `sleepers`; a signal lowers `sleepers` and then raises
 * `signals`. So a waiter whose count a signal has taken either does not fall asleep, or is among
 * those of which the kernel wakes one. A wait that ends otherwise leaves its count behind, which
 * costs a later signal one system call. */

void ls_cond_init(ls_cond *c)
{
    atomic_init(&c->signals, 0);
    atomic_init(&c->sleepers, 0);
}

void ls_cond_destroy(ls_cond *c)
{
    (void)c; /* the kernel keeps nothing for a futex without waiters */
}

/* Returns false if the deadline has passed. NULL: there is none. */
static bool await_signal(ls_cond *c, ls_mutex *m, const struct timespec *deadline)
{
    const uint32_t seen = atomic_load(&c->signals);

    atomic_fetch_add(&c->sleepers, 1);
    ls_mutex_unlock(m);
    int error;
    do {
        error = syscall(SYS_futex, &c->signals, FUTEX_WAIT_BITSET_PRIVATE, seen, deadline, NULL,
                        FUTEX_BITSET_MATCH_ANY) == 0
                    ? 0
                    : errno;
    } while (error == EINTR);
    LS_ASSERT(error == 0 || error == EAGAIN || error == ETIMEDOUT);
    ls_mutex_lock(m);
    return error != ETIMEDOUT;
}

void ls_cond_wait(ls_cond *c, ls_mutex *m)
{
    (void)await_signal(c, m, NULL);
}

bool ls_cond_wait_until(ls_cond *c, ls_mutex *m, int64_t deadline_us)
{
    const int64_t us = deadline_us > 0 ? deadline_us : 0;

    return await_signal(c, m, &(struct timespec){us / 1'000'000, us % 1'000'000 * 1000});
}

/* Counts a signal if a thread may be waiting, and returns whether it has. */
static bool count_signal(ls_cond *c)
{
    uint64_t sleepers = atomic_load(&c->sleepers);

    while (sleepers > 0 && !atomic_compare_exchange_weak(&c->sleepers, &sleepers, sleepers - 1)) {
    }
    if (sleepers > 0) {
        atomic_fetch_add(&c->signals, 1);
    }
    return sleepers > 0;
}

/* The kernel does not read the word. If its memory has another use by now, a waiter there wakes up
 * without cause, which every user of a futex expects. */
static void wake(const _Atomic uint32_t *word, int count)
{
    (void)syscall(SYS_futex, word, FUTEX_WAKE_PRIVATE, count);
}

void ls_cond_signal(ls_cond *c)
{
    if (count_signal(c)) {
        wake(&c->signals, 1);
    }
}

void ls_cond_signal_and_unlock(ls_cond *c, ls_mutex *m)
{
    const _Atomic uint32_t *word = count_signal(c) ? &c->signals : NULL;

    ls_mutex_unlock(m);
    if (word != NULL) {
        wake(word, 1);
    }
}

void ls_cond_broadcast(ls_cond *c)
{
    if (atomic_load(&c->sleepers) > 0 && atomic_exchange(&c->sleepers, 0) > 0) {
        atomic_fetch_add(&c->signals, 1);
        wake(&c->signals, INT_MAX);
    }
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
