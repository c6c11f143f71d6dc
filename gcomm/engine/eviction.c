/* See eviction.h. */
#include "gcomm/engine/eviction.h"

#include "gcomm/engine/stream.h"

static void evict(void *arg)
{
    struct ls_engine *e = arg;

    ls_log_evict(e->evicting);
}

static void evicted(void *arg)
{
    struct ls_engine *e = arg;

    e->evicting = NULL;
    engine_eviction_tick(e);
}

void engine_eviction_tick(struct ls_engine *e)
{
    if (e->left || e->evicting != NULL || !ls_log_has_burst(e->log)) {
        return;
    }
    uint64_t needed = ls_core_needed_index(e->core, 0);
    uint64_t cursor = engine_stream_taken(e).cursor;

    e->evicting = ls_log_take_burst(e->log, cursor < needed ? cursor : needed);
    if (e->evicting != NULL && ls_loop_work(e->loop, evict, evicted, e) != LS_OK) {
        ls_log_unpin(e->evicting);
        e->evicting = NULL;
    }
}
