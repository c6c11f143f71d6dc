/* Tracks what the peers have applied. */
#ifndef LS_ENGINE_PEER_APPLIED_H
#define LS_ENGINE_PEER_APPLIED_H

#include "gcomm/engine/internal.h"

void engine_peer_applied_up(struct ls_engine *e, struct engine_peer *p);
void engine_peer_applied_down(struct ls_engine *e, struct engine_peer *p);
/* With the value of the signals WANT_APPLIED and APPLIED. */
void engine_peer_applied_wanted(struct ls_engine *e, struct engine_peer *p, uint64_t want);
void engine_peer_applied_reported(struct ls_engine *e, struct engine_peer *p, uint64_t value);
void engine_peer_applied_update(struct ls_engine *e);
void engine_peer_applied_turn(struct ls_engine *e);

#endif
