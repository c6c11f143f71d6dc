/* See read_thread.h. */
#include "gcomm/log/read_thread.h"

static void *run(void *arg)
{
    struct ls_read_thread *t = arg;

    ls_mutex_lock(&t->mutex);
    while (!t->stop || t->garbage != NULL) {
        struct ls_batch *b = t->garbage;

        if (b != NULL) {
            t->garbage = b->next;
            ls_mutex_unlock(&t->mutex);
            ls_batch_free(b);
            ls_mutex_lock(&t->mutex);
        } else if (t->reading) {
            ls_mutex_unlock(&t->mutex);
            ls_batch_read(t->log, &t->read);
            ls_mutex_lock(&t->mutex);
            t->reading = false;
            ls_cond_broadcast(&t->changed);
            if (t->finished != NULL) { /* under the mutex, so that it never follows a cancel */
                t->finished(t->finished_ctx);
            }
        } else {
            ls_cond_wait(&t->changed, &t->mutex);
        }
    }
    ls_mutex_unlock(&t->mutex);
    return NULL;
}

void ls_read_thread_init(struct ls_read_thread *t, struct ls_log *log,
                         const struct ls_log_options *opt)
{
    t->log = log;
    t->finished = opt->written;
    t->finished_ctx = opt->context_ctx;
    ls_mutex_init(&t->mutex);
    ls_cond_init(&t->changed);
}

void ls_read_thread_start(struct ls_read_thread *t, const struct ls_batch_read *read)
{
    t->busy = true;
    t->read = *read;
    t->read.cancel = &t->cancel;
    atomic_store(&t->cancel, false);
    t->started = t->started || ls_thread_start(&t->thread, "ls-log-read", run, t);
    if (!t->started) {
        ls_batch_read(t->log, &t->read);
        return;
    }
    ls_mutex_lock(&t->mutex);
    t->reading = true;
    ls_mutex_unlock(&t->mutex);
    ls_cond_broadcast(&t->changed);
}

struct ls_batch_read *ls_read_thread_take(struct ls_read_thread *t, bool cancel)
{
    if (!t->busy) {
        return NULL;
    }
    if (cancel) {
        atomic_store(&t->cancel, true);
    }
    ls_mutex_lock(&t->mutex);
    while (cancel && t->reading) {
        ls_cond_wait(&t->changed, &t->mutex);
    }
    t->busy = t->reading;
    ls_mutex_unlock(&t->mutex);
    return t->busy ? NULL : &t->read;
}

void ls_read_thread_free(struct ls_read_thread *t, struct ls_batch *b)
{
    if (!t->started) {
        ls_batch_free(b);
        return;
    }
    ls_mutex_lock(&t->mutex);
    b->next = t->garbage;
    t->garbage = b;
    ls_mutex_unlock(&t->mutex);
    ls_cond_broadcast(&t->changed);
}

void ls_read_thread_stop(struct ls_read_thread *t)
{
    if (t->started) {
        ls_mutex_lock(&t->mutex);
        t->stop = true;
        ls_mutex_unlock(&t->mutex);
        ls_cond_broadcast(&t->changed);
        ls_thread_join(t->thread);
    }
    ls_cond_destroy(&t->changed);
    ls_mutex_destroy(&t->mutex);
}
