/* Decides when a batch goes (rule 69). Pure: the replication engine and the simulator feed it.
 *
 * A batch costs a sync and a round of messages on every node, whatever its size. The kernel runs
 * the event loop as soon as a write-set wakes it, so batches are small just when the clients need
 * the CPU. A batch therefore goes at once only if it is urgent or full, or if there is a CPU for
 * each open transaction. Otherwise it grows in one of two ways:
 *
 * - While batch_trial.h sets a period, a node works in *beats*: after it has sent a batch, it holds
 *   the next one until the period is over.
 * - Without beats, the loop *yields* its CPU once to the threads that are ready to run. That costs
 *   no time if there are none, so it suits a load that leaves the CPUs idle at times. A long query
 *   would keep the CPU for a time slice and add nothing, so yields pause when they do not pay.
 *
 * A held write-set is like a slow packet, so no guarantee depends on this rule. */
#ifndef LS_CORE_BATCH_RULE_H
#define LS_CORE_BATCH_RULE_H

#include <stdint.h>

#define LS_BATCH_FULL 32 /* write-sets; more would save next to nothing */
constexpr int64_t LS_YIELD_PAUSE_US = 1'000'000;

struct ls_batch {
    int64_t now_us;
    int64_t beat_us;            /* when the period of the last batch is over; 0: there is none */
    uint32_t queued;            /* local write-sets that the core does not have yet */
    uint32_t open_transactions; /* on this node, with those */
    uint32_t unsent;            /* leader: entries that it has appended since its last batch */
    bool is_urgent;             /* it has something that is not known to bear a delay */
    bool acknowledges;          /* follower: a message goes to the leader in any case */
};

/* The time that a node's yields have saved, less the time that they took. All zero at first. */
struct ls_yield_account {
    int64_t credit_us;
    int64_t paused_until_us;
};

/* Whether the host should yield its CPU once before it asks ls_batch_is_due(). */
bool ls_batch_yields(const struct ls_batch *b, const struct ls_yield_account *a, uint32_t cpus);
/* Books a yield that lasted from begin_us to end_us, and during which so many write-sets joined the
 * batch. The account is kept in syncs of sync_us, so that it fits any disk and any CPU. */
void ls_yield_account_add(struct ls_yield_account *a, int64_t begin_us, int64_t end_us,
                          uint32_t joined, int64_t sync_us);

/* Whether a batch should go now. If not, the host asks again at beat_us at the latest. */
bool ls_batch_is_due(const struct ls_batch *b);

#endif
