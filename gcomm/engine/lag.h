/* Measures a replica's lag, without comparing clocks (rule 51). */
#ifndef LS_ENGINE_LAG_H
#define LS_ENGINE_LAG_H

#include "gcomm/engine/lag_marks.h"
#include "gcomm/net/net.h"

struct ls_engine;
struct engine_peer;

struct lag {
    struct ls_lag_marks marks;
    int64_t ask_us;        /* when the next question is due */
    struct ls_uuid teller; /* the leader whose ORDERED awaits its ORDERED_BY; zero: none */
    int64_t told, told_us; /* the seqno of the last ORDERED, and when it came */
};

void engine_lag_tick(struct ls_engine *e);
/* For LS_SIGNAL_ASK_ORDERED, LS_SIGNAL_ORDERED and LS_SIGNAL_ORDERED_BY. */
void engine_lag_signal(struct ls_engine *e, const struct engine_peer *p, enum ls_signal signal,
                       uint64_t value);

#endif
