/* The rules of inconsistency voting (rule 26), without clock or lock.
 *
 * A node that fails to apply a write-set logs a vote with a hash of the error, and the other nodes
 * answer with theirs. A node that finds the outcome certain submits it as a result. The first
 * result in the log counts, so nodes need not count alike, and a later reader knows it too. */
#ifndef LS_PROVIDER_ORDER_BALLOT_H
#define LS_PROVIDER_ORDER_BALLOT_H

#include "gcomm/core/config.h"
#include "plugin/records/vote.h"

constexpr int64_t LS_VOTE_LATE_US = 3'000'000; /* the wait for a node that donates or catches up */
/* Votes on one write-set. All zero: none yet. */
struct ls_ballot {
    int64_t seqno;
    uint32_t count;
    struct {
        struct ls_uuid voter;
        uint64_t value;
    } votes[LS_MAX_MEMBERS];
};

/* The first vote of a member counts. */
void ls_ballot_add(struct ls_ballot *b, const struct ls_uuid *voter, uint64_t value);
/* The voter discards the database that it has voted for. */
void ls_ballot_retract(struct ls_ballot *b, const struct ls_uuid *voter);
/* Whether it has voted, and how (value may be NULL). */
bool ls_ballot_get(const struct ls_ballot *b, const struct ls_uuid *voter, uint64_t *value);
/* What a node answers whose own statement failed with a hidden error: that, if another node has put
 * it to the vote; else the origin's hidden error, since the client was rightly told of a failure;
 * else success. error 0: it has succeeded. */
uint64_t ls_ballot_hidden_answer(const struct ls_ballot *b, unsigned error,
                                 const struct ls_uuid *origin);
/* Returns the vote of a fragment's origin that has rolled the stream back without storing it.
 * Either result suits that node, so it votes for success, which leaves the decision to the other
 * nodes if they agree. A single other node would lose the tie, so the origin then repeats that
 * node's vote. */
uint64_t ls_ballot_dropped_answer(const struct ls_ballot *b, const struct ls_config *c,
                                  const struct ls_uuid *self);

/* Decides a vote. Members with complete data are asked; a node that has voted and left counts too.
 * A replica never does. The value with the most votes wins. Success wins a tie with any error, and
 * always wins with `enough` votes (gcs.vote_policy; 0: off). False while missing votes could still
 * change the outcome. Once the vote is `late`, nodes that donate or catch up are not waited for,
 * and answers from a majority of the rest are enough. A local failure is an abstention. */
bool ls_ballot_decide(const struct ls_ballot *b, const struct ls_config *c, uint32_t enough,
                      bool late, uint64_t *value);

/* What a node on which a write-set has failed knows of its origin. */
struct ls_ballot_origin {
    struct ls_uuid id;
    uint64_t incarnation;
    bool lacks_ok;       /* it is this node, or an operator has said so */
    bool may_be_mistake; /* the error may follow from a statement's text alone */
};

enum ls_origin_state {
    LS_ORIGIN_AWAITED,
    LS_ORIGIN_MAY_HAVE_ANSWERED, /* with OK */
    LS_ORIGIN_HAS_FAILED,
};

/* Returns whether a client may have had an OK. A process that is gone may have given one. But a
 * mistake in a statement must not stall the cluster then. */
enum ls_origin_state ls_ballot_origin_state(const struct ls_ballot *b, const struct ls_config *c,
                                            const struct ls_ballot_origin *o);

struct ls_ballot_terms {
    bool late;
    bool lacks_ok;          /* it is known that no client has had an OK */
    bool majority_suffices; /* the error may be a mistake in the statement, which all nodes find */
};

/* Decides a vote that has local failures and no success. If a client may have had an OK, success
 * wins all the same. Otherwise the failure wins with which the most nodes can stay. False while a
 * node may yet succeed. Call it only once the origin has voted or is gone. */
bool ls_ballot_decide_unapplied(const struct ls_ballot *b, const struct ls_config *c,
                                const struct ls_ballot_terms *terms, uint64_t *value);

/* What a node with an error knows about whether it will stay in the cluster. */
struct ls_ballot_prospects {
    int64_t asked_us; /* when the vote began, or this node was last admitted if that is later */
    bool unjudged;    /* another seqno has a result that this node has not been compared with */
    bool unproven;    /* it has yet to pass another node's RECOVERED entry (ddl/rules/outcomes.h) */
};

/* Whether its error may win without the nodes that have not answered. Those leave then, so this
 * node must be one that stays. */
bool ls_ballot_may_overrule(const struct ls_ballot_prospects *s, int64_t now_us);

/* Rows have failed on a node that catches up after a crash. */
struct ls_crash_evidence {
    bool disputed;          /* the log shows that they have also failed without a crash */
    bool permitted;         /* recovery.vote_upto */
    bool applied_elsewhere; /* a consistent member has them */
};

enum ls_after_crash {
    LS_AFTER_CRASH_STOP, /* keep the position before them, for a start after the repair */
    LS_AFTER_CRASH_SST,  /* leave without a vote, which other damaged nodes could win */
    LS_AFTER_CRASH_VOTE,
};

enum ls_after_crash ls_ballot_after_crash(const struct ls_crash_evidence *e);

#endif
