/* Finds the events that only the replication engine's statistics show: a new leader or writer, and
 * flow control. */
#ifndef LS_PROVIDER_ENGINE_EVENTS_H
#define LS_PROVIDER_ENGINE_EVENTS_H

#include "wsrep/base/uuid.h"

#include <stdint.h>

struct ls_provider;

/* All zero at first. */
struct ls_engine_events {
    struct ls_uuid leader;
    uint64_t writer;          /* the number of the last appointment */
    uint64_t paused_ns;       /* at the last call */
    uint64_t paused_begin_ns; /* before this episode of flow control */
    bool in_episode;
    int64_t busy_us; /* the last call that found commits paused */
};

/* Five times a second, on the replication engine's thread. */
void ls_engine_events_watch(struct ls_provider *p, struct ls_engine_events *w);

#endif
