/* The thread that makes the write-set log durable (rule 19). */
#ifndef LS_ENGINE_SYNC_H
#define LS_ENGINE_SYNC_H

#include "gcomm/engine/internal.h"

bool engine_sync_start(struct ls_engine *e);
void engine_sync_stop(struct ls_engine *e);
void engine_sync_request(struct ls_engine *e);
void engine_sync_dropped(struct ls_engine *e, uint64_t index);
void engine_sync_collect(struct ls_engine *e);
int64_t engine_sync_since(struct ls_engine *e); /* start of the running sync; 0: none */

#endif
