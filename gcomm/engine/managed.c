/* See managed.h. The time limit only chooses between two safe ways to answer. */
#include "gcomm/engine/managed.h"

#define SLACK_US 1000 /* for the acknowledgement's way */

void engine_managed_init(struct ls_engine *e)
{
    ls_mutex_init(&e->managed.mutex);
    ls_cond_init(&e->managed.cond);
}

void engine_managed_destroy(struct ls_engine *e)
{
    ls_cond_destroy(&e->managed.cond);
    ls_mutex_destroy(&e->managed.mutex);
}

void engine_managed_turn(struct ls_engine *e)
{
    struct managed *m = &e->managed;
    uint64_t index = e->opt.params.managed && !e->left ? ls_core_held_everywhere(e->core) : 0;

    if (index == m->everywhere) { /* only this thread writes it */
        return;
    }
    ls_mutex_lock(&m->mutex);
    m->everywhere = index;
    m->late = index == 0 ? 0 : m->late; /* the next log may have lower indexes */
    ls_mutex_unlock(&m->mutex);
    ls_cond_broadcast(&m->cond);
}

/* A node that was late is not waited for until it has that entry. */
bool ls_engine_await_everywhere(struct ls_engine *e, uint64_t index)
{
    struct managed *m = &e->managed;
    int64_t due_us = ls_clock_us() + atomic_load(&e->sync.mean_us) + SLACK_US;

    ls_mutex_lock(&m->mutex);
    while (m->everywhere < index && m->everywhere != 0 && m->everywhere >= m->late) {
        if (!ls_cond_wait_until(&m->cond, &m->mutex, due_us)) {
            m->late = index;
        }
    }
    bool held = m->everywhere >= index;
    ls_mutex_unlock(&m->mutex);
    return held;
}
