/* Decides whether the cluster works in beats (batch_rule.h), and with which period (rule 69). Pure.
 *
 * Beats trade a wait for CPU time. They are considered only while the leader is *starved*, which
 * means that its threads wait long for a CPU when they are woken, and while it has several
 * write-sets in flight together. Even then they can lose, as when other work takes the CPU time
 * that they save. So the leader measures: from time to time it runs one window the other way, with
 * beats or without, and compares it with the window before. Such *trials* become rare while they
 * confirm the present way. Their results are about one load: when the throughput or the number of
 * open transactions changes much, the next trial comes at once, and the earlier ones do not count.
 */
#ifndef LS_CORE_BATCH_TRIAL_H
#define LS_CORE_BATCH_TRIAL_H

#include <stdint.h>

constexpr int64_t LS_BATCH_WINDOW_US = 100'000;
constexpr int64_t LS_BATCH_PERIOD_MIN_US = 2000;
constexpr int64_t LS_BATCH_PERIOD_MAX_US = 8000;
#define LS_BATCH_DEEP 4 /* fewer write-sets in flight make no batch that is worth a wait */

/* What a node has done since it started. All of these only grow. */
struct ls_batch_totals {
    int64_t now_us;
    uint64_t wakeups, wakeup_us; /* of a sleeping thread, and the time until it ran */
    uint64_t ordered;            /* entries that it has appended as the leader */
    uint64_t ordered_deep;       /* those for which ls_batch_is_deep() held */
    uint64_t submitted;          /* local write-sets */
    uint64_t open_transactions;  /* summed over those */
};

/* What tells one load from another. */
struct ls_batch_load {
    double rate; /* entries in a microsecond */
    double open; /* transactions on this node; 0: its clients have not written */
};

/* All zero at first. */
struct ls_batch_trial {
    int64_t period_us; /* of the beats, if this node leads; 0: none */
    bool is_starved;

    int64_t wakeup_us;            /* moving average */
    struct ls_batch_totals begin; /* of this window, or of its measured part */
    bool is_settled;              /* that part has begun */
    bool is_trying;               /* this window is a trial */
    double merit_before;          /* of the last window */
    double gain;                  /* of beats, as a share; moving average of the trials */
    uint32_t windows, gap;        /* since the last trial, and until the next */
    uint32_t trials;              /* that the gain is the mean of */
    struct ls_batch_load load;    /* moving average of the windows that are no trials */
    struct ls_batch_load judged;  /* the same when the present way was chosen */
};

/* Whether so many write-sets are in flight that beats may pay. The writers of one row never have so
 * many, because its lock lets each of the nodes have one. */
static inline bool ls_batch_is_deep(uint64_t in_flight, uint32_t nodes)
{
    return in_flight >= LS_BATCH_DEEP && in_flight > nodes;
}

/* Advances the windows. Call it every 10 to 20 ms. */
void ls_batch_trial_step(struct ls_batch_trial *t, const struct ls_batch_totals *totals);

#endif
