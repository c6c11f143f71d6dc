/* The votes in flight on this node. ballot.h has the rules. */
#ifndef LS_PROVIDER_APPLY_VOTES_H
#define LS_PROVIDER_APPLY_VOTES_H

#include "plugin/provider/apply/ballot.h"
#include "wsrep/api/wsrep_api.h"

#include <stdatomic.h>
#include <stddef.h>

struct ls_voting {
    struct ls_ballot ballot;
    int64_t since_us; /* when it was first heard of */
    bool failed;      /* `own` is its error here; else it is not applied yet, or had none */
    uint64_t own;
    struct ls_uuid writer; /* of what failed here */
    bool asks;             /* and that needs a result */
    uint32_t looks;        /* of ls_votes_ask_again() at it */
    bool awaited;          /* for which a thread waits */
    bool answered;         /* the log may have our vote soon */
    bool decided;
    uint64_t result;
    uint64_t result_index; /* where the log has it */
    bool judged;           /* what came of it here was compared with the result */
};

/* Guarded by the provider's `lock`, but for the atomics. */
struct ls_votes {
    _Atomic int64_t next; /* the lowest seqno that is to be looked at once it is applied here:
                             somebody asks, or there is a result; INT64_MAX: none */
    _Atomic int awaited;  /* threads that wait for a result */
    /* What is at or below `before` was applied by an earlier process, or is in a copy. What came of
     * it is what this member has said, if anything. It knew the results up to this index. */
    int64_t before;
    struct ls_uuid by;
    uint64_t known_upto;
    int64_t forgotten_upto; /* what came of some of them here is not known any more */
    struct ls_voting *held; /* in no order */
    size_t count, room;
};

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

void ls_votes_init(struct ls_votes *v);
void ls_votes_destroy(struct ls_votes *v);
/* At each connection: what is applied so far counts as done by an earlier process, which knew the
 * log up to this index. */
void ls_votes_start(struct ls_provider *p, uint64_t known_upto);
/* The database is that of a donor as of this position; the copy began at this index. */
void ls_votes_copied(struct ls_provider *p, int64_t position, const struct ls_uuid *donor,
                     uint64_t index);
/* [D] */
void ls_votes_deliver(struct ls_provider *p, const struct ls_entry *e);
/* After the apply order has moved: answers who asks, leaves when the group has decided otherwise.
 */
void ls_votes_applied(struct ls_provider *p);
/* Whether the group has decided that this write-set, which is not applied yet, failed. */
bool ls_votes_skip(struct ls_provider *p, int64_t seqno);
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
