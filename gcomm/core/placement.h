/* Leader placement (rule 7). Leader only, unless a function says otherwise. */
#ifndef LS_CORE_PLACEMENT_H
#define LS_CORE_PLACEMENT_H

#include "gcomm/core/internal.h"

void core_placement_reset(struct ls_core *c);
void core_placement_asked(struct ls_core *c, struct peer *p, uint64_t round); /* see lease.c */
void core_placement_answered(struct ls_core *c, struct peer *p, uint64_t round);
void core_placement_heard(struct ls_core *c, int64_t late_us); /* follower: of the leader */
void core_placement_retransmitted(struct ls_core *c, const struct ls_uuid *id);
void core_placement_forget_late(struct peer *p); /* every node: its connection is new */
/* Whether this node declines leadership because its link was lossy. */
bool core_placement_declines(const struct ls_core *c);
void core_placement_wrote(struct ls_core *c, const struct ls_uuid *origin);
void core_placement_sent(struct ls_core *c, struct peer *p, uint64_t last);
void core_placement_acked(struct ls_core *c, struct peer *p, uint64_t index);
void core_placement_tick(struct ls_core *c);

#endif
