/* Finds out what this node's clients wait for when none of them commits. fitness_rule.h decides
 * what follows. The *head* is the next seqno to finish. */
#ifndef LS_PROVIDER_NODE_COMMIT_WAIT_H
#define LS_PROVIDER_NODE_COMMIT_WAIT_H

#include "plugin/provider/node/fitness_rule.h"

constexpr size_t LS_COMMIT_WAIT_SIZE = 128;

struct ls_commit_wait_facts {
    uint64_t commits;          /* of all clients so far */
    unsigned long head_holder; /* the connection that the next seqno waits for, or 0 */
    unsigned long pauser;      /* the one that has paused this node, or 0 */
    bool waits_for_pause;      /* a client's write does */
};

/* Finds the clients whose locks block a write or the head, and logs a stall once. Call it for each
 * sample, on the thread of stall.h. */
void ls_commit_wait_sample(const struct ls_fitness *v, const struct ls_commit_wait_facts *f);

/* Called around a write's wait for earlier write-sets, which wsrep_sync_wait puts before its first
 * row. Such a client has sent nothing yet, and is held up as much as one that has. */
void ls_commit_wait_write_begins(void);
void ls_commit_wait_write_ends(void);
/* Whether any write is in that wait. Any thread may call it. */
bool ls_commit_wait_holds_write(void);

/* Returns how those clients have connected. Any thread may call it. */
enum ls_lock_route ls_commit_wait_route(void);

/* Returns the CONNECTION_ID() of the client whose lock a write has met since the last commit, as
 * long as it has that lock; else 0. Sets *awaited if a write waits for it now. Any thread may call
 * it. */
unsigned long ls_commit_wait_blocker(bool *awaited);
/* Writes the text of lockstep_commit_wait, and returns the CONNECTION_ID() that it names, or 0. Any
 * thread may call it. */
unsigned long ls_commit_wait_describe(const struct ls_fitness *v, char out[LS_COMMIT_WAIT_SIZE]);

#endif
