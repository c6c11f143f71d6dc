/* This node's ranges of sequence values, and what the log says about each sequence (rule 67). The
 * rules are in order/ranges.h. The delivery thread grants the ranges, so a session never waits for
 * an applier to learn of one. Nothing here outlasts the primary component: the rows have the rest.
 */
#ifndef LS_PROVIDER_NODE_SEQUENCES_H
#define LS_PROVIDER_NODE_SEQUENCES_H

#include "plugin/provider/order/ranges.h"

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
    /* Of the rows that the members have reported: their places in `awaited`, and the lowest. */
    uint64_t reporters;
    struct ls_point lowest;
    struct ls_sequence_slot *next;
};

/* A member that has yet to tell what its rows have reserved while the switch was off. */
struct ls_awaited_member {
    struct ls_uuid id;
    uint64_t joined_index;
    char name[LS_NAME_SIZE];
    bool has_listed, is_ready, has_left;
};

/* The lock guards all, the slots too. No other lock is taken inside it. */
struct ls_sequences {
    ls_mutex lock;
    ls_cond changed; /* of the members */
    struct ls_sequence_slot *buckets[LS_SEQUENCE_BUCKETS];
    size_t count, sweep_at;
    uint64_t requests;
    int64_t awaited_since; /* the view that turned the switch on; 0: no member is awaited */
    struct ls_awaited_member awaited[LS_MAX_MEMBERS];
    uint32_t awaited_count;
    bool is_self_awaited;
};

struct ls_sequences *ls_sequences_create(void);
void ls_sequences_destroy(struct ls_sequences *all);

/* With the lock held. A slot with sessions is never freed. */
struct ls_sequence_slot *ls_sequences_slot(struct ls_provider *p, struct ls_hash128 name);
/* With the lock held: the first member that has not got that far; NULL: all have. */
const struct ls_awaited_member *ls_sequences_awaited(const struct ls_sequences *all,
                                                     enum ls_sequence_report_kind kind);
/* With the lock held, once all have listed: whether each has this sequence, and one a lower mark.
 */
bool ls_sequences_is_ahead(const struct ls_sequences *all, const struct ls_sequence_slot *slot,
                           struct ls_point mark);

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
