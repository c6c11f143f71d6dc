/* See grace.h. */
#include "plugin/health/grace.h"

/* Samples are at most this far apart, unless the server hangs. A longer hang uses up the grace. */
#define SAMPLES_US 3000000
#define ANSWER_US 500000 /* for the answer to reach its client */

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
    /* A client whose DDL or commit all nodes have is to get its answer. No other client can commit
     * here until then. */
    if (g->lasts && ends_us < now_us + ANSWER_US &&
        ls_health_sample_is_on(s, "lockstep_apply_busy")) {
        ends_us = now_us + ANSWER_US;
    }
    g->lasts = now_us < ends_us;
    atomic_store(&g->ends_us, ends_us);
}

bool ls_health_grace_covers(const struct ls_health_grace *g, const struct ls_health_sample *s,
                            int64_t now_us)
{
    return now_us < atomic_load(&g->ends_us) || has_role(s);
}
