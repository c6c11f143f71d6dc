/* Measures this node's disks for its report. */
#ifndef LS_ENGINE_DISKS_H
#define LS_ENGINE_DISKS_H

#include "gcomm/engine/internal.h"

void engine_disks_tick(struct ls_engine *e);
/* Measures and reports at once, because the node may be about to leave for lack of space. */
void engine_disks_announce(struct ls_engine *e);

#endif
