/* Decides when a session in GET_LOCK() has its request in the log under rule 66 (named locks).
 * Pure.
 *
 * A request that is granted keeps the lock from all other nodes, also while its own node cannot use
 * it. So a session asks only while its node keeps up, and takes the request back when it does not.
 * The clock decides only who waits, never who holds a lock. */
#ifndef LS_PROVIDER_TRANSPARENT_RULES_LOCK_PACE_H
#define LS_PROVIDER_TRANSPARENT_RULES_LOCK_PACE_H

#include <stdint.h>

/* A node lags if it takes longer than this to apply what it has been delivered. */
constexpr int64_t LS_LOCK_LAG_US = 500'000;
/* How long a session first waits for the entry of its request. */
constexpr int64_t LS_LOCK_ANSWER_US = 1'000'000;

enum ls_lock_stage {
    LS_LOCK_STAGE_OUTSIDE,    /* the session has no request */
    LS_LOCK_STAGE_UNANSWERED, /* this node has yet to deliver the request */
    LS_LOCK_STAGE_QUEUED,
    LS_LOCK_STAGE_GRANTED, /* but the last holder's commits are not applied here */
};

struct ls_lock_pace_facts {
    enum ls_lock_stage stage;
    int64_t now_us;
    bool is_paused;
    bool is_table_stale; /* the node is learning it, or has yet to deliver this session's release */
    bool is_in_vain;     /* by this node's table, the log will refuse the request */
    int64_t applied;
    /* What the session would need applied if it got the lock now: the seqno at which the name was
     * last freed, or the delivered one while another session holds it. */
    int64_t needed;
};

/* What one call of GET_LOCK() has seen of its node. All zero at first. */
struct ls_lock_pace {
    int64_t awaited, awaited_us; /* a seqno whose applying is timed, and since when; 0: none */
    int64_t asked_us;
    unsigned late_answers;
};

enum ls_lock_step { LS_LOCK_STEP_WAIT, LS_LOCK_STEP_ASK, LS_LOCK_STEP_WITHDRAW };

/* Returns what the session does next. Call it whenever the facts change, and at short intervals. */
enum ls_lock_step ls_lock_pace_step(struct ls_lock_pace *pace, const struct ls_lock_pace_facts *f);

#endif
