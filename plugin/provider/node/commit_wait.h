/* What this node's clients wait for when none of them commits. fitness_rule.h decides what follows.
 */
#ifndef LS_PROVIDER_NODE_COMMIT_WAIT_H
#define LS_PROVIDER_NODE_COMMIT_WAIT_H

#include "plugin/provider/node/fitness_rule.h"

#define LS_COMMIT_WAIT_SIZE 128

struct ls_commit_wait_facts {
    uint64_t commits;          /* of all clients so far */
    unsigned long head_holder; /* the connection that the next seqno waits for, or 0 */
    unsigned long pauser;      /* the one that has paused this node, or 0 */
    bool waits_for_pause;      /* a client's write-set does */
};

/* Finds the clients whose locks are in the way. Call it on the thread of stall.h. */
void ls_commit_wait_sample(const struct ls_fitness *v, const struct ls_commit_wait_facts *f);

/* Returns how those clients have connected. Any thread may call it. */
enum ls_lock_route ls_commit_wait_route(void);

/* These two may be called on any thread, and return a client's CONNECTION_ID(), or 0. */

/* The client whose lock a write has met since the last commit, as long as it has that lock.
 * *awaited: a write waits for it now. */
unsigned long ls_commit_wait_blocker(bool *awaited);
/* Writes lockstep_commit_wait, and returns the client that it names. */
unsigned long ls_commit_wait_describe(const struct ls_fitness *v, char out[LS_COMMIT_WAIT_SIZE]);

#endif
