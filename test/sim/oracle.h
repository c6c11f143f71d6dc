/* The oracles: what must hold whatever happens. They know nothing of the core's rules; they keep
 * the one true history by being told of everything that any node commits and delivers, and
 * compare.
 *
 * order   one order: every index is the same entry everywhere, seqnos step exactly, no index twice
 *         or left out, verdicts equal, a new leader holds all that was decided
 * submit  nothing acknowledged is lost, nothing is ordered twice, invented, or ordered after it was
 *         rejected
 * read    a read sees everything acknowledged anywhere before it was asked
 * calm    nobody is deposed whom a majority hears
 * admit   a node enters, also after a restart or a non-primary spell, only by a view that admits
 *         it; every view admits or removes a node; a fragment that such a view overtakes fails
 * stream  a streaming transaction is committed whole or not at all, as its client was told; its id
 *         is not opened twice; no later write-set of its origin overtakes its rollback
 * format  the cluster format never falls, and no member lacks it (releases.c)
 * live    after the faults: a component of all, nothing hangs, equal state; bounds on memory
 *
 * The first violation is kept; the run ends there. */
#ifndef LS_SIM_ORACLE_H
#define LS_SIM_ORACLE_H

#include "gcomm/core/config.h"
#include "gcomm/core/entry.h"

#define LS_ORACLE_NODES 9
#define LS_ORACLE_LEADERS 64 /* the last ones, to look for two of one term */

/* What the history knows of one index. */
struct ls_order_record {
    struct ls_sub_id sub;
    struct ls_hash128 chain;
    uint64_t term;
    uint64_t payload_hash;
    int64_t seqno;
    uint64_t known_in_term; /* term in which the first node committed it */
    uint64_t admitted_at;   /* index of the view that had last admitted its origin */
    uint8_t type;
    uint8_t flags;
    uint8_t verdict; /* enum ls_verdict, as first told */
    uint8_t first_slot;
    bool unknown; /* its origin had declared the outcome unknown */
};

enum ls_fate {
    LS_FATE_PENDING = 0,
    LS_FATE_ACKED,    /* the client was told that it is committed */
    LS_FATE_CONFLICT, /* ordered, certified, lost */
    LS_FATE_REJECTED, /* the client was told that it will never be */
    LS_FATE_UNKNOWN,  /* non-primary, left, or the process died */
};

struct ls_submit_record {
    struct ls_sub_id sub;
    uint64_t payload_hash;
    uint64_t index;  /* in the order, 0: not there (yet) */
    uint64_t out_at; /* commit index at which its process had last become non-primary */
    uint8_t fate;    /* enum ls_fate */
};

struct ls_stream_record {
    uint64_t ended_tag; /* write-sets with this tag or more were made after its client ended it */
    uint32_t fragments;
    uint8_t fate; /* enum ls_fate */
    bool committed;
};

struct ls_order_leader {
    uint64_t term;
    struct ls_uuid epoch; /* terms count within one */
    int slot;
};

struct ls_oracle {
    bool failed;
    char text[600];
    /* order */
    struct ls_order_leader leaders[LS_ORACLE_LEADERS];
    uint32_t leader_next;
    struct ls_order_record *order; /* [index - 1] */
    uint64_t order_count, order_capacity;
    struct ls_config members; /* in force at the end of it */
    bool members_unknown;     /* from a rewind until the next configuration */
    int64_t view;             /* number of the last view */
    int64_t view_before;      /* the last one a second ago */
    uint64_t view_index;      /* last configuration looked at */
    uint64_t outage_term;     /* highest of any node when all were down the last time */
    uint64_t outage_incarnation[LS_ORACLE_NODES]; /* of the processes that had died then */
    uint64_t delivered[LS_ORACLE_NODES];          /* per slot, of the process that runs there */
    bool placed[LS_ORACLE_NODES];
    bool apart[LS_ORACLE_NODES]; /* a takeover has left it in another history (sites.c) */
    /* submit: records, and two tables over them by submission and by payload */
    struct ls_submit_record *subs;
    uint32_t sub_count, sub_capacity;
    uint32_t *by_sub, *by_payload; /* record number + 1, 0: free */
    uint32_t table_size;
    uint64_t out_at[LS_ORACLE_NODES]; /* see struct ls_submit_record */
    /* stream */
    struct ls_stream_record *streams;
    uint32_t stream_count, stream_capacity;
    /* read */
    uint64_t acked_index;
    /* seen: the last index that a database has shown after its commit, and before it */
    uint64_t seen_index, seen_early;
    uint64_t exposed_index; /* the highest end of a log at a power cut */
    /* manager */
    uint64_t answered_index;
};

void ls_oracle_init(struct ls_oracle *o);
void ls_oracle_free(struct ls_oracle *o);
void ls_oracle_fail(struct ls_oracle *o, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));

/* ---- order ---- */
/* A process started, or got a snapshot: its deliveries go on after `index`. */
void ls_oracle_place(struct ls_oracle *o, int slot, uint64_t index);
void ls_oracle_unplace(struct ls_oracle *o, int slot);
/* A node's core says that the entry is committed; term: its current one. Not only what is delivered
 * makes history: who lets a newcomer in at a position may die before it delivers that far. */
void ls_oracle_decided(struct ls_oracle *o, int slot, uint64_t term, const struct ls_entry *e);
void ls_oracle_delivered(struct ls_oracle *o, int slot, const struct ls_entry *e);
/* A takeover continues after this index: the later entries are no part of the order any more. */
void ls_oracle_rewind(struct ls_oracle *o, uint64_t index);
/* Everybody is down: a component that forms later may show none of these as a full member. */
void ls_oracle_outage(struct ls_oracle *o, int slot, uint64_t term, uint64_t incarnation);
void ls_oracle_view(struct ls_oracle *o, int slot, const struct ls_entry *e,
                    const struct ls_config *c);
void ls_oracle_verdict(struct ls_oracle *o, int slot, uint64_t index, bool pass);
/* A node leads this term of this epoch, and nobody else ever does (Raft, 3.4: election safety). */
void ls_oracle_leads_alone(struct ls_oracle *o, int slot, uint64_t term,
                           const struct ls_uuid *epoch);
/* A node leads term; found: its entry at `index` exists, with this chain. */
uint64_t ls_oracle_decided_before(const struct ls_oracle *o, uint64_t term);
void ls_oracle_leads(struct ls_oracle *o, int slot, uint64_t term, uint64_t index, bool found,
                     struct ls_hash128 chain);

/* ---- submit ---- */
void ls_oracle_submitted(struct ls_oracle *o, int slot, const struct ls_sub_id *sub,
                         uint64_t payload_hash);
void ls_oracle_settled(struct ls_oracle *o, int slot, const struct ls_sub_id *sub,
                       enum ls_fate fate, uint64_t index);
/* Called by the order: the entry at index came from this submission. */
void ls_oracle_ordered(struct ls_oracle *o, int slot, const struct ls_entry *e);

/* ---- read ---- */
uint64_t ls_oracle_read_floor(const struct ls_oracle *o);
void ls_oracle_read(struct ls_oracle *o, int slot, uint64_t floor, uint64_t index);

/* ---- live ---- */
struct ls_world;
/* True when the healed world has settled; else why (static storage) says what is missing. */
bool ls_oracle_settled_world(struct ls_world *w, char *why, unsigned long size);
/* A node leads a new term: nobody was to be deposed for it who was well. */
struct ls_node;
void ls_oracle_elected(struct ls_world *w, const struct ls_node *winner);
/* A node appends a configuration. */
void ls_oracle_proposed(struct ls_world *w, const struct ls_node *n, const struct ls_entry *e);
/* Never two that are sure to lead and would say so (plugin/provider/stats/export.c). */
void ls_oracle_writers(struct ls_world *w);
/* Bounds on what the nodes hold; fails the oracle. */
void ls_oracle_bounds(struct ls_world *w);

/* ---- stream ---- */
/* Returns the number of the transaction. */
uint32_t ls_oracle_stream_begun(struct ls_world *w, uint32_t fragments);
/* What its client was told. */
void ls_oracle_stream_ended(struct ls_world *w, uint32_t number, enum ls_fate fate);
/* A node applies its commit fragment, and has the rows of so many fragments. */
void ls_oracle_stream_committed(const struct ls_node *n, uint64_t number, uint32_t fragments);
/* A node applies a write-set that has passed certification. */
void ls_oracle_stream_passed(const struct ls_node *n, const struct ls_entry *e, uint64_t tag);
bool ls_oracle_streams_settled(const struct ls_node *n, char *why, unsigned long size);

/* ---- admit ---- */
/* Called by the order, for a configuration and for a submission. */
void ls_oracle_admissions(struct ls_oracle *o, const struct ls_entry *e,
                          const struct ls_config *before, const struct ls_config *c);
void ls_oracle_readmitted(struct ls_oracle *o, const struct ls_entry *e,
                          const struct ls_submit_record *r);
/* A node has certified a write-set; before ls_oracle_verdict(). */
void ls_oracle_fragment(struct ls_world *w, const struct ls_entry *e, bool pass);

#endif
