/* See prefetch.h. */
#include "gcomm/engine/prefetch.h"

#include "gcomm/engine/loop.h"

bool engine_prefetch_prepare(void *ctx, const struct ls_need *need)
{
    struct ls_engine *e = ctx;

    return ls_log_prepare(e->log, need);
}

bool engine_prefetch_find_segment(void *ctx, int64_t seqno, struct ls_log_pos *out)
{
    struct ls_engine *e = ctx;

    return ls_log_find_segment(e->log, seqno, out);
}

void engine_prefetch_collect(struct ls_engine *e)
{
    struct ls_event ev = {.type = LS_EV_LOG_READ};
    bool corrupt = false;

    if (!ls_log_collect(e->log, e->delivered_fed, &corrupt)) {
        return;
    }
    if (corrupt) {
        atomic_store(&e->log_damaged, true);
    }
    engine_step(e, &ev);
}
