/* The exchange that begins the sequences (rule 67), above an ideal log. The nodes run the product's
 * sequence_exchange.c and ranges.c. Submissions are ordered in any order. */
#ifndef LS_SIM_SEQUENCES_MODEL_H
#define LS_SIM_SEQUENCES_MODEL_H

#include "plugin/provider/transparent/rules/ranges.h"
#include "plugin/provider/transparent/rules/sequence_exchange.h"
#include "wsrep/base/prng.h"

#define NODES 4
#define SEQUENCES 3
#define ENTRIES_MAX 4096
#define FLIGHTS_MAX 256
#define VALUES_MAX 32768

enum plant {
    PLANT_NONE,
    PLANT_LISTED_EARLY, /* LISTED does not wait for the node's own reports of rows */
    PLANT_ROWS_EARLY,   /* the rows are read while a draw from before the switch is running */
    PLANT_RAISE_EARLY,  /* the rows are compared before all members have listed theirs */
    PLANT_READY_EARLY,  /* READY does not wait for the node's reservations */
    PLANT_DRAW_EARLY,   /* a session does not wait for the exchange */
    PLANT_OLD_REPORT,   /* a report counts although it belongs to an earlier exchange */
    PLANT_RAISE_ANY,    /* a row is raised although a member lacks the sequence */
    PLANT_AWAIT_LEFT,   /* a member that has left is still awaited */
};

struct view {
    int64_t since;
    uint64_t joined[NODES]; /* 0: it is no member */
};

/* Each has a seqno here, which is its index. */
struct entry {
    enum { VIEW, REPORT, RESERVATION } kind;
    unsigned origin, sequence;
    uint64_t joined; /* of the origin */
    struct view view;
    struct ls_sequence_report report;
    struct ls_point from, until; /* equal in a reservation of the exchange */
    int64_t last_seen, since;
};

struct row {
    bool exists;
    struct ls_point ceiling;
    struct ls_reported_rows reported;
    struct ls_reserved reserved;
    struct ls_range range;
};

struct node {
    uint64_t joined; /* 0: it has lost the primary component */
    int64_t delivered, applied;
    int64_t delivered_since, applied_since; /* the switch, as each of the two has seen it */
    struct row rows[SEQUENCES];
    struct ls_sequence_exchange exchange;
    struct ls_exchange_part part;
    bool has_part;
    enum ls_exchange_step step; /* that it is in, row by row; else LS_EXCHANGE_WAIT */
    unsigned next_row;
    unsigned raises;      /* its reservations of the exchange that are in flight */
    bool draws_locally;   /* a session has begun a draw while the switch was off */
    bool has_reservation; /* of a session, in flight */
};

struct world {
    struct ls_prng rng;
    enum plant plant;
    bool verbose;
    const char *finding;
    struct node nodes[NODES];
    struct view view;
    struct entry log[ENTRIES_MAX], flights[FLIGHTS_MAX];
    int64_t last;
    size_t flight_count;
    /* For each value, the nodes that have drawn it with the switch off, and the last period of the
     * switch in which it was handed out. */
    uint8_t drawn_by[SEQUENCES][VALUES_MAX];
    int64_t handed_out_in[SEQUENCES][VALUES_MAX];
    unsigned exchanges, raises, values;
};

static inline unsigned below(struct world *w, unsigned bound)
{
    return (unsigned)ls_prng_below(&w->rng, bound);
}

/* main.c */
void submit(struct world *w, unsigned n, struct entry e);
/* These are the oracles `unique` and `applies`. */
void check_value(struct world *w, unsigned n, unsigned sequence, uint64_t value);
void check_raise(struct world *w, unsigned n, unsigned sequence);

/* node.c: each takes one step of a thread of node n. */
void node_deliver(struct world *w, unsigned n);
void node_apply(struct world *w, unsigned n);
void node_exchange(struct world *w, unsigned n);
void node_draw(struct world *w, unsigned n, unsigned sequence);
void node_disconnect(struct world *w, unsigned n);

#endif
