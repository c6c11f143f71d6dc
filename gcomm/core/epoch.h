/* Epochs: bootstrap and forced primary components (rule 17). */
#ifndef LS_CORE_EPOCH_H
#define LS_CORE_EPOCH_H

#include "gcomm/core/internal.h"

#define FORCE_WAIT_US 1000000 /* for the answers of all that are seen */

void core_epoch_bootstrap(struct ls_core *c, const struct ls_uuid *group, int64_t seqno,
                          bool from_empty, uint16_t format);
/* Stands for a new epoch of the members that are seen; says why when it may not. */
void core_epoch_force(struct ls_core *c);
/* Whether pc.ignore_quorum or pc.ignore_sb lets those that are seen go on. */
bool core_epoch_may_ignore_quorum(struct ls_core *c);
void core_epoch_force_tick(struct ls_core *c);
/* Says so when a peer stays in another primary component of this name. */
void core_epoch_split_brain_tick(struct ls_core *c);
bool core_epoch_may_force(const struct ls_core *c);
/* All that can answer have: on to the catch-up. */
bool core_epoch_force_has_answers(struct ls_core *c);
void core_epoch_force_complete(struct ls_core *c); /* first entry of the new epoch, by its leader */
bool core_epoch_may_vote_for_force(const struct ls_core *c);
bool core_epoch_force_wins_tie(struct ls_core *c, const struct ls_uuid *to, uint64_t term);
void core_epoch_on_message(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_epoch_send(struct ls_core *c, const struct ls_uuid *to);
void core_epoch_announce(struct ls_core *c); /* all, when ours has changed */
/* Whether what this peer says as a leader or candidate is of a past that ours has ended. */
bool core_epoch_is_past(const struct ls_core *c, const struct peer *p);
/* It belongs to a later epoch of our history than we do. */
bool core_epoch_is_ahead(const struct ls_core *c, const struct peer *p);
/* It is in a primary component of another history than ours. */
bool core_epoch_is_other_cluster(const struct ls_core *c, const struct peer *p);
/* A peer belongs to a later epoch of our history: we form no component by ourselves. */
bool core_epoch_is_superseded(const struct ls_core *c);
/* A new one was begun here and came to nothing, while the one before it lives on elsewhere. */
bool core_epoch_has_failed(struct ls_core *c);
/* It has complete data, for all that is known: it has not said otherwise since it was let in. */
bool core_epoch_may_have_data(const struct ls_core *c, const struct peer *p);
bool core_epoch_force_includes(struct ls_core *c, const struct peer *p);
/* A component formed now would give up what a member has that is there. Told; the wish is over. */
bool core_epoch_force_would_lose_data(struct ls_core *c);
/* It leads a later epoch, or wants to, while our component lives; not one that has the epoch by our
 * vote. */
bool core_epoch_ignores_leader(const struct ls_core *c, const struct peer *p);

#endif
