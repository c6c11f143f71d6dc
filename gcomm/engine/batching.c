/* See batching.h. */
#include "gcomm/engine/batching.h"

#include "gcomm/core/batch_rule.h"
#include "gcomm/engine/submit.h"

constexpr int64_t TOLD_US =
    3 * LS_BATCH_WINDOW_US; /* the leader repeats its period in each window */
constexpr int64_t TIMER_STEP_US = 1000;

/* ---- other threads ---- */

void ls_engine_allow_batching(struct ls_engine *e, bool on)
{
    atomic_store(&e->batching.is_allowed, on);
}

bool engine_batching_is_on(struct ls_engine *e)
{
    return atomic_load(&e->batching.is_on);
}

bool ls_engine_saves_cpu(struct ls_engine *e)
{
    return atomic_load(&e->batching.period_us) != 0;
}

void engine_batching_note_wakeup(struct ls_engine *e, int64_t took_us)
{
    atomic_fetch_add(&e->batching.wakeups, 1);
    atomic_fetch_add(&e->batching.wakeup_us, (uint64_t)took_us);
}

bool engine_batching_note(struct ls_engine *e, const struct ls_submission *s, bool is_first)
{
    struct batching *b = &e->batching;
    const bool is_urgent = !s->may_wait || s->copy != NULL || s->open_transactions <= 1;

    b->submitted += s->open_transactions > 0;
    b->open_transactions += s->open_transactions;
    b->next.queued++;
    b->next.open_transactions = s->open_transactions;
    b->next.is_urgent |= is_urgent;
    return b->next.beat_us == 0 ? is_first || is_urgent : ls_batch_is_due(&b->next);
}

/* ---- the period ---- */

static void tell_period(struct ls_engine *e, int64_t period_us)
{
    struct batching *b = &e->batching;

    if (period_us == b->told_us && (period_us == 0 || e->now_us < b->tell_us)) {
        return;
    }
    b->told_us = period_us;
    b->tell_us = e->now_us + LS_BATCH_WINDOW_US;
    for (size_t i = 0; i < e->peer_count; i++) {
        ls_net_queue_signal(e->net, &e->peers[i].id, LS_SIGNAL_PERIOD, (uint64_t)period_us);
    }
}

static void follow_period(struct ls_engine *e, bool leads)
{
    struct batching *b = &e->batching;
    const bool takes_part = atomic_load(&b->is_allowed) && e->open;
    const int64_t heard_us = e->now_us < b->heard_until_us ? b->heard_us : 0;
    const int64_t period_us = !leads ? heard_us : takes_part ? b->trial.period_us : 0;

    tell_period(e, leads ? period_us : 0);
    atomic_store(&b->is_on, period_us != 0);
    atomic_store(&b->period_us, takes_part && b->trial.is_starved ? period_us : 0);
}

void engine_batching_signal(struct ls_engine *e, const struct engine_peer *p, enum ls_signal signal,
                            uint64_t value)
{
    struct batching *b = &e->batching;
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    if (signal == LS_SIGNAL_URGENT) {
        b->has_urgent_entry = true;
    } else if (ls_uuid_equal(&p->id, &st.leader)) {
        b->heard_us = value < LS_BATCH_PERIOD_MAX_US ? (int64_t)value : LS_BATCH_PERIOD_MAX_US;
        b->heard_until_us = e->now_us + TOLD_US;
        follow_period(e, st.role == LS_ROLE_LEADER);
    }
}

void engine_batching_tick(struct ls_engine *e)
{
    struct batching *b = &e->batching;
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    ls_mutex_lock(&e->mutex);
    const struct ls_batch_totals totals = {.now_us = e->now_us,
                                           .wakeups = atomic_load(&b->wakeups),
                                           .wakeup_us = atomic_load(&b->wakeup_us),
                                           .ordered = b->ordered,
                                           .ordered_deep = b->ordered_deep,
                                           .submitted = b->submitted,
                                           .open_transactions = b->open_transactions};
    ls_mutex_unlock(&e->mutex);
    ls_batch_trial_step(&b->trial, &totals);
    follow_period(e, st.role == LS_ROLE_LEADER);
}

/* ---- beats ---- */

void engine_batching_appended(struct ls_engine *e, const struct ls_entry *entry)
{
    struct batching *b = &e->batching;
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    if (st.role != LS_ROLE_LEADER) {
        return;
    }
    b->unsent++;
    b->has_urgent_entry |= entry->type != LS_ENTRY_WRITESET || (entry->flags & LS_EF_BIG) != 0;
    /* With the option off no window is a candidate, so no trial compares two without beats. */
    b->ordered++;
    b->ordered_deep +=
        atomic_load(&b->is_allowed) &&
        ls_batch_is_deep(st.last.index - st.commit, ls_config_count_without_replicas(st.config));
}

/* The timer may fire a little before the clock has reached beat_us. */
static void end_beat(void *ctx)
{
    struct ls_engine *e = ctx;

    e->batching.beat_us = 0;
}

/* Starts a period. Without a timer there is none. */
static void begin_beat(struct ls_engine *e, int64_t period_us)
{
    struct batching *b = &e->batching;

    if (b->timer == NULL && ls_timer_create(e->loop, end_beat, e, &b->timer) != LS_OK) {
        return;
    }
    b->beat_us = ls_clock_us() + period_us;
    ls_timer_start(b->timer, period_us - TIMER_STEP_US / 2, 0); /* it rounds up */
    ls_mutex_lock(&e->mutex);
    b->next.beat_us = b->beat_us; /* a client that came before this has woken the loop */
    ls_mutex_unlock(&e->mutex);
}

/* Lets the clients that are ready to run add to the batch, if the rule says so. */
static void yield_to_clients(struct ls_engine *e)
{
    struct batching *b = &e->batching;

    ls_mutex_lock(&e->mutex);
    struct ls_batch batch = b->next;
    ls_mutex_unlock(&e->mutex);
    batch.now_us = ls_clock_us();
    if (!ls_batch_yields(&batch, &b->yields, b->cpus)) {
        return;
    }
    ls_thread_yield();
    ls_mutex_lock(&e->mutex);
    const uint32_t joined = b->next.queued - batch.queued;
    ls_mutex_unlock(&e->mutex);
    ls_yield_account_add(&b->yields, batch.now_us, ls_clock_us(), joined,
                         atomic_load(&e->sync.mean_us));
}

uint64_t engine_batching_take(struct ls_engine *e)
{
    struct batching *b = &e->batching;
    const int64_t period_us = e->left ? 0 : atomic_load(&b->period_us);
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    const bool leads = st.role == LS_ROLE_LEADER;
    if (period_us == 0 && e->sync_on && atomic_load(&b->is_allowed)) {
        yield_to_clients(e);
    }
    ls_mutex_lock(&e->mutex);
    struct ls_batch batch = b->next;
    const bool was_in_beat = batch.beat_us != 0;
    batch.now_us = ls_clock_us();
    batch.beat_us = period_us != 0 ? b->beat_us : 0;
    batch.unsent = leads ? b->unsent : 0;
    batch.is_urgent |= leads && b->has_urgent_entry;
    batch.acknowledges = !leads && e->held_fed != b->acknowledged;
    const bool is_due = ls_batch_is_due(&batch);
    if (is_due) {
        b->next = (struct ls_batch){}; /* from here on, a client wakes the loop */
    }
    ls_mutex_unlock(&e->mutex);
    b->acknowledged = e->held_fed;
    if (!is_due) {
        return batch.unsent > 0 ? e->last_appended + 1 - batch.unsent : 0;
    }
    engine_submit_take_queue(e);
    const uint32_t count = leads ? b->unsent : batch.queued;
    if (was_in_beat && count > 1) {
        b->batched += count;
    }
    e->turn_dirty |= batch.unsent > 0;
    b->owes_urgent = !leads && batch.is_urgent && engine_batching_is_on(e);
    b->beat_us = 0;
    b->unsent = 0;
    b->has_urgent_entry = false;
    if (period_us != 0 && (count > 0 || batch.now_us < batch.beat_us)) {
        begin_beat(e, period_us);
    }
    return 0;
}

void engine_batching_end_turn(struct ls_engine *e)
{
    struct ls_core_status st;

    if (e->batching.owes_urgent) {
        e->batching.owes_urgent = false;
        ls_core_get_status(e->core, &st);
        ls_net_queue_signal(e->net, &st.leader, LS_SIGNAL_URGENT, 0);
    }
}
