/* Named locks above an ideal log (rule 66). The nodes run the product's lock_requests.c, and the
 * log its certification. Submissions are ordered in any order, also after their origin's return. */
#ifndef LS_SIM_LOCKS_MODEL_H
#define LS_SIM_LOCKS_MODEL_H

#include "certification/index/index.h"
#include "plugin/provider/transparent/rules/lock_requests.h"
#include "wsrep/base/prng.h"

#define NODES 4
#define SESSIONS 3 /* of each node */
#define NAMES 3
#define ENTRIES_MAX 8192
#define FLIGHTS_MAX 512
#define BIDS_MAX 512
#define PAYLOAD_MAX 512

enum plant {
    PLANT_NONE,
    PLANT_NO_FLAG,        /* a holder's write-set is certified as any other */
    PLANT_FORMER_HOLDER,  /* a former holder sends write-sets as usual */
    PLANT_NO_WAIT,        /* a new holder does not wait for the appliers */
    PLANT_OLD_ADMISSION,  /* a bid counts although its node was admitted again */
    PLANT_OLD_SWITCH,     /* or although the switch was turned off and on */
    PLANT_SINGLE_RELEASE, /* a release that overtakes its bid is not repeated */
    PLANT_KEEP_NOTHING,   /* a joiner ignores the bids that precede the snapshot's arrival */
    PLANT_ASSUME_EMPTY,   /* a joiner begins with an empty table */
    PLANT_NO_RELAY,       /* a node that has just learnt the table sends no snapshot */
};

/* A submission, and later its entry. */
struct entry {
    enum { ENTRY_VIEW, ENTRY_RECORD, ENTRY_COMMIT } type;
    unsigned node;
    uint64_t incarnation;
    bool may_vanish; /* its node has lost the primary component since */
    size_t size;
    uint8_t payload[PAYLOAD_MAX];
    /* Of a commit. */
    unsigned session;
    uint32_t flags;
    int64_t last_seen;
    uint64_t bids[NAMES]; /* the ids of the cluster's locks that its session relies on, or 0 */
    int64_t granted_under[NAMES];
    /* Set by the log. */
    int64_t seqno;
    struct ls_lock_view view;
    uint64_t admitted[NODES]; /* the incarnations, or 0 */
    uint64_t digest;          /* of the oracle's bids after it */
};

struct session {
    struct ls_lock_request *locks[NAMES];
    int64_t granted_under[NAMES]; /* the transparent_since of each grant; 0: it has not */
    int awaited;                  /* a name, or -1 */
    bool commits;
};

struct node {
    struct ls_lock_requests requests;
    struct session sessions[SESSIONS];
    uint64_t incarnation;
    uint64_t delivered; /* an index */
    int64_t applied;    /* a seqno */
    bool is_cut_off, needs_admission;
};

/* The oracle's table: a plain list in the order of the log. */
struct bids {
    struct ls_lock_bid all[BIDS_MAX];
    size_t count;
    int64_t last_commit[NAMES];
};

struct world {
    struct ls_prng rng;
    enum plant plant;
    bool verbose;
    const char *finding; /* the oracle that has failed */
    struct node nodes[NODES];
    struct entry log[ENTRIES_MAX]; /* by index, from 1 */
    uint64_t last;
    struct entry flights[FLIGHTS_MAX];
    size_t flight_count;
    struct ls_lock_view view;
    uint64_t incarnations[NODES]; /* of the members; else 0 */
    struct ls_cert *cert;
    struct bids bids;
    unsigned grants, snapshots, deadlocks, refused_commits;
};

static inline unsigned below(struct world *w, size_t bound)
{
    return (unsigned)ls_prng_below(&w->rng, bound);
}

static inline struct ls_uuid id_of(unsigned node)
{
    return (struct ls_uuid){.b = {(uint8_t)(node + 1)}};
}

static inline void fail(struct world *w, const char *oracle)
{
    w->finding = w->finding != NULL ? w->finding : oracle;
}

/* log.c. Sets of nodes are bit masks. */
void log_view(struct world *w, unsigned removed, unsigned admitted, bool toggles);
struct entry *log_submit(struct world *w, unsigned node);
void log_order_one(struct world *w);

/* node.c */
void node_start(struct world *w, unsigned n);
void node_lose_quorum(struct world *w, unsigned n);
void node_skip_to(struct world *w, unsigned n, uint64_t admission);
void node_deliver(struct world *w, unsigned n);
void node_apply(struct world *w, unsigned n);
void node_flush(struct world *w, unsigned n);
/* ends: the session only finishes its wait, and releases its locks. */
void node_run_session(struct world *w, unsigned n, unsigned s, bool ends);

/* oracle.c */
void oracle_view(struct world *w, const struct ls_lock_view *before);
void oracle_record(struct world *w, const struct entry *e);
void oracle_commit(struct world *w, const struct entry *e);
uint64_t oracle_digest(const struct bids *c);
void oracle_compare(struct world *w, const struct node *n);

#endif
