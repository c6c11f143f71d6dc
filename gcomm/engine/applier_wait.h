/* Implements ls_engine_await_appliers(), which gives the appliers of nodes with reading clients the
 * time that InnoDB's sync would have given them (rule 61, single sync). */
#ifndef LS_ENGINE_APPLIER_WAIT_H
#define LS_ENGINE_APPLIER_WAIT_H

#include "gcomm/engine/internal.h"

void engine_applier_wait_init(struct ls_engine *e);
void engine_applier_wait_destroy(struct ls_engine *e);
/* Publishes what all such nodes have applied, and wakes the waiting clients. Returns whether those
 * nodes must report what they have applied. Call it in each turn of the loop. */
bool engine_applier_wait_turn(struct ls_engine *e);

#endif
