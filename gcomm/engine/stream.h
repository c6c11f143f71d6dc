/* The producer side of the ordered stream. */
#ifndef LS_ENGINE_STREAM_H
#define LS_ENGINE_STREAM_H

#include "gcomm/engine/internal.h"

void engine_stream_init(struct ls_engine *e);
void engine_stream_destroy(struct ls_engine *e);
void engine_stream_commit(struct ls_engine *e, uint64_t index);
/* In each turn, and before each commit: follows ls_core_delivery_limit(). */
void engine_stream_limit(struct ls_engine *e);
void engine_stream_early(struct ls_engine *e, uint64_t index);
/* Puts an event behind what is committed; config is copied, may be NULL. */
void engine_stream_put(struct ls_engine *e, const struct ls_stream_event *ev,
                       const struct ls_config *config);
/* The log is dropped: entries not taken never will be, marks come at once; what comes then follows
 * `committed`. */
void engine_stream_skip(struct ls_engine *e, uint64_t committed);
struct taken engine_stream_taken(struct ls_engine *e);

#endif
