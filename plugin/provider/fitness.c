/* Each node decides for itself. One that leaves flow control does so as if desynced: it stays a
 * member and keeps its vote. One that only allows itself a backlog stays Synced. */
#include "plugin/provider/fitness.h"

#include "plugin/provider/context.h"
#include "plugin/provider/ddl/build/builds.h"
#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/mariadb/hooks/init_file.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/node/commit_wait.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/restrictions.h"
#include "plugin/provider/node/stall.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/set_option.h"
#include "plugin/provider/stats/proxy_checks.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/owner.h"

#include <stdio.h>
#include <string.h>

/* `lock` is held. */
static bool donates(const struct ls_provider *p, const struct ls_uuid *id)
{
    for (size_t i = 0; i < p->cluster.transfer_count; i++) {
        if (ls_uuid_equal(&p->cluster.transfers[i].donor, id)) {
            return true;
        }
    }
    return false;
}

/* `lock` is held. */
static void sample_members(const struct ls_provider *p, struct ls_engine *e,
                           struct ls_fitness_sample *s)
{
    for (uint32_t i = 0; i < p->cluster.config.count; i++) {
        const struct ls_member *m = &p->cluster.config.members[i];
        bool synced = m->state == LS_NODE_SYNCED;

        if (ls_uuid_equal(&m->id, &p->cluster.self)) {
            s->place = i;
        } else if (!m->no_data && !m->replica &&
                   (synced || (m->state == LS_NODE_DONOR && !donates(p, &m->id)))) {
            s->peers[s->peer_count++] =
                (struct ls_fitness_peer){ls_engine_peer_applied(e, &m->id), synced};
        }
    }
}

/* `lock` is held. */
static void sample_state(const struct ls_provider *p, struct ls_fitness_sample *s)
{
    s->phase = (enum ls_phase)atomic_load(&p->state.phase);
    s->desynced = p->state.desyncs > 0 || p->state.donations > 0;
    s->left = p->state.left_flow;
    s->fc_limit = p->settings.fc_limit;
    s->backlog_limit = p->settings.fc_backlog_limit;
    s->stall_us = p->settings.writer_stall_us;
    s->time_limit_us = p->settings.fc_time_limit_us;
    if (p->stall.head_seqno == s->applied + 1) {
        s->head = p->stall.head;
    }
}

/* A build holds its locks on every node. `lock` is held. */
static void sample_clients(struct ls_provider *p, struct ls_fitness_sample *s)
{
    bool awaited;
    unsigned long blocker = ls_commit_wait_blocker(&awaited);

    s->commits = atomic_load(&p->counters.local_commits);
    s->lock_stays = blocker != 0 && !ls_builds_have_connection(p, blocker);
    s->route = ls_commit_wait_route();
    s->blocked = s->lock_stays && awaited;
    s->queued = atomic_load(&p->delivered_own) > s->applied + (s->head.ddl && s->head.own) ||
                ls_commit_wait_holds_write();
    s->refuses_writes |= s->phase == LS_PHASE_DONOR && ls_server_donor_rejects_queries();
}

/* Returns the writer's id. */
static struct ls_uuid sample_engine(struct ls_engine *e, struct ls_fitness_sample *s)
{
    struct ls_engine_stats stats;

    ls_engine_get_stats(e, &stats);
    s->leader = stats.role == LS_ROLE_LEADER;
    s->backs_off = stats.moves.backoff > 0;
    s->triggers = ls_engine_asks_pause(e);
    s->triggered_us = (int64_t)(stats.fc_asked_ns / 1000);
    s->disk_stuck = stats.stuck[0] != '\0';
    s->disk_full = stats.log_full;
    s->disk_drains = ls_engine_log_drains(e);
    s->queue_limit = ls_engine_flow_limit(e);
    return stats.writer.id;
}

/* clustercheck's file is empty, and lockstepctl writes a line into its own. */
static void sample_drain(struct ls_provider *p, struct ls_fitness_sample *s)
{
    struct ls_root_context *root = p->root;
    char file[LS_SETTING_PATH_SIZE];

    ls_mutex_lock(&p->lock);
    memcpy(file, p->settings.disabled_file, sizeof(file));
    ls_mutex_unlock(&p->lock);
    root->disabled = file[0] != '\0' && ls_owner_is_trusted(file, ls_owner_self());
    root->disabled_at_start =
        root->disabled && (root->looked ? root->disabled_at_start : ls_file_is_empty(file));
    root->looked = true;
    s->drained = root->disabled;
    s->hides_drain = root->disabled_at_start;
}

/* `lock` is held. */
static void update_params(struct ls_provider *p, struct ls_engine *e, const struct ls_fitness *v)
{
    bool may_differ = ls_compare_is_in_doubt(p);
    bool checked = ls_proxy_checks_are_steady();
    /* A write that waits on a replica holds up no reader. */
    bool stalled = v->stalled || (v->commits_stalled &&
                                  !ls_config_is_replica(&p->cluster.config, &p->cluster.self));
    struct ls_core_params params;

    if (v->unwilling != p->root->unwilling || v->write_ability != p->root->write_ability ||
        checked != p->root->proxy_checked || may_differ != p->root->may_differ ||
        stalled != p->root->stalled) {
        p->root->stalled = stalled;
        p->root->unwilling = v->unwilling;
        p->root->write_ability = v->write_ability;
        p->root->proxy_checked = checked;
        p->root->may_differ = may_differ;
        ls_set_option_fill_params(p, &params);
        ls_engine_set_params(e, &params);
    }
}

static bool announce(struct ls_provider *p, bool left, int64_t applied)
{
    if (ls_state_announce(p, left ? LS_NODE_DONOR : LS_NODE_JOINED, left, applied) != LS_OK) {
        return false;
    }
    ls_mutex_lock(&p->lock);
    p->state.left_flow = left;
    ls_mutex_unlock(&p->lock);
    return true;
}

static void leave_flow_control(struct ls_provider *p, const struct ls_fitness_sample *s,
                               const char *why)
{
    if (announce(p, true, s->applied)) {
        ls_info("This node cannot keep up: %s, and %llu write-sets wait in its receive queue. It "
                "stops triggering flow control (fc.time_limit), and is Joined instead of Synced "
                "until the queue is short again. If this lasts, check lockstep_apply_wait and the "
                "node's disk",
                why, (unsigned long long)s->queue);
    }
}

static void make_move(struct ls_provider *p, const struct ls_fitness_sample *s,
                      enum ls_fitness_move move)
{
    char why[160];

    if (move == LS_FITNESS_LEAVE_STUCK) {
        snprintf(why, sizeof(why),
                 "it has applied nothing for %.1f s and is at seqno %lld, behind most other nodes",
                 LS_FITNESS_STUCK_US / 1e6, (long long)s->applied);
        leave_flow_control(p, s, why);
    } else if (move == LS_FITNESS_LEAVE_SLOW) {
        leave_flow_control(p, s,
                           s->disk_full ? "the disk of its write-set log is nearly full"
                                        : "it applies too slowly");
    } else if (move == LS_FITNESS_RETURN && announce(p, false, s->applied)) {
        ls_info("This node has caught up, and takes part in flow control again");
    }
}

void ls_fitness_tick(struct ls_provider *p)
{
    struct ls_fitness_memory *memory = &p->root->fitness;
    int64_t now_us = ls_clock_us();
    struct ls_engine *e =
        now_us - memory->now_us >= LS_FITNESS_SAMPLE_US ? ls_node_use_engine(p) : NULL;

    if (e == NULL) {
        return;
    }
    struct ls_fitness_sample s = {
        .now_us = now_us,
        .refuses_writes = ls_server_is_read_only() || ls_server_rejects_queries() ||
                          ls_init_file_is_pending() || ls_restrictions_write_obstacle() != NULL,
        .applied = ls_monitor_position(&p->apply_order),
        .delivered = atomic_load(&p->delivered_seqno),
        .queue = ls_queue_length(&p->queue)};
    s.big_waiting = ls_stall_count_big(p, s.applied, s.delivered);
    sample_drain(p, &s);
    const struct ls_uuid writer = sample_engine(e, &s);

    ls_mutex_lock(&p->lock);
    if (p->stall.component != p->cluster.components) {
        p->stall.component = p->cluster.components;
        p->stall.head_seqno = 0;
        memset(memory, 0, sizeof(*memory));
    }
    s.writer = ls_uuid_equal(&writer, &p->cluster.self);
    s.checked = p->root->proxy_checked;
    sample_state(p, &s);
    sample_clients(p, &s);
    sample_members(p, e, &s);
    struct ls_fitness v = ls_fitness_step(memory, &s);
    ls_stall_publish(p, s.applied + 1, &v);
    update_params(p, e, &v);
    ls_mutex_unlock(&p->lock);

    ls_engine_watch_applied(e, v.needs_peers);
    ls_engine_allow_backlog(e, v.backlog, v.holds_big);
    ls_node_drop_engine(p);
    make_move(p, &s, v.move);
}
