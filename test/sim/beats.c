/* See beats.h. It mirrors engine_batching_take(). */
#include "test/sim/beats.h"

#include "gcomm/core/batch_rule.h"
#include "gcomm/core/batch_trial.h"

#define LATE_US 60000 /* a starved loop may run so long after its timer */

static int64_t draw_period(struct ls_world *w)
{
    if (ls_world_chance(w, 0.1)) {
        return 0;
    }
    return ls_world_between(w, LS_BATCH_PERIOD_MIN_US,
                            ls_world_chance(w, 0.1) ? LATE_US : LS_BATCH_PERIOD_MAX_US);
}

/* Unlike the replication engine, it may hold any kind of entry: no guarantee rests on the list of
 * urgent ones. */
uint64_t ls_beats_turn(struct ls_node *n)
{
    struct ls_world *w = n->world;
    struct ls_sim_beats *b = &n->beats;
    struct ls_core_status st;

    if (!w->profile.beats || !n->running) {
        return 0;
    }
    ls_core_get_status(n->core, &st);
    if (st.role != LS_ROLE_LEADER || st.term != b->term) {
        *b = (struct ls_sim_beats){.term = st.term, .sent = st.last.index};
        return 0;
    }
    const struct ls_batch batch = {.now_us = w->now,
                                   .beat_us = b->beat_at,
                                   .unsent = (uint32_t)(st.last.index - b->sent),
                                   .is_urgent = ls_world_chance(w, 0.02)};

    b->holds = batch.unsent > 0 && !ls_batch_is_due(&batch);
    if (b->holds) {
        w->stats.held_turns++;
        return b->sent + 1;
    }
    if (batch.unsent > 0) {
        b->sent = st.last.index;
        b->beat_at = w->now + draw_period(w);
    }
    return 0;
}

int64_t ls_beats_due(const struct ls_node *n)
{
    return n->beats.holds ? n->beats.beat_at : LS_SIM_NEVER;
}
