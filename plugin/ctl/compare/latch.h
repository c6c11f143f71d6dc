/* A flag that one thread sets once, and for which others wait with a time limit. */
#ifndef LS_CTL_COMPARE_LATCH_H
#define LS_CTL_COMPARE_LATCH_H

#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

struct ls_latch {
    ls_mutex mutex;
    ls_cond opened;
    bool is_open;
};

static inline void ls_latch_init(struct ls_latch *l)
{
    ls_mutex_init(&l->mutex);
    ls_cond_init(&l->opened);
    l->is_open = false;
}

static inline void ls_latch_destroy(struct ls_latch *l)
{
    ls_cond_destroy(&l->opened);
    ls_mutex_destroy(&l->mutex);
}

static inline void ls_latch_open(struct ls_latch *l)
{
    ls_mutex_lock(&l->mutex);
    l->is_open = true;
    ls_cond_broadcast(&l->opened);
    ls_mutex_unlock(&l->mutex);
}

/* False: it is still closed after that time. */
static inline bool ls_latch_wait(struct ls_latch *l, int64_t us)
{
    int64_t deadline = ls_clock_us() + us;

    ls_mutex_lock(&l->mutex);
    while (!l->is_open && ls_cond_wait_until(&l->opened, &l->mutex, deadline)) {
    }
    bool is_open = l->is_open;
    ls_mutex_unlock(&l->mutex);
    return is_open;
}

#endif
