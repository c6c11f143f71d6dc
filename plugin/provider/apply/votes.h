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
struct ls_vote;

struct ls_failure {
    int64_t seqno;
    const wsrep_buf_t *error;
    struct ls_uuid writer; /* the origin; zero for a TOI statement or a local write-set */
    uint64_t incarnation;  /* of the origin's process */
    bool statement;        /* a TOI statement, not rows */
    bool again;            /* it is re-applied, and may fail for that reason alone */
    /* Not NULL: it has changed nothing. If it has succeeded for the cluster, this is set and the
     * node stays. The caller must then have it applied again. */
    bool *must_repeat;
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
/* Answers like ls_votes_failed(), and sets *result to the value of that error if it returns
 * true. */
bool ls_votes_failed_with(struct ls_provider *p, int64_t seqno, uint64_t *result);
/* Whether it has decided so, or the log has a node's error on it and no result yet. */
bool ls_votes_disputed(struct ls_provider *p, int64_t seqno);
/* Votes as the origin has on a statement that stalls this node, if the origin has failed too and no
 * node has reported success in time. Returns whether this node has voted and the result is still to
 * come. */
bool ls_votes_second_origin(struct ls_provider *p, int64_t seqno, const struct ls_uuid *origin);
/* A write-set that has failed for the cluster is not applied, and counts as having failed here too.
 */
void ls_votes_skip(struct ls_provider *p, int64_t seqno);
/* Notes that a certified fragment of this node is rolled back with its stream. The other nodes
 * apply it first, and may fail on the rows that have aborted it here. Call it before its seqno
 * passes. */
void ls_votes_note_dropped(struct ls_provider *p, int64_t seqno);
/* For a write-set that failed on this node and holds the commit order. Waits for the result. True:
 * it failed for the cluster too. Otherwise this node leaves, unless it must repeat it. */
bool ls_votes_accept(struct ls_provider *p, const struct ls_failure *f);
/* Called at the last view. Whether a vote that this node started has no result yet. The node then
 * stops without a position, as after a crash, and finds its vote in the log when it returns. */
bool ls_votes_left_open(struct ls_provider *p);
/* [loop] Five times a second: repeats open votes. A vote may have been lost with a leader, or a
 * process may have exited with its vote open. */
void ls_votes_ask_again(struct ls_provider *p);

#endif
