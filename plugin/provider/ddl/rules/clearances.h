/* Decides which held TOI statements are executed (rule 29), without clock or lock.
 *
 * A server makes some checks only after it has replicated a statement. A statement with LS_WS_HELD
 * therefore runs on its origin first, and the other nodes wait for a clearance: a log entry with
 * one word. The words move the statement through these states, so its fate depends on the log
 * alone. A timer only makes a node say a word; no node acts on one that is not in the log.
 *
 *   OPEN ---claim---> CLAIMED ---execute, skip, drop---> EXECUTE, SKIP, DROP
 *     +---execute, skip, drop; withdraw (as skip)-----------------^
 *
 * With LS_WS_CLAIMS (cluster format 4) the origin begins only once its claim is in the log, and the
 * other nodes end a wait by skipping: nothing runs there that the origin's server has not accepted.
 * Without it (format 3) there are no claims, and they end a wait by executing. */
#ifndef LS_PROVIDER_DDL_RULES_CLEARANCES_H
#define LS_PROVIDER_DDL_RULES_CLEARANCES_H

#include "gcomm/core/config.h"
#include "gcomm/core/entry.h"
#include "wsrep/base/cursor.h"

#define LS_CLEARANCE_SIZE 10
#define LS_CLEARANCE_REPEAT_US 200000     /* an entry can be lost with its leader */
#define LS_CLEARANCE_RUNNING_US 800000    /* then the origin says "execute", and goes on */
#define LS_CLEARANCE_UNCLAIMED_US 1000000 /* from the delivery of the statement */
#define LS_CLEARANCE_CLAIMED_US 1500000   /* from that of the claim, or this node's turn */
#define LS_CLEARANCE_FORMAT3_US 5000000   /* from this node's turn */
#define LS_CLEARANCE_STALL_US 500000      /* between two ticks: this node was stalled itself */
#define LS_CLEARANCES_KEPT 1024           /* seqnos; a client thread may ask after the applier */

/* The numbers are those of the payload. */
enum ls_clearance_word {
    LS_WORD_EXECUTE = 0,
    LS_WORD_SKIP = 1,
    LS_WORD_CLAIM = 2,    /* this and the next two: cluster format 4 */
    LS_WORD_WITHDRAW = 3, /* skip, unless it is claimed */
    LS_WORD_DROP = 4,     /* CREATE OR REPLACE TABLE dropped the old table, and was refused then */
    LS_WORD_NONE,
};

enum ls_clearance_state {
    LS_CLEARANCE_OPEN,
    LS_CLEARANCE_CLAIMED,
    LS_CLEARANCE_EXECUTE, /* this and the next two are final */
    LS_CLEARANCE_SKIP,
    LS_CLEARANCE_DROP,
};

/* Payload of an LS_ENTRY_VOTE: u8 version (2), u8 word, i64 seqno. */
struct ls_clearance {
    int64_t seqno;
    enum ls_clearance_word word;
};

void ls_clearance_encode(const struct ls_clearance *c, uint8_t out[LS_CLEARANCE_SIZE]);
/* False for any other bytes, such as a vote. */
bool ls_clearance_decode(const void *data, size_t size, struct ls_clearance *out);
/* The drawing above. */
enum ls_clearance_state ls_clearance_next(enum ls_clearance_state from,
                                          enum ls_clearance_word word);

static inline bool ls_clearance_is_final(enum ls_clearance_state state)
{
    return state >= LS_CLEARANCE_EXECUTE;
}

struct ls_held {
    int64_t seqno;
    uint64_t index;
    struct ls_uuid origin;
    uint64_t incarnation;
    bool claims; /* LS_WS_CLAIMS */
    enum ls_clearance_state state;
    bool awaited;     /* its turn has come on this node, which is not executing it as its origin */
    int64_t since_us; /* from when the patience with its origin counts */
    /* What this node says as its origin, and when, or when again. */
    enum ls_clearance_word says;
    bool said; /* the word may be in the log, and cannot be taken back */
    int64_t due_us;
    /* Its origin lost the primary component, and went on before the log had decided. The database
     * is right only if the final state is `matches`. */
    bool left_open;
    enum ls_clearance_state matches;
};

/* All zero: empty. */
struct ls_clearances {
    struct ls_held *held; /* in no order */
    size_t count, capacity;
    int64_t tick_us; /* 0: no tick yet */
};

void ls_clearances_clear(struct ls_clearances *all);

/* A held statement was delivered. */
void ls_clearances_open(struct ls_clearances *all, const struct ls_entry *e, bool claims,
                        int64_t now_us);
/* NULL: it is to be executed. Valid until the next change. */
struct ls_held *ls_clearances_find(const struct ls_clearances *all, int64_t seqno);
enum ls_clearance_state ls_clearances_state(const struct ls_clearances *all, int64_t seqno);

enum ls_clearance_effect {
    LS_EFFECT_NONE,
    LS_EFFECT_CONFIRMS,    /* it has decided a statement that was left open, as `matches` has it */
    LS_EFFECT_CONTRADICTS, /* otherwise: this node has diverged */
};

/* Takes the log's next clearance. Taking one twice changes nothing. */
enum ls_clearance_effect ls_clearances_take(struct ls_clearances *all, const struct ls_clearance *c,
                                            int64_t now_us);

/* The statement's turn has come, and this node waits for its origin. */
void ls_clearances_await(struct ls_clearances *all, int64_t seqno, int64_t now_us);
/* The origin says c at due_us. False: it has said a final word before, which stands, or the log
 * has the statement executed. */
bool ls_clearances_say(struct ls_clearances *all, const struct ls_clearance *c, int64_t due_us);
/* See `left_open`. The statement is undecided. */
void ls_clearances_leave_open(struct ls_clearances *all, int64_t seqno,
                              enum ls_clearance_state matches);
/* Called several times a second, before ls_clearances_next_due(). After a stall of this node all
 * patience begins again: the origin's word may be unread, or have had no leader to order it. */
void ls_clearances_tick(struct ls_clearances *all, int64_t now_us);
/* One that is to be sent now; false: none. members: NULL without a primary component, when no
 * origin can speak, and all patience begins again. */
bool ls_clearances_next_due(struct ls_clearances *all, const struct ls_config *members,
                            int64_t now_us, struct ls_clearance *out);

#endif
