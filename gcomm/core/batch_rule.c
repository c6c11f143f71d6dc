/* See batch_rule.h. */
#include "gcomm/core/batch_rule.h"

#define QUEUED_PERCENT 70 /* of the open transactions: too few are left to keep the CPUs busy */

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
