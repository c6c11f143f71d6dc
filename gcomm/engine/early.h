/* Holds back what must wait for the commit of an early entry: its stored certification result,
 * which a start and the readers of the log take as proof, and its client's answer (rule 57). */
#ifndef LS_ENGINE_EARLY_H
#define LS_ENGINE_EARLY_H

#include "gcomm/engine/internal.h"

void engine_early_init(struct ls_engine *e);
void engine_early_destroy(struct ls_engine *e);
/* Before the stream learns of this commit index, so that results are stored in order. */
void engine_early_committed(struct ls_engine *e, uint64_t index);
/* This node is no longer primary. */
void engine_early_abandon(struct ls_engine *e);

#endif
