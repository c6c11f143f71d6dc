/* This node's ranges of sequence values, and what the log says about each sequence (rule 67). The
 * rules are in order/ranges.h and order/sequence_exchange.h. The delivery thread grants the ranges,
 * so a session never waits for an applier to learn of one. Nothing here outlasts the primary
 * component: the rows have the rest.
 */
#ifndef LS_PROVIDER_NODE_SEQUENCES_H
#define LS_PROVIDER_NODE_SEQUENCES_H

#include "plugin/provider/order/ranges.h"
#include "plugin/provider/order/sequence_exchange.h"

#include "gcomm/core/config.h"
#include "wsrep/os/thread.h"

#define LS_SEQUENCE_BUCKETS 1024

struct ls_entry;
struct ls_provider;
struct ls_ws_view;

enum ls_request_state {
    LS_REQUEST_NONE,
    LS_REQUEST_SENT,
    LS_REQUEST_PASSED, /* which may have brought no values */
    LS_REQUEST_FAILED, /* certification */
    LS_REQUEST_LOST,   /* with the primary component */
};

struct ls_sequence_request {
    enum ls_request_state state;
    uint64_t id, step;
    struct ls_point from;
    int64_t seqno; /* 0: it is not ordered */
};

struct ls_sequence_slot {
    struct ls_hash128 name;
    struct ls_reserved reserved;
    /* The range counts for the object with this stamp, and in this period of the switch. */
    struct ls_range range;
    uint64_t stamp;
    int64_t since;
    /* One session at a time has the turn, and may have a reservation in flight. */
    unsigned sessions;
    bool is_taken;
    ls_cond changed;
    struct ls_sequence_request request;
    struct ls_reported_rows reported;
    struct ls_sequence_slot *next;
};

/* The lock guards all, the slots too. No other lock is taken inside it. */
struct ls_sequences {
    ls_mutex lock;
    ls_cond changed; /* of the exchange */
    struct ls_sequence_slot *buckets[LS_SEQUENCE_BUCKETS];
    size_t count, sweep_at;
    uint64_t requests;
    struct ls_sequence_exchange exchange;
};

struct ls_sequences *ls_sequences_create(void);
void ls_sequences_destroy(struct ls_sequences *all);

/* With the lock held. A slot with sessions is never freed. */
struct ls_sequence_slot *ls_sequences_slot(struct ls_provider *p, struct ls_hash128 name);

/* [D] For each write-set, once it is certified. */
void ls_sequences_deliver(struct ls_provider *p, const struct ls_entry *e,
                          const struct ls_ws_view *view, bool has_passed);
void ls_sequences_deliver_report(struct ls_provider *p, const struct ls_entry *e,
                                 const struct ls_sequence_report *r);
/* [D] For each view since this node's admission. */
void ls_sequences_deliver_view(struct ls_provider *p, int64_t seqno, const struct ls_config *c);
/* [D] The primary component is lost, or this node has left it. */
void ls_sequences_disconnect(struct ls_provider *p);

#endif
