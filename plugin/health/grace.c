/* See grace.h. */
#include "plugin/health/grace.h"

#include <string.h>

/* Samples are at most this far apart, unless the server hangs. A longer hang uses up the grace. */
constexpr int64_t SAMPLES_US = 3'000'000;
constexpr int64_t ANSWER_US = 500'000; /* for the answer to reach its client */
/* From the end of a build until the node is busy with its DDL. */
constexpr int64_t LAST_STEP_US = 2'000'000;

/* The lease may lapse for a moment, while the cluster still has this node as its writer. */
static bool has_role(const struct ls_health_sample *s)
{
    if (ls_health_sample_is_on(s, "lockstep_writer")) {
        return true;
    }
    json_t *rows = ls_health_sample_rows(s, "lockstep_member_row");
    bool found = false;

    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);

        found |= json_is_true(json_object_get(row, "self")) &&
                 json_is_true(json_object_get(row, "writer"));
    }
    json_decref(rows);
    return found;
}

/* Whether a table is being built ahead for a statement of this node's client. */
static bool builds_for_client(const struct ls_health_sample *s)
{
    const char *text = ls_health_sample_find(s, "lockstep_ddl_builds");
    const char *self = ls_health_sample_find(s, "wsrep_node_name");
    json_t *builds = text != NULL ? json_loads(text, 0, NULL) : NULL;
    bool found = false;

    for (size_t i = 0; i < json_array_size(builds); i++) {
        const char *origin = json_string_value(json_object_get(json_array_get(builds, i), "node"));

        found |= origin != NULL && self != NULL && strcmp(origin, self) == 0;
    }
    json_decref(builds);
    return found;
}

/* Returns how long the grace must still last; 0: no client is awaited. A client whose DDL or commit
 * all nodes have is to get its answer, and a drain's time-out is the time that transactions get. */
static int64_t needed_us(const struct ls_health_sample *s)
{
    if (builds_for_client(s)) {
        return LAST_STEP_US;
    }
    return ls_health_sample_is_on(s, "lockstep_apply_busy") ||
                   ls_health_sample_is_on(s, LS_HEALTH_DRAIN_WAITS)
               ? ANSWER_US
               : 0;
}

void ls_health_grace_follow(struct ls_health_grace *g, const struct ls_health_sample *s,
                            int64_t now_us)
{
    int64_t ends_us = atomic_load(&g->ends_us);

    if (has_role(s)) {
        g->writer_us = now_us;
        return;
    }
    if (g->writer_us != 0) {
        int64_t latest_us = g->writer_us + SAMPLES_US;

        ends_us = (now_us < latest_us ? now_us : latest_us) + LS_HEALTH_GRACE_US;
        g->writer_us = 0;
        g->lasts = now_us < ends_us;
    }
    if (g->lasts) {
        int64_t needed_until_us = now_us + needed_us(s);

        ends_us = ends_us > needed_until_us ? ends_us : needed_until_us;
    }
    g->lasts = now_us < ends_us;
    atomic_store(&g->ends_us, ends_us);
}

bool ls_health_grace_covers(const struct ls_health_grace *g, const struct ls_health_sample *s,
                            int64_t now_us)
{
    return now_us < atomic_load(&g->ends_us) || has_role(s);
}
