/* Decides when a batch goes (rule 69). Pure: the replication engine and the simulator feed it.
 *
 * A batch costs a sync and a round of messages on every node, whatever its size. The kernel runs
 * the event loop as soon as a write-set wakes it, so batches are small just when the clients need
 * the CPU. While batch_trial.h sets a period, a node therefore works in *beats*: after it has sent
 * a batch, it holds the next one until the period is over. A held write-set is like a slow packet,
 * so no guarantee depends on this rule. */
#ifndef LS_CORE_BATCH_RULE_H
#define LS_CORE_BATCH_RULE_H

#include <stdbool.h>
#include <stdint.h>

#define LS_BATCH_FULL 32 /* write-sets; more would save next to nothing */

struct ls_batch {
    int64_t now_us;
    int64_t beat_us;            /* when the period of the last batch is over; 0: there is none */
    uint32_t queued;            /* local write-sets that the core does not have yet */
    uint32_t open_transactions; /* on this node, with those */
    uint32_t unsent;            /* leader: entries that it has appended since its last batch */
    bool is_urgent;             /* it has something that is not known to bear a delay */
    bool acknowledges;          /* follower: a message goes to the leader in any case */
};

/* Whether a batch should go now. If not, the host asks again at beat_us at the latest. */
bool ls_batch_is_due(const struct ls_batch *b);

#endif
