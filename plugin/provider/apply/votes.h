/* Puts failed write-sets to the vote and acts on the result. ballot.h has the rules. */
#ifndef LS_PROVIDER_APPLY_VOTES_H
#define LS_PROVIDER_APPLY_VOTES_H

#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/uuid.h"

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

struct ls_entry;
struct ls_provider;

struct ls_failure {
    int64_t seqno;
    const wsrep_buf_t *error;
    struct ls_uuid writer; /* zero: a statement, or our own */
    uint64_t incarnation;  /* of its process */
    bool statement;        /* in total order, not rows */
    bool again;            /* it may have run here before, and fail for that alone */
};

/* At each connection: what is applied so far counts as done by an earlier process, which knew the
 * log up to this index. */
void ls_votes_start(struct ls_provider *p, uint64_t known_upto);
/* The database is that of a donor as of this position; the copy began at this index. */
void ls_votes_copied(struct ls_provider *p, int64_t position, const struct ls_uuid *donor,
                     uint64_t index);
/* [D] */
void ls_votes_deliver(struct ls_provider *p, const struct ls_entry *e);
/* [D] For an LS_ENTRY_SST_REQUEST: its votes without a result were those of a database that it
 * discards. */
void ls_votes_retract(struct ls_provider *p, const struct ls_entry *e);
/* After the apply order has moved: answers who asks, leaves when the group has decided otherwise.
 */
void ls_votes_applied(struct ls_provider *p);
/* Whether the group has decided that this write-set, which is not applied yet, failed. */
bool ls_votes_failed(struct ls_provider *p, int64_t seqno);
/* Such a write-set is not applied, and counts as having failed here too. */
void ls_votes_skip(struct ls_provider *p, int64_t seqno);
/* It failed here, and holds the commit order. Waits until the group has decided; true: it failed
 * for the group. Else the node leaves. */
bool ls_votes_accept(struct ls_provider *p, const struct ls_failure *f);
/* The last view is here. Whether a question of this node has no answer yet: then it ends without a
 * position, as by a crash, and finds its vote in the log when it is back. */
bool ls_votes_left_open(struct ls_provider *p);
/* Five times a second, [loop]: a vote may have been lost with a leader, or a process with its
 * question open. */
void ls_votes_ask_again(struct ls_provider *p);

#endif
