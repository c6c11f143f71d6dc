/* See batching.h. The account is kept in syncs, so that it fits any disk and any CPU. */
#include "gcomm/engine/batching.h"

#define SAVED_SYNCS 2 /* by a write-set that joins a batch: one here, and one on a peer */
#define OVERDRAFT_SYNCS 8
#define CREDIT_MAX_SYNCS 32

void engine_batching_init(struct ls_engine *e)
{
    e->batching.cpus = ls_thread_cpu_count();
}

void engine_batching_note(struct ls_engine *e, const struct ls_submission *s)
{
    atomic_fetch_add(&e->batching.queued, 1);
    if (s->open_transactions > e->batching.cpus) {
        atomic_store(&e->batching.saturated, true);
    }
}

static void account(struct batching *b, unsigned joined, int64_t took_us, int64_t sync_us)
{
    b->credit_us += SAVED_SYNCS * sync_us * joined - took_us;
    if (b->credit_us > CREDIT_MAX_SYNCS * sync_us) {
        b->credit_us = CREDIT_MAX_SYNCS * sync_us;
    } else if (b->credit_us < -OVERDRAFT_SYNCS * sync_us) {
        b->credit_us = 0;
        b->paused_until_us = ls_clock_us() + BATCHING_PAUSE_US;
    }
}

void engine_batching_yield(struct ls_engine *e)
{
    struct batching *b = &e->batching;

    if (!atomic_load(&b->saturated)) {
        return;
    }
    int64_t begin_us = ls_clock_us();
    if (e->sync_on && begin_us >= b->paused_until_us) {
        unsigned queued = atomic_load(&b->queued);

        ls_thread_yield();
        account(b, atomic_load(&b->queued) - queued, ls_clock_us() - begin_us,
                atomic_load(&e->sync.mean_us));
    }
    atomic_store(&b->saturated, false);
}
