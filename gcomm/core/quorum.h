/* Quorums and what they commit. */
#ifndef LS_CORE_QUORUM_H
#define LS_CORE_QUORUM_H

#include "gcomm/core/internal.h"

bool core_quorum_is_voter(const struct ls_config *config, const struct ls_uuid *id);
/* In a configuration in force: the committed one, and the pending one if there is one. */
bool core_quorum_votes(const struct ls_core *c, const struct ls_uuid *id);
uint32_t core_quorum_weight(const struct ls_config *config, const struct ls_uuid *id);
/* Whether those for which has() is true are a majority in every configuration in force. */
bool core_quorum_majority(struct ls_core *c,
                          bool (*has)(struct ls_core *c, const struct ls_uuid *id));
bool core_quorum_majority_of(struct ls_core *c, const struct ls_config *config,
                             bool (*has)(struct ls_core *c, const struct ls_uuid *id));
bool core_quorum_pair_is_majority(struct ls_core *c, const struct ls_uuid *a,
                                  const struct ls_uuid *b);
/* Whether the others, without this dead voter, could lose one more that they cannot lose with it.
 */
bool core_quorum_vote_hinders(struct ls_core *c, const struct ls_uuid *dead);
void core_quorum_advance_commit(struct ls_core *c);
/* Our log was given up for the leader's, which made us a learner, and is not back yet: what it says
 * is less than what we acknowledged as a voter. */
bool core_quorum_log_is_discarded(const struct ls_core *c);

#endif
