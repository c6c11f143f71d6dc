/* Tracks what the peers have applied. */
#ifndef LS_ENGINE_PEER_APPLIED_H
#define LS_ENGINE_PEER_APPLIED_H

#include "gcomm/engine/internal.h"

/* Subscribes to the position of a peer that has connected, if this node needs it. */
void engine_peer_applied_up(struct ls_engine *e, struct engine_peer *p);
/* Forgets the position of a peer, and what it has said about its readers. */
void engine_peer_applied_down(struct ls_engine *e, struct engine_peer *p);
/* Notes the subscription in a peer's signal WANT_APPLIED. */
void engine_peer_applied_wanted(struct ls_engine *e, struct engine_peer *p, uint64_t want);
/* Notes the value of a peer's signal APPLIED: its position, or whether its clients read. */
void engine_peer_applied_reported(struct ls_engine *e, struct engine_peer *p, uint64_t value);
/* Computes what every healthy member has applied, for ls_engine_await_applied(). */
void engine_peer_applied_update(struct ls_engine *e);
/* Changes this node's subscriptions as needed, and reports its position to subscribers. Call it in
 * each turn of the loop. */
void engine_peer_applied_turn(struct ls_engine *e);

#endif
