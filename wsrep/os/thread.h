/* Threads and mutexes, on pthreads, and condition variables, on futexes. Errors are assertions,
 * since each of them is a bug of ours. Timed waits use the monotonic clock. */
#ifndef LS_OS_THREAD_H
#define LS_OS_THREAD_H

#include <pthread.h>
#include <signal.h>
#include <stdint.h>

typedef pthread_mutex_t ls_mutex;
typedef struct {
    _Atomic uint32_t signals;  /* the futex; it counts those that may have had a waiter */
    _Atomic uint64_t sleepers; /* no fewer than the waits that no signal has ended */
} ls_cond;
typedef pthread_t ls_thread;

#define LS_MUTEX_STATIC PTHREAD_MUTEX_INITIALIZER
#define LS_COND_STATIC                                                                             \
    {                                                                                              \
    }
void ls_mutex_init(ls_mutex *m);
void ls_mutex_destroy(ls_mutex *m);
void ls_mutex_lock(ls_mutex *m);
bool ls_mutex_try_lock(ls_mutex *m); /* false: another thread holds it */
void ls_mutex_unlock(ls_mutex *m);

void ls_cond_init(ls_cond *c);
void ls_cond_destroy(ls_cond *c);
void ls_cond_wait(ls_cond *c, ls_mutex *m);
/* Waits until signalled or ls_clock_us() reaches deadline_us; false when the deadline passed. */
bool ls_cond_wait_until(ls_cond *c, ls_mutex *m, int64_t deadline_us);
void ls_cond_signal(ls_cond *c);
/* Signals, and unlocks before the waiter wakes up. The waiter may free both at once. */
void ls_cond_signal_and_unlock(ls_cond *c, ls_mutex *m);
void ls_cond_broadcast(ls_cond *c);

/* Blocks signals before a thread is started, because they belong to the server. Faults stay
 * unblocked: the kernel would otherwise kill the process without a report in the error log. Restore
 * *old with pthread_sigmask(). */
void ls_thread_block_signals(sigset_t *old);

/* Starts a thread with signals blocked in that way, and the given name (at most 15 characters).
 * False if the system cannot create a thread. */
bool ls_thread_start(ls_thread *t, const char *name, void *(*fn)(void *), void *arg);
void ls_thread_join(ls_thread t);
void ls_thread_detach(ls_thread t); /* instead of joining it */

ls_thread ls_thread_current(void);
/* Returns the kernel's id of this thread. */
int ls_thread_id(void);
void ls_thread_sleep(int64_t us);
/* Lets other runnable threads run first. */
void ls_thread_yield(void);
/* Returns the number of blocks that this thread has had read from or written to a disk; 0 if the
 * kernel does not count them. */
uint64_t ls_thread_disk_blocks(void);
/* Returns the number of CPUs that this thread may run on. */
unsigned ls_thread_cpu_count(void);

#endif
