/* Performs the actions of the core. */
#ifndef LS_ENGINE_ACTIONS_H
#define LS_ENGINE_ACTIONS_H

#include "gcomm/engine/internal.h"

void engine_actions_perform(struct ls_engine *e);
bool engine_actions_flush_log(struct ls_engine *e);
/* This node's submissions up to the index are committed. */
void engine_actions_commit_own(struct ls_engine *e, uint64_t index);
/* Once a second while non-primary: puts another NONPRIMARY in the stream if the set of reachable
 * members has changed. */
void engine_actions_follow_seen(struct ls_engine *e);

#endif
