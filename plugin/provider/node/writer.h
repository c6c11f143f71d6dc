/* Names the writer, as this node knows it. */
#ifndef LS_PROVIDER_NODE_WRITER_H
#define LS_PROVIDER_NODE_WRITER_H

#include "gcomm/engine/engine.h"

/* Returns the writer's UUID, or zero if there is none. It is read from the replication engine's
 * status, because a paused node delivers no configuration. */
static inline const struct ls_uuid *ls_writer_id(const struct ls_engine_stats *s)
{
    return s->format >= LS_FORMAT_WRITER ? &s->writer.id : &s->leader;
}

#endif
