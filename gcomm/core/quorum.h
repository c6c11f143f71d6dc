/* Quorums and what they commit. */
#ifndef LS_CORE_QUORUM_H
#define LS_CORE_QUORUM_H

#include "gcomm/core/internal.h"

bool core_quorum_is_voter(const struct ls_config *config, const struct ls_uuid *id);
/* Whether the node is a voter in a configuration in force: `old`, or a pending `latest`. */
bool core_quorum_votes_as_member(const struct ls_core *c, const struct ls_uuid *id);
/* Whether it is that, or the tiebreaker of one (rule 71). */
bool core_quorum_votes(const struct ls_core *c, const struct ls_uuid *id);
/* Its votes. Nodes are a quorum if theirs are more than half of ls_config_votes(). */
uint32_t core_quorum_weight(const struct ls_config *config, const struct ls_uuid *id);
/* Whether the nodes for which has() is true are a quorum in every configuration in force. */
bool core_quorum_majority(struct ls_core *c,
                          bool (*has)(struct ls_core *c, const struct ls_uuid *id));
bool core_quorum_majority_of(struct ls_core *c, const struct ls_config *config,
                             bool (*has)(struct ls_core *c, const struct ls_uuid *id));
/* The same without the tiebreaker. */
bool core_quorum_members_suffice(struct ls_core *c, const struct ls_config *config,
                                 bool (*has)(struct ls_core *c, const struct ls_uuid *id));
bool core_quorum_pair_is_majority(struct ls_core *c, const struct ls_uuid *a,
                                  const struct ls_uuid *b);
/* Whether removing this failed voter would let the cluster survive a further failure that it cannot
 * survive now. */
bool core_quorum_vote_hinders(struct ls_core *c, const struct ls_uuid *dead);
void core_quorum_advance_commit(struct ls_core *c);
/* Whether this node discarded its log to become a learner, and the new log has not reached its
 * admission yet. The log then shows less than the node acknowledged as a voter. */
bool core_quorum_log_is_discarded(const struct ls_core *c);

#endif
