/* Finds out and reports what a node waits for when its apply order does not move, and which tables
 * it applies when it throttles the cluster. fitness_rule.h decides what follows. A thread of its
 * own does the work, because it reads large write-sets and takes locks of the server, for which the
 * replication engine must not wait. */
#ifndef LS_PROVIDER_NODE_STALL_H
#define LS_PROVIDER_NODE_STALL_H

#include <stdint.h>

struct ls_fitness;
struct ls_provider;

/* After the shared state was set up, and before it is torn down. */
void ls_stall_start(struct ls_provider *p);
void ls_stall_stop(struct ls_provider *p);

/* The rule's result, while this seqno is the next to finish. `lock` is held. */
void ls_stall_publish(struct ls_provider *p, int64_t seqno, const struct ls_fitness *v);

/* Records the error for which this seqno is applied again, as the cause of the stall. */
void ls_stall_note_error(struct ls_provider *p, int64_t seqno, unsigned code, const char *message);

/* The delivery thread queues a write-set for the appliers. */
void ls_stall_note_queued(struct ls_provider *p, int64_t seqno, uint64_t size);
/* How many big ones lie in this range, up to LS_FITNESS_BIG_MAX. */
uint32_t ls_stall_count_big(struct ls_provider *p, int64_t after, int64_t upto);

/* ---- long DDL ---- */

/* Reports a TOI statement that has run for some seconds. All later commits wait for it, on every
 * node. Only its keywords and its table are shown: its text may hold a password. */

#define LS_LONG_DDL_ADVICE "To change a large table without blocking commits, try lockstepctl alter"

#endif
