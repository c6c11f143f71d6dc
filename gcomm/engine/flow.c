/* Flow control. A member triggers it when its queue of ordered but unapplied write-sets is too
 * long, or when its log's disk is nearly full. While a Synced member does so, new local write-sets
 * wait in ls_engine_submit(). The pause ends when that member releases it, goes down, ceases to be
 * Synced, or fails to repeat its request in time, so a stalled member cannot block the cluster for
 * long. A member with a backlog (rule 14) may trigger it for big write-sets alone. */
#include "gcomm/engine/flow.h"

#include "gcomm/engine/internal.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/submit.h"

#include <stdio.h>
#include <string.h>

static void set_limits(struct ls_engine *e, uint32_t limit, double factor)
{
    if (!(factor >= 0.0 && factor <= 1.0)) {
        factor = 1.0;
    }
    atomic_store(&e->flow.limit, limit);
    atomic_store(&e->flow.low, (uint32_t)((double)limit * factor));
}

void engine_flow_init(struct ls_engine *e)
{
    set_limits(e, e->opt.recv_queue_limit != 0 ? e->opt.recv_queue_limit : UINT32_MAX,
               e->opt.fc_factor);
}

void ls_engine_set_flow_limit(struct ls_engine *e, uint32_t limit, double factor)
{
    set_limits(e, limit, factor);
    engine_wake_loop(e);
}

uint32_t ls_engine_flow_limit(struct ls_engine *e)
{
    return atomic_load(&e->flow.limit);
}

void ls_engine_allow_backlog(struct ls_engine *e, uint32_t length, bool holds_big)
{
    atomic_store(&e->flow.backlog, length);
    e->flow.holds_big = holds_big;
}

/* Whether this node has to trigger or to release flow control. */
static bool request_is_due(struct ls_engine *e)
{
    uint32_t length = atomic_load_explicit(&e->flow.recv_queue, memory_order_relaxed);
    uint32_t limit = atomic_load_explicit(&e->flow.limit, memory_order_relaxed);
    uint32_t backlog = atomic_load_explicit(&e->flow.backlog, memory_order_relaxed);

    bool requested = atomic_load_explicit(&e->flow.requested, memory_order_relaxed);
    bool full = atomic_load_explicit(&e->purge.log_full, memory_order_relaxed);

    if (limit == UINT32_MAX && !e->opt.no_data) { /* an arbitrator triggers it for its disk */
        return requested;
    }
    if (full) {
        return !requested;
    }
    if (backlog > limit) {
        return requested != (length > backlog);
    }
    return requested ? length <= atomic_load_explicit(&e->flow.low, memory_order_relaxed)
                     : length > limit;
}

void ls_engine_recv_queue(struct ls_engine *e, uint32_t length)
{
    atomic_store(&e->flow.recv_queue, length);
    if (atomic_load(&e->flow.requested) && request_is_due(e)) {
        engine_wake_loop(e); /* the end of a pause; one begins at a tick */
    }
}

bool ls_engine_is_paused(struct ls_engine *e)
{
    ls_mutex_lock(&e->mutex);
    const bool is = e->flow.active;
    ls_mutex_unlock(&e->mutex);
    return is;
}

bool ls_engine_asks_pause(struct ls_engine *e)
{
    return atomic_load(&e->flow.requested);
}

static void signal_peers(struct ls_engine *e, enum ls_flow why)
{
    e->flow.request_sent_us = e->now_us;
    e->flow.sent = why;
    for (size_t i = 0; i < e->peer_count; i++) {
        if (e->peers[i].up) {
            (void)ls_net_send_signal(e->net, &e->peers[i].id, LS_SIGNAL_FLOW, why);
        }
    }
}

static enum ls_flow own_reason(struct ls_engine *e)
{
    return atomic_load(&e->purge.log_full) ? LS_FLOW_DISK : LS_FLOW_SLOW;
}

static void send_request(struct ls_engine *e)
{
    enum ls_flow why = atomic_load(&e->flow.requested) ? own_reason(e)
                       : e->flow.holds_big             ? LS_FLOW_BIG
                                                       : LS_FLOW_GO;

    if (why != e->flow.sent ||
        (why != LS_FLOW_GO && e->now_us - e->flow.request_sent_us >= FLOW_REPEAT_US)) {
        signal_peers(e, why);
    }
}

static void update_request(struct ls_engine *e)
{
    bool pause = !atomic_load(&e->flow.requested);

    if (!request_is_due(e)) {
        return;
    }
    atomic_store(&e->flow.requested, pause);
    ls_mutex_lock(&e->mutex);
    if (pause) {
        e->stats.fc_sent++;
        e->flow.requested_us = e->now_us;
    } else {
        e->stats.fc_asked_ns += (uint64_t)(e->now_us - e->flow.requested_us) * 1000;
    }
    ls_mutex_unlock(&e->mutex);
}

static const char *reason_text(enum ls_flow why)
{
    return why == LS_FLOW_DISK ? "the disk of its write-set log is nearly full"
                               : "it applies too slowly";
}

/* The peer as a member, if it has a request that counts. */
static const struct ls_member *requester(struct ls_engine *e, const struct engine_peer *p)
{
    struct ls_core_status st;

    if (p->pause == LS_FLOW_GO || e->now_us - p->pause_us > FLOW_VALID_US) {
        return NULL;
    }
    ls_core_get_status(e->core, &st);
    const struct ls_member *m = st.config != NULL ? ls_config_find(st.config, &p->id) : NULL;
    return m != NULL && m->state == LS_NODE_SYNCED && !m->replica ? m : NULL;
}

static void update_big(struct ls_engine *e)
{
    bool active = false;

    for (size_t i = 0; i < e->peer_count; i++) {
        active |= e->peers[i].pause == LS_FLOW_BIG && requester(e, &e->peers[i]) != NULL;
    }
    if (active != e->flow.big_active) {
        ls_mutex_lock(&e->mutex);
        e->flow.big_active = active;
        engine_submit_capacity_changed(e);
        ls_mutex_unlock(&e->mutex);
    }
}

/* Finds a node that triggers flow control; false if there is none. */
static bool find_culprit(struct ls_engine *e, char out[LS_FLOW_TEXT_SIZE], char name[LS_NAME_SIZE])
{
    /* Local write-sets wait for the local disk, even if this node may not trigger flow control. */
    if (atomic_load(&e->flow.requested) || atomic_load(&e->purge.log_full)) {
        snprintf(out, LS_FLOW_TEXT_SIZE, "%s (this node): %s", e->opt.node_name,
                 reason_text(own_reason(e)));
        snprintf(name, LS_NAME_SIZE, "%s", e->opt.node_name);
        return true;
    }
    for (size_t i = 0; i < e->peer_count; i++) {
        const struct engine_peer *p = &e->peers[i];
        const struct ls_member *m = requester(e, p);

        if (m != NULL && p->pause != LS_FLOW_BIG) {
            snprintf(out, LS_FLOW_TEXT_SIZE, "%s: %s", m->name, reason_text(p->pause));
            memcpy(name, m->name, LS_NAME_SIZE);
            return true;
        }
    }
    return false;
}

/* Attributes the whole pause to the node that triggered it last. */
static void blame(struct ls_engine_stats *s, const char *name, int64_t took_us)
{
    uint32_t i = 0;

    while (i < s->culprit_count && strcmp(s->culprits[i].name, name) != 0) {
        i++;
    }
    if (i == s->culprit_count) {
        if (i == LS_MAX_MEMBERS) {
            return;
        }
        s->culprit_count++;
        snprintf(s->culprits[i].name, LS_NAME_SIZE, "%s", name);
        s->culprits[i].ns = 0;
    }
    s->culprits[i].ns += (uint64_t)took_us * 1000;
}

static void begin_pause(struct ls_engine *e, const char *by)
{
    ls_mutex_lock(&e->mutex);
    e->flow.active = true;
    e->flow.since_us = ls_clock_us();
    snprintf(e->stats.fc_by, sizeof(e->stats.fc_by), "%s", by);
    ls_mutex_unlock(&e->mutex);
    e->flow.logged = false;
}

static void end_pause(struct ls_engine *e)
{
    char by[LS_FLOW_TEXT_SIZE];

    ls_mutex_lock(&e->mutex);
    int64_t took_us = ls_clock_us() - e->flow.since_us;
    e->flow.active = false;
    e->stats.fc_paused_ns += (uint64_t)took_us * 1000;
    blame(&e->stats, e->flow.culprit, took_us);
    memcpy(by, e->stats.fc_by, sizeof(by));
    snprintf(e->stats.fc_last, sizeof(e->stats.fc_last), "%.120s; %.3f s", by,
             (double)took_us / 1e6);
    e->stats.fc_by[0] = '\0';
    engine_submit_capacity_changed(e);
    ls_mutex_unlock(&e->mutex);
    if (e->flow.logged) {
        ls_info("flow control: writes resume after %.1f s (%s)", (double)took_us / 1e6, by);
    }
}

void engine_flow_update(struct ls_engine *e)
{
    char by[LS_FLOW_TEXT_SIZE], name[LS_NAME_SIZE];

    if (e->core == NULL || e->left) {
        return;
    }
    update_request(e);
    send_request(e);
    update_big(e);
    bool active = find_culprit(e, by, name);
    if (active) {
        memcpy(e->flow.culprit, name, sizeof(name));
    }
    if (active != e->flow.active) {
        active ? begin_pause(e, by) : end_pause(e);
    } else if (active) {
        ls_mutex_lock(&e->mutex);
        snprintf(e->stats.fc_by, sizeof(e->stats.fc_by), "%s", by);
        bool log_now = !e->flow.logged && ls_clock_us() - e->flow.since_us >= FLOW_LOG_US;
        ls_mutex_unlock(&e->mutex);
        if (log_now) {
            e->flow.logged = true;
            ls_info("flow control: new write-sets have been waiting for %.1f s on %s",
                    FLOW_LOG_US / 1e6, by);
        }
    }
}

void engine_flow_peer_up(struct ls_engine *e, const struct ls_uuid *peer)
{
    if (e->flow.sent != LS_FLOW_GO) {
        (void)ls_net_send_signal(e->net, peer, LS_SIGNAL_FLOW, e->flow.sent);
    }
}
