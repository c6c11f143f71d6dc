/* The vote of a joiner that is still receiving its SST (rule 36). */
#ifndef LS_CORE_EARLY_VOTE_H
#define LS_CORE_EARLY_VOTE_H

#include "gcomm/core/internal.h"

/* Joiner: one of its own submissions, which report how far its SST has come. */
void core_early_vote_on_submit(struct ls_core *c, const struct ls_event *ev);
/* Joiner: its acknowledgements carry LS_ACK_IN_SST. */
bool core_early_vote_is_offered(const struct ls_core *c);

/* Leader: the cluster would survive more failures with this learner's vote. */
bool core_early_vote_is_wanted(const struct ls_config *next, const struct ls_member *m,
                               const struct peer *p);
/* Leader: ends the early votes that are complete or no longer of use. True if there was one. */
bool core_early_vote_review(const struct ls_core *c, struct ls_config *next);

#endif
