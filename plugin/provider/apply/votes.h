/* Puts failed write-sets to the vote and acts on the result. failure_rule.h and order/ballot.h have
 * the rules. */
#ifndef LS_PROVIDER_APPLY_VOTES_H
#define LS_PROVIDER_APPLY_VOTES_H

#include "plugin/provider/apply/failure_rule.h"

#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/uuid.h"

#include <stdatomic.h>
#include <stdint.h>

struct ls_entry;
struct ls_provider;
struct ls_vote;

struct ls_failure {
    int64_t seqno;
    unsigned error;            /* the server's number; 0: unknown */
    const wsrep_buf_t *report; /* the text that the server has passed on; NULL: none */
    struct ls_uuid origin;     /* zero if the write-set ran for a client of this node */
    uint64_t incarnation;      /* of the origin's process */
    bool again;                /* it is re-applied, and may fail for that reason alone */
    struct ls_own_outcome own;
};

/* At each connection: what is applied so far counts as done by an earlier process, which knew the
 * log up to this index. */
void ls_votes_start(struct ls_provider *p, uint64_t known_upto);
/* After an SST: the database is the donor's as of this position. The SST began at this index. */
void ls_votes_copied(struct ls_provider *p, int64_t position, const struct ls_uuid *donor,
                     uint64_t index);
/* [D] */
void ls_votes_deliver(struct ls_provider *p, const struct ls_entry *e, const struct ls_vote *vote);
/* [D] For an LS_ENTRY_SST_REQUEST: retracts the joiner's votes that have no result, because it
 * discards the database that they describe. */
void ls_votes_retract(struct ls_provider *p, const struct ls_entry *e);
/* Called after the apply position has moved. Answers open votes, and leaves the cluster if a result
 * contradicts this node's outcome. */
void ls_votes_applied(struct ls_provider *p);
/* Whether the cluster has decided that this write-set, which is not applied yet, failed. */
bool ls_votes_failed(struct ls_provider *p, int64_t seqno);
/* Whether the cluster has decided that no node could apply this write-set, and none has changed. */
bool ls_votes_voided(struct ls_provider *p, int64_t seqno);
/* Whether the cluster has decided that this write-set failed, or the log has a node's error on it
 * and no result yet. */
bool ls_votes_disputed(struct ls_provider *p, int64_t seqno);
/* A write-set that has failed for the cluster is not applied, and counts as having failed here too.
 */
void ls_votes_skip(struct ls_provider *p, int64_t seqno);
/* Notes that a certified fragment of this node is rolled back with its stream. The other nodes
 * apply it first, and may fail on the rows that have aborted it here. Call it before its seqno
 * passes. */
void ls_votes_note_dropped(struct ls_provider *p, int64_t seqno);
/* Takes a write-set that has failed on this node through the rule: votes and waits for the result
 * if that says so, and leaves the cluster if that follows. Never returns LS_STEP_VOTE. After
 * LS_STEP_REPEAT the caller must have it applied again. Call it before the seqno counts as applied.
 */
enum ls_failure_step ls_votes_settle(struct ls_provider *p, const struct ls_failure *f);
/* Takes a failure through the rule as ls_votes_settle() does, and returns whether that gives
 * LS_STEP_REPEAT. Call it before the server stores the position. If it returns false, call
 * ls_votes_settle() when the server has passed its report. */
bool ls_votes_settle_early(struct ls_provider *p, const struct ls_failure *f);
/* Whether a node that waits after this failure may give the write-set up. */
bool ls_votes_release(struct ls_provider *p, const struct ls_failure *f);
/* Called at the last view. Whether a vote that this node started has no result yet. The node then
 * stops without a position, as after a crash, and finds its vote in the log when it returns. */
bool ls_votes_left_open(struct ls_provider *p);
/* [loop] Five times a second: repeats open votes. A vote may have been lost with a leader, or a
 * process may have exited with its vote open. */
void ls_votes_ask_again(struct ls_provider *p);

#endif
