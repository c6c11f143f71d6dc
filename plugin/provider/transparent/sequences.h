/* This node's ranges of sequence values, and what the log says about each sequence; see rule 67
 * (sequences). The rules and their words are in transparent/rules/ranges.h and
 * transparent/rules/sequence_exchange.h. A *slot* has this node's state of one sequence.
 *
 * The delivery thread grants the ranges, so a session never waits for an applier to learn of one.
 * Nothing here outlasts the primary component: what must last is in the sequences' rows. */
#ifndef LS_PROVIDER_TRANSPARENT_SEQUENCES_H
#define LS_PROVIDER_TRANSPARENT_SEQUENCES_H

#include "plugin/provider/transparent/rules/ranges.h"
#include "plugin/provider/transparent/rules/sequence_exchange.h"

#include "gcomm/core/config.h"
#include "wsrep/os/thread.h"

#define LS_SEQUENCE_BUCKETS 1024

struct ls_entry;
struct ls_provider;
struct ls_ws_view;

enum ls_request_state {
    LS_REQUEST_NONE,
    LS_REQUEST_SENT,
    LS_REQUEST_PASSED, /* certification; it may have brought no values */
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
    /* The range is valid only for the server's object with this stamp, and only while
     * cluster.transparent has been on since this seqno. */
    struct ls_range range;
    uint64_t stamp;
    int64_t since;
    /* One session at a time uses the sequence, and may have a reservation in flight. */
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

/* Returns the slot of a sequence, which it creates if necessary. Call it with the lock held. A slot
 * with sessions is never freed. */
struct ls_sequence_slot *ls_sequences_slot(struct ls_provider *p, struct ls_hash128 name);

/* Notes a certified write-set if it is a reservation. If it is this node's, also grants the range
 * and wakes the session. Only the delivery thread calls this and the functions below. */
void ls_sequences_deliver(struct ls_provider *p, const struct ls_entry *e,
                          const struct ls_ws_view *view, bool has_passed);
/* Passes a member's report to the exchange. */
void ls_sequences_deliver_report(struct ls_provider *p, const struct ls_entry *e,
                                 const struct ls_sequence_report *r);
/* Passes a view to the exchange. Call it for each view since this node's admission. */
void ls_sequences_deliver_view(struct ls_provider *p, int64_t seqno, const struct ls_config *c);
/* Drops all ranges, fails the reservations in flight, and ends the exchange. Call it when the
 * primary component is lost, or this node has left it. */
void ls_sequences_disconnect(struct ls_provider *p);

#endif
