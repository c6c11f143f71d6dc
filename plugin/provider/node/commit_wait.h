/* What this node's clients wait for when none of them commits. fitness_rule.h decides what follows.
 */
#ifndef LS_PROVIDER_NODE_COMMIT_WAIT_H
#define LS_PROVIDER_NODE_COMMIT_WAIT_H

#include "plugin/provider/node/fitness_rule.h"

#define LS_COMMIT_WAIT_SIZE 128

/* On the thread of stall.h. commits: of all clients so far. head_holder: the connection that the
 * next seqno waits for, or 0. pauser: the one whose pause a client's write-set waits for, or 0. */
void ls_commit_wait_sample(const struct ls_fitness *v, uint64_t commits, unsigned long head_holder,
                           unsigned long pauser);

/* These two may be called on any thread, and return a client's CONNECTION_ID(), or 0. */

/* The client for which others wait that are about to write. */
unsigned long ls_commit_wait_blocker(void);
/* Writes lockstep_commit_wait, and returns the client that it names. */
unsigned long ls_commit_wait_describe(const struct ls_fitness *v, char out[LS_COMMIT_WAIT_SIZE]);

#endif
