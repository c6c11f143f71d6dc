/* Changes of the configuration by the leader (rules 8 to 10 and 13). */
#ifndef LS_CORE_RECONFIGURE_H
#define LS_CORE_RECONFIGURE_H

#include "gcomm/core/internal.h"

/* Whether the node is connected and was heard within suspect_us (seen), or quiet_us (heard). */
bool core_reconfigure_is_seen(struct ls_core *c, const struct ls_uuid *id);
bool core_reconfigure_is_heard(struct ls_core *c, const struct ls_uuid *id);
/* The same within two and a half heartbeats: it still follows us, or has only just stopped. */
bool core_reconfigure_is_fresh(struct ls_core *c, const struct ls_uuid *id);
/* Whether a quorum was last seen more than limit_us ago. The limit is 0 for an isolated node. */
bool core_reconfigure_is_quorum_lost(const struct ls_core *c, int64_t limit_us);
void core_reconfigure_propose(struct ls_core *c); /* proposes the next change, if any */
/* Whether our log continues the joiner's, so that an IST is possible. */
bool core_reconfigure_can_continue(struct ls_core *c, const struct peer *p);
/* Finds where a joiner's new log starts: at the commit cut. False: our log starts later. */
bool core_reconfigure_find_joiner_base(struct ls_core *c, struct ls_log_pos *base);
void core_reconfigure_postpone_join(struct ls_core *c, struct peer *p);
/* Whether the node can acknowledge a new entry: it is alive, and our log has what it lacks. */
bool core_reconfigure_can_commit(struct ls_core *c, const struct ls_uuid *id);

#endif
