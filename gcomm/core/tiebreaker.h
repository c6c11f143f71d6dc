/* The leader and the tiebreaker: the absent voter that is out of the view, and still decides a tie
 * of the members' votes (rule 71). config.h says which node that is, and quorum.c counts it. */
#ifndef LS_CORE_TIEBREAKER_H
#define LS_CORE_TIEBREAKER_H

#include "gcomm/core/internal.h"

/* Notes whether the members commit without the tiebreaker. */
void core_tiebreaker_review(struct ls_core *c);
/* Whether the leader replicates to this peer before its admission, because they do not. */
bool core_tiebreaker_is_needed(const struct ls_core *c, const struct peer *p);
/* Whether the leader must not propose `next` yet, because it could cost the tiebreaker its vote
 * when that is needed. */
bool core_tiebreaker_holds_back(struct ls_core *c, const struct ls_config *next);
/* Whether this node does without that node's vote for now, and gives it none. */
bool core_tiebreaker_is_deferred(const struct ls_core *c, const struct ls_uuid *id);
/* Logs that wait, once. */
void core_tiebreaker_tick(struct ls_core *c);
/* A configuration has committed, and replaces `before`. */
void core_tiebreaker_committed(struct ls_core *c, const struct ls_config *before);

#endif
