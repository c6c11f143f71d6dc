/* Pledges, by which a follower's write-set commits in one round trip beside read leases (rule 32).
 *
 * A *pledge* says that the sender's leased reads wait for one submission from now on. It stands for
 * an acknowledgement where only the leases need one, and can be given before the entry exists.
 * With commit.early, a reader also pledges the entries that it has written (early_commit.c). */
#ifndef LS_CORE_READ_PLEDGE_H
#define LS_CORE_READ_PLEDGE_H

#include "gcomm/core/internal.h"

/* Whether followers at this round trip from the leader pledge. */
bool core_read_pledge_pays(const struct ls_core *c, int64_t rtt_us);
/* This follower has sent its only submission in flight: pledges it, and asks the readers to. */
void core_read_pledge_ask(struct ls_core *c, uint64_t id);
/* Handle READ_REQ and READ_RESP. False: the message is of another kind of round. */
bool core_read_pledge_on_request(struct ls_core *c, struct peer *p, const struct ls_msg *m);
bool core_read_pledge_on_response(struct ls_core *c, struct peer *p, const struct ls_msg *m);
/* Gives the pledges for this entry's submission their index. */
void core_read_pledge_appended(struct ls_core *c, const struct ls_entry *e);
/* Notes that the peer's leased reads wait for this index of the present term. */
void core_read_pledge_count(struct peer *p, uint64_t index);
/* This node's oldest pledge whose entry its log still lacks; NULL: there is none. */
const struct pledge *core_read_pledge_oldest(const struct ls_core *c);
/* Whether that entry may never come, so that reads should ask a quorum. */
bool core_read_pledge_is_overdue(const struct ls_core *c, const struct pledge *pledge);

#endif
