/* When a node that throttles the cluster leaves flow control: the rules alone, fed with samples.
 *
 *   stuck   It triggers flow control and has applied nothing for LS_LAG_STUCK_US, while most other
 *           nodes are past its seqno. Waiting for it gains nothing. A TOI statement or a large
 *           transaction that all nodes are still applying does not count: no node is behind.
 *   slow    It has triggered flow control for half of fc.time_limit. It gets more patience,
 *           because it does apply, and an ordinary overload drains.
 *
 * A node that leaves is behind one that stays, so they never all leave at once. */
#ifndef LS_PROVIDER_NODE_LAG_RULE_H
#define LS_PROVIDER_NODE_LAG_RULE_H

#include "gcomm/core/config.h"

#include <stdbool.h>
#include <stdint.h>

#define LS_LAG_LIMIT_MAX_S 3600 /* the maximum of fc.time_limit in the option table */
#define LS_LAG_SAMPLES (LS_LAG_LIMIT_MAX_S + LS_MAX_MEMBERS + 1)
#define LS_LAG_SAMPLE_US 200000 /* between two calls of ls_lag_is_stuck() */
#define LS_LAG_STUCK_SAMPLES 4
#define LS_LAG_STUCK_US (LS_LAG_STUCK_SAMPLES * LS_LAG_SAMPLE_US)

/* All zero: nothing seen yet. */
struct ls_lag {
    uint64_t asked_ns[LS_LAG_SAMPLES]; /* total time of flow control, sampled each second */
    uint64_t count;                    /* samples so far */
    int64_t last_applied;              /* the applied seqno at the last sample */
    uint32_t stuck;                    /* consecutive samples that found it stuck there */
    bool out;                          /* it has left flow control by these rules */
};

/* The other data nodes, as this node sees them. */
struct ls_lag_others {
    uint32_t synced;   /* take part in flow control */
    uint32_t beyond;   /* of those: have applied more than this node */
    uint32_t desynced; /* do not take part: too slow, or desynced by an operator */
};

/* Discards the samples; `out` stays. */
void ls_lag_forget(struct ls_lag *l);

/* Adds a sample, about LS_LAG_SAMPLE_US after the last: whether this node triggers flow control,
 * and what it has applied. True: it is stuck. */
bool ls_lag_is_stuck(struct ls_lag *l, bool asks, int64_t applied,
                     const struct ls_lag_others *others);

/* Adds a sample, a second after the last: the total time for which this node has triggered flow
 * control. `limit_us` is fc.time_limit; 0: none. `patience_s` is added to it, and differs for each
 * member, so that two equally slow nodes do not both leave before they learn of each other. */
bool ls_lag_is_slow(struct ls_lag *l, uint64_t asked_ns, int64_t limit_us, uint32_t patience_s);

/* A slow node may leave while most other nodes keep up; if a majority is slow, that is the
 * cluster's speed. With a full disk all nodes are stalled and none is ahead, so every node that
 * takes part counts as keeping up. */
bool ls_lag_may_leave(const struct ls_lag_others *others, bool disk_full);

#endif
