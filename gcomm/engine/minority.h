/* Detects early that this node has lost quorum (rule 11). */
#ifndef LS_ENGINE_MINORITY_H
#define LS_ENGINE_MINORITY_H

#include "gcomm/engine/internal.h"

void engine_minority_tick(struct ls_engine *e); /* at each tick */

#endif
