/* See early.h. */
#include "gcomm/engine/early.h"

#include "gcomm/engine/watchdog.h"

void engine_early_init(struct ls_engine *e)
{
    ls_mutex_init(&e->early.mutex);
    ls_cond_init(&e->early.cond);
}

void engine_early_destroy(struct ls_engine *e)
{
    ls_cond_destroy(&e->early.cond);
    ls_mutex_destroy(&e->early.mutex);
}

/* The mutex is held, so the loop waits for these writes on whichever thread they run. */
static void store_committed(struct ls_engine *e)
{
    struct early *y = &e->early;

    for (; y->count > 0 && y->first <= y->committed; y->first++, y->count--) {
        engine_watchdog_disk_begin(e);
        ls_log_set_verdict(e->log, y->first, y->verdicts[y->first % LS_CORE_MAX_EARLY]);
        engine_watchdog_disk_end(e);
        atomic_store_explicit(&e->delivered, y->first, memory_order_relaxed);
    }
}

void engine_early_committed(struct ls_engine *e, uint64_t index)
{
    struct early *y = &e->early;

    if (y->committed >= y->offered) { /* only this thread writes them */
        return;
    }
    ls_mutex_lock(&y->mutex);
    y->committed = index;
    store_committed(e);
    ls_mutex_unlock(&y->mutex);
    ls_cond_broadcast(&y->cond);
}

void engine_early_abandon(struct ls_engine *e)
{
    ls_mutex_lock(&e->early.mutex);
    e->early.unknown = e->early.offered;
    ls_mutex_unlock(&e->early.mutex);
    ls_cond_broadcast(&e->early.cond);
}

void ls_engine_delivered_early(struct ls_engine *e, uint64_t index, enum ls_verdict verdict)
{
    struct early *y = &e->early;

    ls_mutex_lock(&y->mutex);
    y->first = y->count == 0 ? index : y->first;
    LS_ASSERT(index == y->first + y->count && y->count < LS_CORE_MAX_EARLY);
    y->verdicts[index % LS_CORE_MAX_EARLY] = (uint8_t)verdict;
    y->count++;
    store_committed(e);
    ls_mutex_unlock(&y->mutex);
}

bool ls_engine_await_committed(struct ls_engine *e, uint64_t index)
{
    struct early *y = &e->early;

    ls_mutex_lock(&y->mutex);
    while (index > y->committed && index > y->unknown) {
        ls_cond_wait(&y->cond, &y->mutex);
    }
    bool committed = index <= y->committed;
    ls_mutex_unlock(&y->mutex);
    return committed;
}

uint64_t ls_engine_last_early(struct ls_engine *e)
{
    ls_mutex_lock(&e->early.mutex);
    uint64_t index = e->early.offered > e->early.committed ? e->early.offered : 0;
    ls_mutex_unlock(&e->early.mutex);
    return index;
}
