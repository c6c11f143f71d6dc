/* Measures a replica's lag, without comparing clocks (rule 51).
 *
 * The replica keeps sending its own time to the leader, which returns it with the last seqno of its
 * log. Under its lease (rule 7) that log has every commit, so all commits before that time are
 * covered. Without answers no newer time is confirmed, and the lag grows. */
#include "gcomm/engine/lag.h"

#include "gcomm/engine/internal.h"

constexpr int64_t ASK_US = 45'000; /* with the tick: every 50 ms */

static const struct ls_member *as_replica(const struct ls_engine *e,
                                          const struct ls_core_status *st)
{
    const struct ls_member *me = ls_config_find(st->config, &e->identity.id);

    return me != NULL && me->replica ? me : NULL;
}

static void answer(struct ls_engine *e, const struct ls_core_status *st, const struct ls_uuid *to,
                   uint64_t time)
{
    if (st->role == LS_ROLE_LEADER && ls_clock_us() < st->sure_until_us && st->last.seqno >= 0) {
        ls_net_queue_signal(e->net, to, LS_SIGNAL_ORDERED, (uint64_t)st->last.seqno);
        ls_net_queue_signal(e->net, to, LS_SIGNAL_ORDERED_BY, time);
    }
}

void engine_lag_signal(struct ls_engine *e, const struct engine_peer *p, enum ls_signal signal,
                       uint64_t value)
{
    struct lag *l = &e->lag;
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    if (signal == LS_SIGNAL_ASK_ORDERED) {
        answer(e, &st, &p->id, value);
        return;
    }
    bool valid = e->open && ls_uuid_equal(&p->id, &st.leader) && value <= (uint64_t)LS_COUNT_MAX;
    if (valid && signal == LS_SIGNAL_ORDERED) {
        l->teller = p->id;
        l->told = (int64_t)value;
        l->told_us = ls_clock_us();
        return;
    }
    if (valid && ls_uuid_equal(&p->id, &l->teller) && (int64_t)value <= ls_clock_us()) {
        ls_lag_marks_add(&l->marks, (struct ls_lag_mark){(int64_t)value, l->told});
    }
    l->teller = ls_uuid_zero;
}

/* From the provider, because an SST moves the position without any write-set. */
static int64_t applied_seqno(const struct ls_engine *e)
{
    struct ls_report r = {.applied = LS_SEQNO_UNDEFINED};

    if (e->opt.report != NULL) {
        e->opt.report(e->opt.chore_ctx, &r);
    }
    return r.applied;
}

void engine_lag_tick(struct ls_engine *e)
{
    struct lag *l = &e->lag;
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    const struct ls_member *me = as_replica(e, &st);
    if (me == NULL && l->ask_us == 0) {
        return;
    }
    if (me == NULL && e->open) {
        *l = (struct lag){}; /* it is a voter now */
    } else if (me == NULL || !e->open) {
        l->marks.count =
            0; /* it may return to a cluster in which those seqnos mean other commits */
    } else if (l->marks.count > 0 &&
               me->state != LS_NODE_JOINER) { /* a joiner's database may be replaced */
        ls_lag_marks_applied(&l->marks, applied_seqno(e));
    }
    if (me != NULL && e->open && e->now_us >= l->ask_us) {
        l->ask_us = e->now_us + ASK_US;
        ls_net_queue_signal(e->net, &st.leader, LS_SIGNAL_ASK_ORDERED, (uint64_t)e->now_us);
    }
    ls_mutex_lock(&e->mutex);
    e->stats.current_us = l->marks.current_us;
    e->stats.leader_seqno = l->told;
    e->stats.leader_seqno_us = l->told_us;
    ls_mutex_unlock(&e->mutex);
}
