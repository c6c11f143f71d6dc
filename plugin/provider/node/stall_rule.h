/* When a node reports that its apply order does not move: the rules alone, fed with samples.
 *
 *   waiting     The next seqno was delivered, and has not finished for LS_STALL_US.
 *   stalled     Besides, for LS_STALL_CAUSE_US it has waited for a metadata lock, or another node
 *               has been past it. Long DDL that all nodes still execute alike is no stall: no node
 *               would serve clients better.
 *   throttling  The node has triggered flow control most of the time for a few seconds. */
#ifndef LS_PROVIDER_NODE_STALL_RULE_H
#define LS_PROVIDER_NODE_STALL_RULE_H

#include <stdbool.h>
#include <stdint.h>

#define LS_STALL_SAMPLE_US 250000
#define LS_STALL_US 5000000
#define LS_STALL_CAUSE_US 2000000

struct ls_stall_sample {
    int64_t now_us;
    int64_t applied, delivered;
    bool locked_out; /* seqno applied + 1 waits for a metadata lock */
    bool behind;     /* a Synced node is past it */
    bool triggers;   /* this node triggers flow control */
};

/* All zero: nothing seen yet. */
struct ls_stall_rule {
    int64_t applied;
    bool pending;     /* the last sample had work behind `applied` */
    int64_t moved_us; /* when that work was first seen */
    int64_t clear_us; /* the last sample without a cause */
    int triggered;    /* samples with flow control less those without, within bounds */
};

struct ls_stall_verdict {
    int64_t waited_us; /* for seqno applied + 1 */
    bool waiting, stalled, throttling;
};

struct ls_stall_verdict ls_stall_rule_step(struct ls_stall_rule *r,
                                           const struct ls_stall_sample *s);

#endif
