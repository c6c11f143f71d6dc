/* Numbers for the status variables. The loop publishes its own once a turn. */
#include "gcomm/engine/stats.h"

#include "gcomm/engine/internal.h"
#include "gcomm/engine/watchdog.h"
#include "gcomm/net/plain.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

constexpr int64_t LATENCY_PERIOD_US = 60'000'000;

const double ls_engine_latency_bounds[LS_LATENCY_BUCKETS] = {
    0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025,
    0.05,   0.1,     0.25,   0.5,   1,      2.5,   5,    10};

static void count_bucket(struct latency *l, double seconds)
{
    size_t i = 0;

    while (i < LS_LATENCY_BUCKETS && seconds > ls_engine_latency_bounds[i]) {
        i++;
    }
    l->buckets[i]++;
    l->sum += seconds;
}

static void forget(struct latency *l)
{
    l->count = 0; /* the histogram continues: monitoring takes differences */
    l->mean = l->m2 = l->min = l->max = 0;
}

/* Welford's running mean and variance; restarted each minute, as wsrep_evs_repl_latency is. */
void engine_stats_add_latency(struct latency *l, double seconds, int64_t now_us)
{
    if (now_us - l->since_us >= LATENCY_PERIOD_US) {
        l->since_us = now_us;
        forget(l);
    }
    double delta = seconds - l->mean;

    if (l->count == 0 || seconds < l->min) {
        l->min = seconds;
    }
    if (l->count == 0 || seconds > l->max) {
        l->max = seconds;
    }
    l->count++;
    l->mean += delta / (double)l->count;
    l->m2 += delta * (seconds - l->mean);
    count_bucket(l, seconds);
}

/* Under `mutex`. */
static void publish_format_obstacle(struct ls_engine *e, struct ls_engine_stats *out)
{
    uint16_t supports = 0;
    const struct ls_member *m = out->format < LS_RECORD_FORMAT
                                    ? ls_core_format_obstacle(e->core, LS_RECORD_FORMAT, &supports)
                                    : NULL;

    out->format_possible = m == NULL ? LS_RECORD_FORMAT : out->format;
    if (m == NULL) {
        out->format_obstacle[0] = '\0';
    } else if (supports == 0) {
        snprintf(out->format_obstacle, sizeof(out->format_obstacle), "node %s is not connected",
                 m->name);
    } else {
        snprintf(out->format_obstacle, sizeof(out->format_obstacle),
                 "node %s supports only format %u", m->name, supports);
    }
}

static bool waits_for_space(const struct ls_engine *e, const struct ls_uuid *id)
{
    for (size_t i = 0; i < e->peer_count; i++) {
        if (ls_uuid_equal(&e->peers[i].id, id)) {
            return e->peers[i].known.report.disks.disconnected;
        }
    }
    return false;
}

/* Adds what the core cannot know of a move: the time of day, and the former writer's last report.
 */
static void publish_moves(struct ls_engine *e, const struct ls_core_status *st)
{
    struct ls_engine_stats *out = &e->stats;
    bool is_new = st->moves.learned_us != out->moves.learned_us;
    bool was_full = is_new ? st->writer->reason == LS_MOVE_FAILED && st->moves.witnessed &&
                                 waits_for_space(e, &st->moves.former)
                           : out->moves.cause == LS_CAUSE_DISK_FULL;

    if (is_new) {
        out->moved_ms = st->moves.witnessed ? ls_clock_wall_ms() : 0;
    }
    out->writer = *st->writer;
    out->moves = st->moves;
    out->moves.cause = was_full ? LS_CAUSE_DISK_FULL : st->moves.cause;
}

void engine_stats_publish(struct ls_engine *e)
{
    struct ls_engine_stats *out = &e->stats;
    struct ls_net_stats net;
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    ls_net_get_stats(e->net, &net);
    ls_mutex_lock(&e->mutex);
    out->role = st.role;
    out->term = st.term;
    out->leader = st.leader;
    out->behind_us = st.behind_us;
    out->writer_until_us = st.writer_until_us;
    publish_moves(e, &st);
    out->primary = e->open;
    out->majority = st.majority && !e->minority;
    out->twin = st.split_brain || (e->open && e->now_us < e->trust.rival_until_us);
    out->replica = st.replica;
    out->superseded = st.superseded;
    snprintf(out->switching_to, sizeof(out->switching_to), "%s", st.switching_to);
    memcpy(out->primary_site, st.old->primary_site, sizeof(out->primary_site));
    out->switch_withdrawals = st.switch_withdrawals;
    out->read_lease = st.read_lease;
    if (e->open) {
        out->waiting_for[0] = '\0';
    }
    out->batched = e->batching.batched;
    out->last_index = st.last.index;
    out->commit_index = st.commit;
    out->format = st.config != NULL ? st.config->format : 0;
    publish_format_obstacle(e, out);
    out->sent_bytes = net.sent_bytes;
    out->admits_plain = e->net == NULL || ls_net_admits_plain(e->net);
    out->compression_input_bytes = net.compression_input_bytes;
    out->compression_output_bytes = net.compression_output_bytes;
    out->evicted_count = st.evicted_count;
    memcpy(out->evicted, st.evicted, st.evicted_count * sizeof(st.evicted[0]));
    ls_mutex_unlock(&e->mutex);
}

void engine_stats_publish_applied(struct ls_engine *e)
{
    struct ls_engine_stats *out = &e->stats;
    struct ls_core_status st;
    uint32_t n = 0;

    ls_core_get_status(e->core, &st);
    ls_mutex_lock(&e->mutex);
    for (uint32_t i = 0; st.role == LS_ROLE_LEADER && i < st.config->count; i++) {
        const struct ls_member *m = &st.config->members[i];
        int64_t seqno = m->no_data ? LS_SEQNO_UNDEFINED : ls_core_member_applied(e->core, &m->id);
        if (seqno >= 0) {
            out->applied[n].id = m->id;
            out->applied[n++].seqno = seqno;
        }
    }
    out->applied_count = n;
    ls_mutex_unlock(&e->mutex);
}

void ls_engine_log_view(const struct ls_config *c, const struct ls_uuid *self, bool primary)
{
    ls_info("New COMPONENT: primary = %s, bootstrap = %s, my_idx = %d, memb_num = %u",
            primary ? "yes" : "no", primary && c->is_bootstrap ? "yes" : "no",
            ls_config_index_of(c, self), c->count);
    for (uint32_t i = 0; i < c->count; i++) {
        ls_info("  member %u.%u (%s) %s", i, c->members[i].segment, c->members[i].name,
                LS_UUID_STR(&c->members[i].id));
    }
    for (uint32_t i = 0; primary && i < c->count; i++) {
        if (!ls_uuid_equal(&c->members[i].id, self)) {
            ls_info("declaring %s at tcp://%s stable", LS_UUID_STR(&c->members[i].id),
                    c->members[i].addr);
        }
    }
}

void ls_engine_log_gone(const struct ls_config *before, const struct ls_config *now)
{
    for (uint32_t i = 0; i < before->count; i++) {
        const struct ls_member *m = &before->members[i];
        if (ls_config_find(now, &m->id) == NULL) {
            ls_info("forgetting %s (tcp://%s): %s is not a member any more", LS_UUID_STR(&m->id),
                    m->addr, m->name);
        }
    }
}

/* `mutex` is held. */
static uint64_t paused_ns(const struct ls_engine *e)
{
    return e->stats.fc_paused_ns +
           (e->flow.active ? (uint64_t)(ls_clock_us() - e->flow.since_us) * 1000 : 0);
}

void ls_engine_get_stats(struct ls_engine *e, struct ls_engine_stats *out)
{
    const struct latency *l = &e->latency;

    ls_mutex_lock(&e->mutex);
    *out = e->stats;
    out->send_queue = e->submit.pending;
    out->fc_active = e->flow.active;
    out->fc_paused_ns = paused_ns(e);
    out->fc_paused_since_ns = out->fc_paused_ns - e->flow.paused_at_reset_ns;
    out->latency_count = l->count;
    out->latency_sum_s = l->sum;
    memcpy(out->latency_buckets, l->buckets, sizeof(out->latency_buckets));
    out->latency_min_s = l->min;
    out->latency_avg_s = l->mean;
    out->latency_max_s = l->max;
    out->latency_stddev_s = l->count > 1 ? sqrt(l->m2 / (double)(l->count - 1)) : 0.0;
    out->fc_requested = atomic_load(&e->flow.requested);
    out->log_full = atomic_load(&e->purge.log_full);
    engine_watchdog_check(e, out);
    if (out->fc_requested) {
        out->fc_asked_ns += (uint64_t)(ls_clock_us() - e->flow.requested_us) * 1000;
    }
    ls_mutex_unlock(&e->mutex);
}

void ls_engine_reset_stats(struct ls_engine *e)
{
    ls_mutex_lock(&e->mutex);
    forget(&e->latency);
    e->stats.fc_sent = 0;
    e->stats.fc_recv = 0;
    e->flow.paused_at_reset_ns = paused_ns(e); /* the total continues too */
    ls_mutex_unlock(&e->mutex);
}
