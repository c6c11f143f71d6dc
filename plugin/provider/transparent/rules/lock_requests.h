/* Tracks the named locks that this node's sessions hold or wait for, under rule 66 (named locks).
 * Pure. A *request* is this node's own state of one bid (lock_table.h).
 *
 *   UNSENT --the table is known--> SENT --its entry--> GRANTED, BUSY, DEADLOCK, FULL
 *                                       --its entry--> QUEUED --> GRANTED
 *
 * While cluster.transparent is off, each request is LOCAL. If a LOCAL lock is held when the switch
 * is turned on, its request becomes UNSENT. While the switch is on, the loss of the primary
 * component makes each request LOST for good. */
#ifndef LS_PROVIDER_TRANSPARENT_RULES_LOCK_REQUESTS_H
#define LS_PROVIDER_TRANSPARENT_RULES_LOCK_REQUESTS_H

#include "plugin/provider/transparent/rules/lock_follower.h"

enum ls_lock_state {
    LS_LOCK_LOCAL,
    LS_LOCK_UNSENT,
    LS_LOCK_SENT,
    LS_LOCK_QUEUED,
    LS_LOCK_GRANTED,
    LS_LOCK_BUSY,
    LS_LOCK_DEADLOCK,
    LS_LOCK_FULL,
    LS_LOCK_LOST,
};

struct ls_lock_request {
    struct ls_lock_bid bid;
    enum ls_lock_state state;
    int64_t freed_at; /* once GRANTED: the session must wait until this seqno is applied */
    bool is_held;     /* set by the caller when the session goes on as the holder */
    bool is_ending;   /* its release is in flight */
    bool release_came_first;
    struct ls_lock_request *next;
    /* The caller's. */
    void *session;
    unsigned pins;
    bool is_killed;
};

struct ls_lock_requests {
    struct ls_lock_follower follower;
    struct ls_lock_request *by_connection[LS_LOCK_BUCKETS];
    size_t count;
    uint64_t last_id;
    /* A request of this connection has changed its state, or has ended. */
    void (*changed)(void *ctx, uint64_t connection);
    void *ctx;
};

/* Whether a connection holds a lock of the cluster, or has lost one and so must not commit. */
enum ls_lock_ownership { LS_LOCK_NO_HOLDER, LS_LOCK_HOLDER, LS_LOCK_FORMER_HOLDER };

/* Makes an empty set of requests, for a node that is not admitted yet. `changed` and `ctx` become
 * the fields of those names. */
void ls_lock_requests_init(struct ls_lock_requests *q, void (*changed)(void *, uint64_t),
                           void *ctx);
void ls_lock_requests_destroy(struct ls_lock_requests *q);

/* Passes a delivered view to lock_follower.h, updates the requests, and sends those that are due.
 * Call this and the next function in the order of the log. */
void ls_lock_requests_view(struct ls_lock_requests *q, const struct ls_entry *e,
                           const struct ls_lock_view *view, const struct ls_uuid *self);
/* Passes a delivered record to lock_follower.h, and updates the request that it concerns. */
void ls_lock_requests_record(struct ls_lock_requests *q, const struct ls_entry *e,
                             const struct ls_lock_record *r);
/* Forgets the table and makes all but the LOCAL requests LOST, with the primary component. */
void ls_lock_requests_leave(struct ls_lock_requests *q);

/* Creates a request, and sends its bid as soon as the table is known. `kind` is TRY, WAIT, or
 * ADOPT for a lock that the session has already. */
struct ls_lock_request *ls_lock_requests_begin(struct ls_lock_requests *q, uint64_t connection,
                                               const char *name, enum ls_lock_kind kind);
/* Releases the lock, or ends the wait for it. The caller must not use the request any more. */
void ls_lock_requests_end(struct ls_lock_requests *q, struct ls_lock_request *r);

/* Returns this node's request for a bid that it has sent, or NULL. */
struct ls_lock_request *ls_lock_requests_find(const struct ls_lock_requests *q,
                                              const struct ls_lock_bid *bid);
/* Returns whether the connection holds a lock of the cluster, has lost one, or neither. */
enum ls_lock_ownership ls_lock_requests_ownership(const struct ls_lock_requests *q,
                                                  uint64_t connection);
/* Returns one of the cluster's locks that the connection holds, or NULL. */
const struct ls_lock_request *ls_lock_requests_held_by(const struct ls_lock_requests *q,
                                                       uint64_t connection);
/* Whether a release of this connection is still in flight. */
bool ls_lock_requests_are_ending(const struct ls_lock_requests *q, uint64_t connection);

#endif
