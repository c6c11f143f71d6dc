/* Flow control lets a node with a long queue throttle the cluster, so that it stays close
 * behind. A stalled or slow node (lag_rule.h) leaves flow control as if desynced, and returns
 * when its queue is short. It stays a member and keeps its vote. Each node decides for itself. */
#include "plugin/provider/node/lag.h"

#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"

#include "wsrep/base/logger.h"

#include <stdio.h>

#define BACK_SHARE 2 /* it returns when its queue is at most the limit divided by this */

/* Whether the member is a donor. It is then desynced by necessity, which says nothing about its
 * speed. `lock` is held. */
static bool donates(const struct ls_provider *p, const struct ls_uuid *id)
{
    for (size_t i = 0; i < p->cluster.transfer_count; i++) {
        if (ls_uuid_equal(&p->cluster.transfers[i].donor, id)) {
            return true;
        }
    }
    return false;
}

/* Counts the other nodes. Joiners, donors and replicas are left out, because they throttle no node.
 * `lock` is held. */
static struct ls_lag_others count_others(const struct ls_provider *p, struct ls_engine *e,
                                         int64_t applied)
{
    struct ls_lag_others o = {0};

    for (uint32_t i = 0; i < p->cluster.config.count; i++) {
        const struct ls_member *m = &p->cluster.config.members[i];
        if (m->no_data || m->replica || ls_uuid_equal(&m->id, &p->cluster.self)) {
            continue;
        }
        if (m->state == LS_NODE_SYNCED) {
            o.synced++;
            o.beyond += ls_engine_peer_applied(e, &m->id) > applied;
        } else if (m->state == LS_NODE_DONOR && !donates(p, &m->id)) {
            o.desynced++;
        }
    }
    return o;
}

static void leave_flow_control(struct ls_provider *p, const char *why)
{
    int64_t applied = ls_monitor_position(&p->apply_order);
    uint64_t length = ls_queue_length(&p->queue);

    if (ls_state_announce(p, LS_NODE_DONOR, true, applied) != LS_OK) {
        return;
    }
    ls_mutex_lock(&p->lock);
    p->state.lag.out = true;
    ls_lag_forget(&p->state.lag);
    ls_mutex_unlock(&p->lock);
    ls_info("This node cannot keep up: %s, and %llu write-sets wait in its receive queue. It stops "
            "triggering flow control (fc.time_limit), and is Joined instead of Synced until the "
            "queue is short again. If this lasts, check lockstep_apply_wait and the node's disk",
            why, (unsigned long long)length);
}

static void rejoin_flow_control(struct ls_provider *p)
{
    int64_t applied = ls_monitor_position(&p->apply_order);

    if (ls_state_announce(p, LS_NODE_JOINED, false, applied) == LS_OK) {
        ls_info("This node has caught up, and takes part in flow control again");
        ls_mutex_lock(&p->lock);
        p->state.lag.out = false;
        ls_mutex_unlock(&p->lock);
    }
}

/* `lock` is held. */
static bool takes_part(const struct ls_provider *p)
{
    return atomic_load(&p->state.phase) == LS_PHASE_SYNCED && !p->state.lag.out;
}

void ls_lag_watch(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);
    int64_t applied = ls_monitor_position(&p->apply_order);
    char why[160];

    if (e == NULL) {
        return;
    }
    bool triggers = ls_engine_asks_pause(e);
    ls_engine_watch_applied(e, triggers || atomic_load(&p->stall.stands));
    ls_mutex_lock(&p->lock);
    struct ls_lag_others others = count_others(p, e, applied);
    bool stuck = ls_lag_is_stuck(&p->state.lag, triggers, applied, &others);
    bool leave =
        stuck && !ls_engine_log_drains(e) && takes_part(p) && p->settings.fc_time_limit_us > 0;
    ls_mutex_unlock(&p->lock);
    ls_node_drop_engine(p);
    atomic_store(&p->stall.triggers, triggers);
    atomic_store(&p->stall.others_past, others.beyond > 0 ? applied + 1 : 0);
    if (leave) {
        snprintf(why, sizeof(why),
                 "it has applied nothing for %.1f s and is at seqno %lld, behind most other nodes",
                 LS_LAG_STUCK_US / 1e6, (long long)applied);
        leave_flow_control(p, why);
    }
}

void ls_lag_check(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);
    struct ls_engine_stats stats;
    uint64_t length = ls_queue_length(&p->queue);
    int64_t applied = ls_monitor_position(&p->apply_order);

    if (e == NULL) {
        return;
    }
    ls_engine_get_stats(e, &stats);
    ls_mutex_lock(&p->lock);
    int index = ls_config_index_of(&p->cluster.config, &p->cluster.self);
    struct ls_lag_others others = count_others(p, e, applied);
    if (ls_engine_log_drains(e)) { /* without flow control its disk would be full at once */
        ls_lag_forget(&p->state.lag);
    }
    bool slow = ls_lag_is_slow(&p->state.lag, stats.fc_asked_ns, p->settings.fc_time_limit_us,
                               index > 0 ? (uint32_t)index : 0);
    bool leave = slow && takes_part(p) && ls_lag_may_leave(&others, stats.log_full);
    bool back = atomic_load(&p->state.phase) == LS_PHASE_DONOR && p->state.lag.out &&
                p->state.desyncs == 0 && p->state.donations == 0 &&
                length <= p->settings.fc_limit / BACK_SHARE && !stats.log_full;
    ls_mutex_unlock(&p->lock);
    ls_node_drop_engine(p);
    if (leave) {
        leave_flow_control(p, stats.log_full ? "the disk of its write-set log is nearly full"
                                             : "it applies too slowly");
    } else if (back) {
        rejoin_flow_control(p);
    }
}
