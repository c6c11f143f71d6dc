/* Changes the *plan*. By rule 54 (the operator's plan) it has the preferred writer and the turn to
 * restart, and by rule 65 (the switch cluster.transparent) that switch and cluster.other_engines.
 * The configuration holds them, so the cluster's order decides them. No quorum depends on any. */
#ifndef LS_CORE_PLAN_H
#define LS_CORE_PLAN_H

#include "gcomm/core/internal.h"

/* Takes a request to change the plan. The leader proposes it, and any other node passes its
 * operator's request on to the leader. A request that would change nothing is dropped. */
void core_plan_request(struct ls_core *c, const struct ls_uuid *from,
                       const struct ls_plan_request *r);
/* Whether the leader has a request that would change the latest configuration. */
bool core_plan_has_request(const struct ls_core *c);
/* Whether the leader's request changes cluster.transparent or cluster.other_engines, which takes a
 * view. */
bool core_plan_needs_view(const struct ls_core *c);
/* Applies the leader's request to a configuration whose members and missing nodes are final, and
 * drops what names a node that the cluster no longer knows. */
void core_plan_record(struct ls_core *c, struct ls_config *next);
/* Gives the first configuration of a bootstrap at this seqno its plan. */
void core_plan_begin_epoch(struct ls_core *c, struct ls_config *first, int64_t seqno);

#endif
