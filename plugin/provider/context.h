/* The state that the timers keep between their calls. */
#ifndef LS_PROVIDER_CONTEXT_H
#define LS_PROVIDER_CONTEXT_H

#include "plugin/provider/node/fitness_rule.h"

#include "wsrep/base/uuid.h"

#include <stdint.h>

/* All zero at first. */
struct ls_engine_events {
    struct ls_uuid leader;
    uint64_t writer;          /* the number of the last appointment */
    uint64_t paused_ns;       /* at the last call */
    uint64_t paused_begin_ns; /* before this episode of flow control */
    bool in_episode;
    int64_t busy_us; /* the last call that found commits paused */
};

struct ls_root_context {
    bool was_primary;      /* at some time since the start */
    bool transparent_seed; /* the switch for a bootstrap; constant during a connection */
    uint8_t engines_seed;  /* the same for cluster.other_engines */
    bool may_differ;       /* as the replication engine was last told (rule 33). Under `lock`. */
    bool unwilling;        /* to lead (rule 14). Written under `lock`. */
    enum ls_write_ability write_ability; /* for rule 63 (the writer); the same */
    bool stalled;                        /* for the other members (rule 14); the same */
    bool proxy_checked;                  /* the same */
    bool disabled;          /* the disabled file exists; the replication engine's thread only */
    bool looked;            /* for that file; the same */
    bool disabled_at_start; /* by another tool than lockstepctl, and ever since; the same */
    /* The delivered seqno one to two minutes ago, and at the last sample, for the index's watch. */
    int64_t delivered_then, delivered_now, delivered_then_us;
    int64_t index_log_us; /* when the index's size was last logged */
    /* wsrep_causal_reads at the last sample; whether read.mode=lease has been recommended. */
    uint64_t causal_reads;
    int64_t causal_reads_us;
    bool lease_recommended;
    struct ls_engine_events events;
    struct ls_fitness_memory fitness;
};

struct ls_root_context *ls_root_context_create(void);
void ls_root_context_destroy(struct ls_root_context *c);

#endif
