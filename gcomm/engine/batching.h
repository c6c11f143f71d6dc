/* When own write-sets are held back, so that more of them share a batch.
 *
 * A batch costs each member a write, a sync, messages and the waking of threads, however many
 * write-sets it has. Where processors are idle nobody waits for those: each write-set goes out as
 * it comes. Where threads queue for processors, each batch has the servers' statements wait, and
 * fewer and larger ones let more transactions through. Pure, for one node; the loop's thread alone.
 */
#ifndef LS_ENGINE_BATCHING_H
#define LS_ENGINE_BATCHING_H

#include <stdbool.h>
#include <stdint.h>

#define LS_GATHER_ENOUGH 8      /* write-sets to a batch are worth waiting for, */
#define LS_GATHER_EACH_US 2000  /* so long for each other client that may come, */
#define LS_GATHER_HOLD_US 20000 /* but not for longer than this after the batch before */
#define LS_GATHER_MOST 64       /* a crowd of more counts as this */

struct ls_gather {
    bool crowded; /* threads queue for processors */
    uint64_t waited_ns, runs;
    int64_t look_us; /* the last one */
    int64_t hold_us; /* what it takes for enough to come, as things went before it */
    uint32_t passed; /* write-sets that went out since */
    int64_t taken_us;
    uint32_t all; /* so many were under way at once before the last look, now and then */
    uint32_t seen[LS_GATHER_MOST + 1]; /* how often how many were, since */
};

/* Ten times a second: how long the loop's thread has waited for a processor in all its life, and
 * how often it was given one (ls_thread_waits()). */
void ls_gather_look(struct ls_gather *g, uint64_t waited_ns, uint64_t runs, int64_t now_us);
/* So many wait for their verdict now, or for being sent: how long the latter go on waiting. 0, and
 * they go, when `all` are here: nobody is left who could join them. */
int64_t ls_gather_hold(struct ls_gather *g, uint32_t under_way, int64_t now_us);

#endif
