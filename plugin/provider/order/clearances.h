/* Which TOI statements the other nodes may execute (rule 29), without clock or lock.
 *
 * A server makes some checks only after it has replicated a statement. So a statement with
 * LS_WS_HELD waits on the other nodes for a clearance: a log entry that says "execute" or
 * "refused". The first one behind the statement counts. Only the origin says "refused"; any node
 * may say "execute", and does so when the origin is gone or silent.
 *
 *   delivered -> OPEN -> EXECUTE (forgotten at once)
 *                  +---> REFUSED (forgotten some time after it was applied) */
#ifndef LS_PROVIDER_ORDER_CLEARANCES_H
#define LS_PROVIDER_ORDER_CLEARANCES_H

#include "gcomm/core/config.h"
#include "gcomm/core/entry.h"
#include "wsrep/base/cursor.h"

#define LS_CLEARANCE_SIZE 10
#define LS_CLEARANCE_REPEAT_US 200000 /* an entry can be lost with its leader */
#define LS_CLEARANCES_KEPT 1024       /* seqnos; a client thread may still ask after the applier */

enum ls_clearance_state {
    LS_CLEARANCE_OPEN,
    LS_CLEARANCE_EXECUTE,
    LS_CLEARANCE_REFUSED,
};

/* Payload of an LS_ENTRY_VOTE: u8 version (2), u8 refused, i64 seqno. */
struct ls_clearance {
    int64_t seqno;
    bool refused;
};

void ls_clearance_encode(const struct ls_clearance *c, uint8_t out[LS_CLEARANCE_SIZE]);
/* False for any other bytes, such as a vote. */
bool ls_clearance_decode(const void *data, size_t size, struct ls_clearance *out);

struct ls_held {
    int64_t seqno;
    uint64_t index;
    struct ls_uuid origin;
    uint64_t incarnation;
    bool refused;   /* else it is open */
    bool executed;  /* here, while it was open */
    bool refuses;   /* what this node says */
    int64_t due_us; /* when it says so, or again; INT64_MAX: the statement's turn has not come */
};

/* All zero: empty. */
struct ls_clearances {
    struct ls_held *held; /* in no order */
    size_t count, room;
};

void ls_clearances_clear(struct ls_clearances *all);

/* A held statement was delivered. applied: this node's position. */
void ls_clearances_open(struct ls_clearances *all, const struct ls_entry *e, int64_t applied);
/* NULL: it is to be executed. Valid until the next change. */
struct ls_held *ls_clearances_find(const struct ls_clearances *all, int64_t seqno);
enum ls_clearance_state ls_clearances_state(const struct ls_clearances *all, int64_t seqno);
/* Takes the log's next clearance. Returns the statement if this one has refused it, else NULL. */
const struct ls_held *ls_clearances_take(struct ls_clearances *all, const struct ls_clearance *c);

/* This node says c at due_us at the latest, unless the log has decided by then. */
void ls_clearances_plan(struct ls_clearances *all, const struct ls_clearance *c, int64_t due_us);
/* One that is to be sent now; false: none. A plan is due at once if the origin is no member. */
bool ls_clearances_next_due(struct ls_clearances *all, const struct ls_config *members,
                            int64_t now_us, struct ls_clearance *out);

#endif
