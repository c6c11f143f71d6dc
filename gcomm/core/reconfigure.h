/* Changes of the configuration by the leader (rules 8 to 10 and 13). */
#ifndef LS_CORE_RECONFIGURE_H
#define LS_CORE_RECONFIGURE_H

#include "gcomm/core/internal.h"

/* Up, and heard of within the suspect time-out; within quiet_us. */
bool core_reconfigure_is_seen(struct ls_core *c, const struct ls_uuid *id);
bool core_reconfigure_is_heard(struct ls_core *c, const struct ls_uuid *id);
/* Within two and a half heartbeats: it follows us, or has begun not to. */
bool core_reconfigure_is_fresh(struct ls_core *c, const struct ls_uuid *id);
/* Longer ago than limit_us, or a tick ago when isolated. */
bool core_reconfigure_is_quorum_lost(const struct ls_core *c, int64_t limit_us);
void core_reconfigure_propose(struct ls_core *c); /* proposes the next change, if any */
/* The joiner's log is a part of ours. */
bool core_reconfigure_can_continue(struct ls_core *c, const struct peer *p);
/* Where a joiner's index begins to be rebuilt. False: our log does not reach back so far. */
bool core_reconfigure_find_joiner_base(struct ls_core *c, struct ls_log_pos *base);
void core_reconfigure_postpone_join(struct ls_core *c, struct peer *p);

#endif
