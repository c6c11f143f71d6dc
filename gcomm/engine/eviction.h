/* Evicts the log segments of a write burst from the page cache (gcomm/log/cache.c), one at a time
 * on a thread of the loop's pool. */
#ifndef LS_ENGINE_EVICTION_H
#define LS_ENGINE_EVICTION_H

#include "gcomm/engine/internal.h"

void engine_eviction_tick(struct ls_engine *e);

#endif
