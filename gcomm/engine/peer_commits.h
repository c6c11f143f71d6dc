/* Asks all members how far they have committed, for a causal read during DDL (rule 25). */
#ifndef LS_ENGINE_PEER_COMMITS_H
#define LS_ENGINE_PEER_COMMITS_H

#include "gcomm/net/net.h"

#include <stdatomic.h>

struct ls_engine;
struct engine_peer;

/* Questions are numbered from 1, and the answer to one also answers those before it. */
struct peer_commits {
    const _Atomic int64_t *position; /* constant once the engine connects */
    _Atomic uint64_t wanted;
    uint64_t sent; /* the loop's */
    /* Guarded by the engine's mutex. */
    uint64_t answered; /* by all members */
    int64_t highest;   /* no node had committed more then, and no view is later */
};

/* Names the seqno up to which this node has committed. No client may learn of a commit before that
 * has reached it. Call it before the engine connects. */
void ls_engine_show_commits(struct ls_engine *e, const _Atomic int64_t *position);

/* Sends a question to all members, and returns its number. */
uint64_t ls_engine_ask_commits(struct ls_engine *e);
/* Returns a seqno above which no node had committed when that question was asked. It is INT64_MAX
 * until all members have answered, for which the call waits until until_us. */
int64_t ls_engine_await_commits(struct ls_engine *e, uint64_t question, int64_t until_us);

void engine_peer_commits_turn(struct ls_engine *e);
/* For LS_SIGNAL_ASK_COMMITTED, LS_SIGNAL_COMMITTED and LS_SIGNAL_COMMITTED_BY. */
void engine_peer_commits_signal(struct ls_engine *e, struct engine_peer *p, enum ls_signal signal,
                                uint64_t value);

#endif
