/* Confirms that the leader still leads. */
#ifndef LS_CORE_LEASE_H
#define LS_CORE_LEASE_H

#include "gcomm/core/internal.h"

/* Voids the lease, and starts a new round with the next tick. Called after an election, and when a
 * connection closes, because that peer then suspects the leader and may vote at once. */
void core_lease_reset(struct ls_core *c);
void core_lease_tick(struct ls_core *c);
/* A quorum was heard just now, and no transfer of leadership is in progress. */
bool core_lease_is_followed(struct ls_core *c);
/* False: it is the answer to a read. */
bool core_lease_answer(struct ls_core *c, struct peer *p, const struct ls_msg *m);
bool core_lease_may_answer(struct ls_core *c, const struct ls_uuid *from, const struct ls_msg *m);
/* Asks a member to campaign, and releases the lease. */
void core_lease_transfer(struct ls_core *c, const struct ls_uuid *to);

#endif
