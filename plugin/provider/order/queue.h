/* The apply queue: what the delivery thread decided, for the recv threads to do.
 *
 * Items are small, and payloads stay in the log, pinned; yet a node that takes a copy for hours
 * queues all that is written meanwhile: blocks of items come as they are needed and go when they
 * are done. Taken strictly in order by any number of threads. A barrier item (view, control event)
 * is handed out alone: later items stay in the queue until it is done; whoever took it drains the
 * apply order itself.
 *
 * Besides, a statement of this node that its connection has given up after it was ordered: it is
 * handed to the appliers. All of them may be waiting for it already, or for what it stands in the
 * way of: so who waits in the order looks for such ones, too. */
#ifndef LS_PROVIDER_ORDER_QUEUE_H
#define LS_PROVIDER_ORDER_QUEUE_H

#include "gcomm/engine/engine.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

enum ls_item_type {
    LS_ITEM_APPLY = 1, /* a write-set of another node, or own one nobody waits for */
    LS_ITEM_CONNECTED, /* we are members; the state may have to be fetched */
    LS_ITEM_VIEW,      /* primary view */
    LS_ITEM_NONPRIMARY,
    LS_ITEM_DONATE, /* we were chosen as donor */
    LS_ITEM_SYNCED,
    LS_ITEM_RECOVERED, /* `origin` was the recovery source after interrupted DDL */
    LS_ITEM_FINAL,     /* left: the last item */
};

/* What a CONNECTED item carries. */
struct ls_join {
    bool bootstrap;
    bool from_log;  /* its own log is good: what it lacks is not taken from another one's data */
    bool proven;    /* the database lacks no write-set up to base, whatever its seqno (rule 31) */
    bool continues; /* the stream goes on behind what was delivered before */
    struct ls_log_pos base;
    struct ls_log_pos joined;
    struct ls_config config;
};

/* What a DONATE item carries. */
struct ls_donation {
    struct ls_uuid joiner;
    uint64_t joiner_incarnation;
    int64_t bypass_at; /* position of a joiner that needs no data; LS_SEQNO_UNDEFINED: it does */
    bool dumps;        /* the delivery thread is parked until it is sent, see node/gate.c */
    size_t size;
    uint8_t request[]; /* the server's bytes */
};

struct ls_item {
    uint8_t type;  /* enum ls_item_type */
    bool pass;     /* APPLY: certified */
    bool stream;   /* APPLY: a fragment of a streaming transaction */
    bool unwanted; /* APPLY: this process's own fragment, whose transaction it has rolled back */
    bool change;   /* APPLY: a record of a schema change */
    bool mine;     /* VIEW: our membership is in force */
    bool parting;  /* VIEW: the one that we left with */
    bool marked;   /* RECOVERED: grastate.dat is, until this item is done */
    uint32_t size;
    int64_t seqno;      /* in force after it; its own for APPLY and VIEW */
    int64_t depends_on; /* APPLY */
    int64_t put_us;     /* the queue's: since when it waits */
    uint64_t index;
    const void *payload; /* APPLY */
    struct ls_uuid origin;
    uint64_t incarnation;
    struct ls_log_pin *pin;
    struct ls_config *config;     /* VIEW, NONPRIMARY */
    struct ls_join *join;         /* CONNECTED, malloc'ed */
    struct ls_donation *donation; /* DONATE, malloc'ed */
};

/* An APPLY item, which owns the pin. */
struct ls_item ls_item_of_entry(const struct ls_entry *e, struct ls_log_pin *pin, bool pass,
                                int64_t depends_on);

struct ls_item_block;
struct ls_handed;

struct ls_queue {
    ls_mutex lock;
    ls_cond cond;
    struct ls_item_block *first, *last; /* `first` has item head, `last` the place of item tail */
    uint64_t head;                      /* counts items ever taken */
    uint64_t tail;                      /* and ever put */
    _Atomic uint64_t length;
    struct ls_handed *handed; /* by seqno */
    uint32_t handed_count;
    _Atomic int64_t first_handed; /* INT64_MAX: none */
    uint32_t sleepers;
    _Atomic uint32_t busy; /* takers who have an item, and come back */
    bool waking;           /* a sleeper was signalled and does not run yet */
    bool blocked;          /* a barrier item is being done */
    bool closed;
    /* for the status variables, since the last reset */
    uint64_t max, min, sum, samples;
};

void ls_queue_init(struct ls_queue *q);
/* Must be empty. */
void ls_queue_destroy(struct ls_queue *q);
/* Open again after a close. */
void ls_queue_reopen(struct ls_queue *q);

void ls_queue_put(struct ls_queue *q, const struct ls_item *item);
/* Blocks until there is something that those at work would not get to soon. False when the queue
 * was closed. Each item that one got ends with ls_queue_done(). */
bool ls_queue_take(struct ls_queue *q, struct ls_item *item);
void ls_queue_done(struct ls_queue *q);
/* Now and then, every few ms, by one thread: what waits behind a taker who does not come back goes
 * to another. */
void ls_queue_look_again(struct ls_queue *q);
/* False when the queue is closed: nobody would do it. */
bool ls_queue_hand(struct ls_queue *q, const struct ls_item *item);
/* One that was handed over, not above upto. All that the queue had below that must have been taken.
 */
bool ls_queue_take_handed(struct ls_queue *q, int64_t upto, struct ls_item *item);
/* After a barrier item was done. */
void ls_queue_unblock(struct ls_queue *q);
/* Nobody waits any more, what is left is not handed out. */
void ls_queue_close(struct ls_queue *q);
/* What is left when nobody takes any more, one by one; false: nothing. */
bool ls_queue_take_left(struct ls_queue *q, struct ls_item *item);

bool ls_item_is_barrier(const struct ls_item *item);
uint64_t ls_queue_length(const struct ls_queue *q);
void ls_queue_reset_stats(struct ls_queue *q);

#endif
