/* Planned work (rule 54): the preferred writer, and the turn to restart; and cluster.transparent
 * (rule 65). The configuration holds them, so the cluster's order decides them. No quorum depends
 * on any. */
#ifndef LS_CORE_PLAN_H
#define LS_CORE_PLAN_H

#include "gcomm/core/internal.h"

/* An operator's request on this node, or a member's on the leader. */
void core_plan_request(struct ls_core *c, const struct ls_uuid *from,
                       const struct ls_plan_request *r);
/* Leader: a request would change the latest configuration. */
bool core_plan_has_request(const struct ls_core *c);
/* Leader: it changes cluster.transparent or cluster.other_engines, which takes a view. */
bool core_plan_needs_view(const struct ls_core *c);
/* Leader: applies that request to a configuration whose members and missing nodes are final, and
 * drops what names a node that the cluster no longer knows. */
void core_plan_record(struct ls_core *c, struct ls_config *next);
/* Gives the first configuration of a bootstrap at this seqno its plan. */
void core_plan_begin_epoch(struct ls_core *c, struct ls_config *first, int64_t seqno);

#endif
