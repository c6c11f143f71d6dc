/* Confirms that the leader still leads. */
#ifndef LS_CORE_LEASE_H
#define LS_CORE_LEASE_H

#include "gcomm/core/internal.h"

/* Somebody's connection is closed, and that is suspicion for it, too; or the office is new. Asks
 * anew with the next tick. */
void core_lease_reset(struct ls_core *c);
void core_lease_tick(struct ls_core *c);
/* A quorum was heard just now, and no transfer of leadership is in progress. */
bool core_lease_is_followed(struct ls_core *c);
/* False: it is the answer to a read. */
bool core_lease_answer(struct ls_core *c, struct peer *p, const struct ls_msg *m);
bool core_lease_may_answer(struct ls_core *c, const struct ls_uuid *from, const struct ls_msg *m);
/* Tells a member to stand for election; from now on this node is not sure to lead. */
void core_lease_transfer(struct ls_core *c, const struct ls_uuid *to);

#endif
