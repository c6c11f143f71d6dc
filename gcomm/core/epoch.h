/* Epochs: bootstrap and forced primary components (rule 17). */
#ifndef LS_CORE_EPOCH_H
#define LS_CORE_EPOCH_H

#include "gcomm/core/internal.h"

constexpr int64_t FORCE_WAIT_US = 1'000'000; /* for the votes of all reachable nodes */

/* Before a bootstrap: a joiner without a log stops asking for admission, and takes `former` as its
 * last configuration, so that the new epoch follows that one. Does nothing with NULL. */
void core_epoch_recall(struct ls_core *c, const struct ls_config *former);
void core_epoch_bootstrap(struct ls_core *c, const struct ls_uuid *group, int64_t seqno,
                          uint16_t format);
/* Starts to force a primary component of the reachable nodes, or logs why it cannot. */
void core_epoch_force(struct ls_core *c);
/* Whether pc.ignore_quorum or pc.ignore_sb lets the reachable nodes continue. */
bool core_epoch_may_ignore_quorum(struct ls_core *c);
void core_epoch_force_tick(struct ls_core *c);
/* Logs an error while a peer stays in another primary component with this cluster name. */
void core_epoch_split_brain_tick(struct ls_core *c);
bool core_epoch_may_force(const struct ls_core *c);
/* Whether all reachable nodes have voted, or the time for that is over. */
bool core_epoch_force_has_answers(struct ls_core *c);
/* The winner appends the first entry of the new epoch. */
void core_epoch_force_complete(struct ls_core *c);
bool core_epoch_may_vote_for_force(const struct ls_core *c);
/* Another node asks for a vote to force a component. True: this node continues its own attempt, and
 * does not answer. */
bool core_epoch_force_wins_tie(struct ls_core *c, const struct ls_uuid *to, uint64_t term);
void core_epoch_on_message(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_epoch_send(struct ls_core *c, const struct ls_uuid *to);
/* Sends EPOCH to all peers if our epoch or our primary status has changed. */
void core_epoch_announce(struct ls_core *c);
/* Whether the peer is in an earlier epoch or another cluster. Its entries and vote requests are
 * then ignored. */
bool core_epoch_is_past(const struct ls_core *c, const struct peer *p);
/* Whether the peer is in a later epoch of our cluster. */
bool core_epoch_is_ahead(const struct ls_core *c, const struct peer *p);
/* Whether the peer is in a primary component with another cluster state UUID. */
bool core_epoch_is_other_cluster(const struct ls_core *c, const struct peer *p);
/* Whether our component has ended and a later epoch is known. This node then does not campaign. */
bool core_epoch_is_superseded(const struct ls_core *c);
/* Whether an epoch was started here and never committed, while the previous one continues. */
bool core_epoch_has_failed(struct ls_core *c);
/* Whether the peer has complete data as far as is known: it has not asked for an SST since its
 * admission. */
bool core_epoch_may_have_data(const struct ls_core *c, const struct peer *p);
/* Whether a forced campaign asks this peer for its vote. */
bool core_epoch_force_includes(struct ls_core *c, const struct peer *p);
/* Whether forcing a component now would lose a reachable node's commits. If so, it logs that and
 * ends the attempt. */
bool core_epoch_force_would_lose_data(struct ls_core *c);
/* Whether to ignore a leader or candidate of a later epoch, because our component is still primary.
 * Our own leader, and the node that we voted for to force that epoch, are not ignored. */
bool core_epoch_ignores_leader(const struct ls_core *c, const struct peer *p);
/* Whether core_epoch_rejects_history() has held for this process. */
bool core_epoch_contradicts(const struct ls_core *c, const struct peer *p);
/* Whether this node drops this message, because its sender belongs to another primary
 * component of the same epoch, which only copies of members can form. */
bool core_epoch_ignores_copy(struct ls_core *c, struct peer *p, const struct ls_msg *m);
/* The peer's entries contradict committed ones. True: this node stays with its primary component,
 * and ignores the peer. p may be NULL. */
bool core_epoch_rejects_history(struct ls_core *c, struct peer *p);

#endif
