/* See batch_rule.h. */
#include "gcomm/core/batch_rule.h"

#define QUEUED_PERCENT 70 /* of the open transactions: too few are left to keep the CPUs busy */
#define SAVED_SYNCS 2     /* by a write-set that joins a batch: one here, and one on a peer */
#define OVERDRAFT_SYNCS 8
#define CREDIT_MAX_SYNCS 32

static bool is_full(const struct ls_batch *b)
{
    return (uint64_t)b->queued + b->unsent >= LS_BATCH_FULL ||
           (b->queued > 0 &&
            (uint64_t)b->queued * 100 >= (uint64_t)b->open_transactions * QUEUED_PERCENT);
}

bool ls_batch_is_due(const struct ls_batch *b)
{
    return b->now_us >= b->beat_us || b->is_urgent || b->acknowledges || is_full(b);
}

bool ls_batch_yields(const struct ls_batch *b, const struct ls_yield_account *a, uint32_t cpus)
{
    return b->beat_us == 0 && b->queued > 0 && b->open_transactions > cpus && !b->is_urgent &&
           !is_full(b) && b->now_us >= a->paused_until_us;
}

void ls_yield_account_add(struct ls_yield_account *a, int64_t begin_us, int64_t end_us,
                          uint32_t joined, int64_t sync_us)
{
    a->credit_us += SAVED_SYNCS * sync_us * joined - (end_us - begin_us);
    if (a->credit_us > CREDIT_MAX_SYNCS * sync_us) {
        a->credit_us = CREDIT_MAX_SYNCS * sync_us;
    } else if (a->credit_us < -OVERDRAFT_SYNCS * sync_us) {
        *a = (struct ls_yield_account){.paused_until_us = end_us + LS_YIELD_PAUSE_US};
    }
}
