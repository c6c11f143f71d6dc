/* Connects the core's reads for other nodes with the log's reading threads (rule 43). */
#ifndef LS_ENGINE_PREFETCH_H
#define LS_ENGINE_PREFETCH_H

#include "gcomm/engine/internal.h"

/* `prepare` and `find_segment` of struct ls_core_log; ctx is the engine. */
bool engine_prefetch_prepare(void *ctx, const struct ls_need *need);
bool engine_prefetch_find_segment(void *ctx, int64_t seqno, struct ls_log_pos *out);
/* In each turn, between the report of what was delivered and FLUSH. */
void engine_prefetch_collect(struct ls_engine *e);

#endif
