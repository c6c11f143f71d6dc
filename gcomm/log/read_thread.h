/* A thread that runs one read of batch.h at a time for the writer, and frees large batches.
 * Internal to the log. Every function is for the writer's thread. */
#ifndef LS_LOG_READ_THREAD_H
#define LS_LOG_READ_THREAD_H

#include "gcomm/log/batch.h"
#include "wsrep/os/thread.h"

struct ls_read_thread {
    struct ls_log *log;
    void (*finished)(void *ctx); /* `written` of struct ls_log_options */
    void *finished_ctx;
    ls_thread thread;
    bool started;
    bool busy; /* from ls_read_thread_start() until ls_read_thread_take() */
    atomic_bool cancel;

    ls_mutex mutex;
    ls_cond changed;
    bool reading; /* `read` is the thread's */
    bool stop;
    struct ls_batch_read read;
    struct ls_batch *garbage;
};

void ls_read_thread_init(struct ls_read_thread *t, struct ls_log *log,
                         const struct ls_log_options *opt);
/* The thread is not busy. If it cannot be started, the caller reads. */
void ls_read_thread_start(struct ls_read_thread *t, const struct ls_batch_read *read);
/* The finished read, valid until the next start; NULL: there is none. With `cancel` it waits for
 * the system call in progress. */
struct ls_batch_read *ls_read_thread_take(struct ls_read_thread *t, bool cancel);
void ls_read_thread_free(struct ls_read_thread *t, struct ls_batch *b);
void ls_read_thread_stop(struct ls_read_thread *t); /* it is not busy */

#endif
