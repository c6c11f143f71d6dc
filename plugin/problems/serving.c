/* See serving.h. */
#include "plugin/problems/serving.h"

#define BIT LS_SERVING_BIT

static_assert(LS_PROBLEM_COMMITS_STALLED < 64, "the last of these codes must have a bit");

/* The first row that fits applies. Its text appears in wsrep_local_state_comment. */
static const struct {
    uint64_t problems;
    const char *text;
} obstacles[] = {
    {BIT(NO_PROVIDER), "does not replicate"},
    {BIT(NO_QUORUM), "no quorum"},
    {BIT(REJECTS_QUERIES) | BIT(FENCED), "rejects queries"},
    {LS_SERVING_BROKEN | BIT(NOT_SYNCED), "not ready"},
    {BIT(DISABLED), "drained"},
    {BIT(STALLED) | BIT(COMMITS_STALLED), "stalled"},
    {LS_SERVING_LAGS | BIT(MAX_LAG), "behind"},
};

const char *ls_serving_obstacle(uint64_t problems, bool is_replica)
{
    if (is_replica) { /* it takes no writes, and a write that waits there holds up no reader */
        problems &= ~BIT(COMMITS_STALLED);
    }
    for (size_t i = 0; i < sizeof(obstacles) / sizeof(obstacles[0]); i++) {
        if ((problems & obstacles[i].problems) != 0) {
            return obstacles[i].text;
        }
    }
    return NULL;
}
