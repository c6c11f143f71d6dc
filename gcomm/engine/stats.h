/* Publishes the numbers behind the status variables. */
#ifndef LS_ENGINE_STATS_H
#define LS_ENGINE_STATS_H

#include "gcomm/engine/internal.h"

void engine_stats_publish_applied(struct ls_engine *e); /* at a tick */
void engine_stats_add_latency(struct latency *l, double seconds, int64_t now_us);
void engine_stats_publish(struct ls_engine *e);

#endif
