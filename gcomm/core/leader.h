/* The leader: appends, replicates and tracks progress. */
#ifndef LS_CORE_LEADER_H
#define LS_CORE_LEADER_H

#include "gcomm/core/internal.h"

constexpr int64_t PROBE_LIMIT_US = 500'000;
constexpr int64_t REPROBE_US = 5'000'000;

/* Appends a new entry to the leader's log, for the next flush to send. `sub` is NULL for an entry
 * of the leader's own. */
void core_leader_propose(struct ls_core *c, enum ls_entry_type type, const struct ls_sub_id *sub,
                         uint8_t flags, uint32_t size, uint64_t hash, const void *payload);
/* Sends a peer an APPEND without entries, if this node can serve it. */
void core_leader_heartbeat(struct ls_core *c, struct peer *p);
/* Goes on with what has waited for the log to be read. */
void core_leader_resume(struct ls_core *c);
/* Sends the peers what they lack, but no entry from held_from on, unless that is 0. */
void core_leader_flush(struct ls_core *c, uint64_t held_from);
/* The highest index that any node can have committed or shown, as far as it is up to this term. */
uint64_t core_leader_exposed(const struct ls_core *c);
/* Restarts replication to a peer, whose log is assumed to equal this node's up to `from`. */
void core_leader_track(struct ls_core *c, struct peer *p, uint64_t from);
/* Does the leader's periodic work: steps down without a quorum, sends heartbeats, and proposes
 * changes of the configuration and commit cuts. */
void core_leader_tick(struct ls_core *c);
/* Notes what a peer holds and has applied, and advances the commit index. Followers count
 * acknowledgements too. */
void core_leader_on_ack(struct ls_core *c, struct peer *p, const struct ls_msg *m);
/* Resumes replication to a peer from the position that its NACK names. */
void core_leader_on_nack(struct ls_core *c, struct peer *p, const struct ls_msg *m);
/* Notes how far the arbitrator, which this node is, may purge its log (rule 15, the arbitrator). */
void core_leader_on_spare(struct ls_core *c, const struct peer *p, const struct ls_msg *m);

#endif
