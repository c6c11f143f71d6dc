/* The replication engine's timer callbacks, and the checks that belong to no other file. */
#include "plugin/provider/timers.h"

#include "plugin/provider/apply/votes.h"
#include "plugin/provider/context.h"
#include "plugin/provider/ddl/build/builds.h"
#include "plugin/provider/ddl/change.h"
#include "plugin/provider/ddl/driver.h"
#include "plugin/provider/ddl/report.h"
#include "plugin/provider/fitness.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/cluster_status.h"
#include "plugin/provider/mariadb/server/session/connections.h"
#include "plugin/provider/node/abilities.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/proxy_clients.h"
#include "plugin/provider/node/shared_settings.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/recovery/storage.h"
#include "plugin/provider/recv/context.h"
#include "plugin/provider/stats/export.h"
#include "plugin/provider/stats/members.h"
#include "plugin/provider/transfer/context.h"
#include "plugin/provider/transfer/gtid_domain.h"
#include "plugin/provider/transfer/transport.h"
#include "plugin/provider/transfer/watch.h"
#include "plugin/provider/transparent/id_steps.h"
#include "plugin/provider/transparent/locks.h"

#include "wsrep/base/logger.h"
#include "wsrep/base/uuid.h"
#include "wsrep/os/clock.h"

#include <stdint.h>
#include <string.h>

#define INDEX_KEYS_MANY 8000000 /* some 300 MiB */
#define CUT_PATIENCE_US 60000000
#define INDEX_WARN_US 600000000
#define READS_SAMPLE_US 10000000
#define READS_MANY 100 /* a second */

/* ---- events of the replication engine ---- */

/* Finds the events that only the replication engine's statistics show: a new leader or writer, and
 * flow control.
 *
 * Compares the replication engine's statistics with those of the last call. Flow control starts and
 * stops many times a second, so only whole episodes of it become events. */

#define BUSY_NS 100000000 /* paused between two calls: half of the time */
#define QUIET_US 5000000  /* without that, an episode has ended */

static void watch_leader(struct ls_provider *p, struct ls_engine_events *w,
                         const struct ls_engine_stats *s)
{
    if (!s->primary || ls_uuid_equal(&s->leader, &w->leader)) {
        return;
    }
    ls_mutex_lock(&p->lock);
    const struct ls_member *m = ls_config_find(&p->cluster.config, &s->leader);
    if (m != NULL) {
        w->leader = s->leader;
        ls_timeline_add(&p->timeline, "leader", LS_TIMELINE_INFO, "%s is the leader", m->name);
    }
    ls_mutex_unlock(&p->lock);
}

static void watch_writer(struct ls_provider *p, struct ls_engine_events *w,
                         const struct ls_engine_stats *s)
{
    char why[LS_MOVE_TEXT_SIZE];

    if (s->primary && s->writer.number != w->writer && s->moves.learned_us != 0 &&
        !ls_uuid_is_zero(&s->writer.id)) {
        w->writer = s->writer.number;
        ls_move_text(&s->writer, s->moves.cause, why);
        ls_timeline_add(&p->timeline, "writer", LS_TIMELINE_INFO, "%s is the writer: %s",
                        s->writer.name, why);
        ls_info("%s is the writer: %s", s->writer.name, why);
    }
}

static void begin_episode(struct ls_provider *p, const struct ls_engine_stats *s)
{
    const char *by = s->fc_by[0] != '\0' ? s->fc_by : s->fc_last;
    const char *duration = by == s->fc_last ? strrchr(by, ';') : NULL;

    ls_timeline_add(&p->timeline, "flow_control", LS_TIMELINE_WARNING,
                    "Flow control pauses commits for %.*s",
                    (int)(duration != NULL ? (size_t)(duration - by) : strlen(by)), by);
}

static void watch_flow(struct ls_provider *p, struct ls_engine_events *w,
                       const struct ls_engine_stats *s)
{
    int64_t now_us = ls_clock_us();

    if (s->fc_paused_ns < w->paused_ns) { /* a new connection counts from 0 */
        w->paused_ns = 0;
        w->paused_begin_ns = 0;
    }
    if (s->fc_paused_ns - w->paused_ns >= BUSY_NS) {
        if (!w->in_episode) {
            w->in_episode = true;
            w->paused_begin_ns = w->paused_ns;
            begin_episode(p, s);
        }
        w->busy_us = now_us;
    } else if (w->in_episode && now_us - w->busy_us >= QUIET_US) {
        w->in_episode = false;
        ls_timeline_add(&p->timeline, "flow_control", LS_TIMELINE_INFO,
                        "Flow control has ended; it paused commits for %.1f s in all",
                        (double)(s->fc_paused_ns - w->paused_begin_ns) / 1e9);
    }
    w->paused_ns = s->fc_paused_ns;
    atomic_store(&p->cluster.flow_recent, w->in_episode);
}

static void follow_role(struct ls_provider *p, const struct ls_engine_stats *s)
{
    bool has_writer = s->primary && !ls_uuid_is_zero(&s->writer.id);

    ls_mutex_lock(&p->lock);
    bool is_writer = has_writer && ls_uuid_equal(&p->cluster.self, &s->writer.id);
    ls_mutex_unlock(&p->lock);
    ls_proxy_clients_follow(is_writer, has_writer && !is_writer);
}

/* Five times a second, on the replication engine's thread. */
static void watch_engine_events(struct ls_provider *p, struct ls_engine_events *w)
{
    struct ls_engine *e = ls_node_use_engine(p);
    struct ls_engine_stats stats;

    if (e != NULL) {
        ls_engine_get_stats(e, &stats);
        ls_node_drop_engine(p);
        watch_leader(p, w, &stats);
        watch_writer(p, w, &stats);
        watch_flow(p, w, &stats);
        follow_role(p, &stats);
    }
}

/* ---- the timers ---- */

/* A server that starts takes no connections: `systemctl status` is where its status can be read. */
static void report_wait(struct ls_provider *p)
{
    struct ls_engine *e = p->root->was_primary ? NULL : ls_node_use_engine(p);
    struct ls_engine_stats stats;

    if (e == NULL) {
        return;
    }
    ls_engine_get_stats(e, &stats);
    ls_node_drop_engine(p);
    p->root->was_primary = stats.primary;
    if (stats.primary) {
        ls_server_notify_manager("a member of the primary component");
    } else if (stats.waiting_for[0] != '\0') {
        ls_server_notify_manager(stats.waiting_for);
    }
}

/* Extends the service manager's start timeout. The server does that itself only once its SST script
 * runs. */
static void extend_start(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool copying = p->transfer->sst.state != LS_SST_IDLE && !atomic_load(&p->state.storage_up);
    ls_mutex_unlock(&p->lock);
    if (copying) {
        ls_server_extend_start();
    }
}

/* Watches the size of the certification index. A member whose link is slower than the write load
 * lacks part of the log, and the other nodes keep all keys above that point. Memory then runs low
 * as a disk would, and the commit cut stops waiting for members that are far behind. */
static void watch_index(struct ls_provider *p)
{
    uint64_t keys = atomic_load(&p->counters.cert_index_size);
    int64_t cut = atomic_load(&p->counters.cert_cut);
    int64_t now_us = ls_clock_us();
    struct ls_engine *e = ls_node_use_engine(p);

    /* One huge transaction also holds the cut back for a while, which does not count. */
    bool held_up = keys > INDEX_KEYS_MANY && cut < p->root->delivered_then;
    if (now_us - p->root->delivered_then_us >= CUT_PATIENCE_US) {
        p->root->delivered_then_us = now_us;
        p->root->delivered_then = p->root->delivered_now;
        p->root->delivered_now = atomic_load(&p->delivered_seqno);
    }
    if (e != NULL) {
        ls_engine_set_low_on_memory(e, held_up);
        ls_node_drop_engine(p);
    }
    if (held_up && now_us >= p->root->index_log_us + INDEX_WARN_US) {
        p->root->index_log_us = now_us;
        ls_warn("The certification index has grown to %llu million keys, because a node is far "
                "behind. The index is now purged without waiting for that node, whose writes get "
                "deadlock errors until it has caught up. Find it by its lag in "
                "lockstep_member_table, and check its network link and disk",
                (unsigned long long)(keys / 1000000));
    }
}

static void recommend_lease(struct ls_provider *p)
{
    struct ls_root_context *r = p->root;
    uint64_t reads = atomic_load(&p->counters.causal_reads);
    int64_t now_us = ls_clock_us();

    if (r->lease_recommended || now_us - r->causal_reads_us < READS_SAMPLE_US) {
        return;
    }
    uint64_t rate =
        reads > r->causal_reads ? (reads - r->causal_reads) / (READS_SAMPLE_US / 1000000) : 0;
    r->causal_reads = reads;
    r->causal_reads_us = now_us;
    ls_mutex_lock(&p->lock);
    r->lease_recommended = rate >= READS_MANY && !p->settings.read_lease && !p->settings.read_auto;
    ls_mutex_unlock(&p->lock);
    if (r->lease_recommended) {
        ls_info("This node serves %llu reads a second with wsrep_sync_wait, and each waits for a "
                "round trip to a quorum. With read.mode=lease in wsrep_provider_options it answers "
                "them locally; see 'Read leases' in the manual for what that assumes",
                (unsigned long long)rate);
    }
}

void ls_timers_once_a_second(void *ctx)
{
    report_wait(ctx);
    extend_start(ctx);
    ls_ist_log_progress(ctx);
    ls_ist_sender_once_a_second(ctx);
    ls_watch_once_a_second(ctx);
    ls_node_storage_watch(ctx);
    if (atomic_load(&((struct ls_provider *)ctx)->state.storage_up)) {
        ls_gtid_domain_save(ctx);
    }
    watch_index(ctx);
    recommend_lease(ctx);
}

void ls_timers_reading(void *ctx)
{
    (void)ctx;
    ls_server_extend_start();
}

void ls_timers_often(void *ctx)
{
    struct ls_provider *p = ctx;

    watch_engine_events(p, &p->root->events);
    ls_votes_ask_again(ctx);
    ls_ddl_tick(ctx);
    ls_builds_tick(ctx);
    ls_outcome_send_due(ctx);
}

void ls_timers_report(void *ctx, struct ls_report *out)
{
    struct ls_provider *p = ctx;

    if (atomic_load(&p->state.phase) != LS_PHASE_JOINER) {
        out->applied = ls_monitor_position(&p->apply_order);
    }
    out->calm_at = ls_change_idle_seqno(p);
    out->drained = p->root->disabled || ls_server_rejects_queries();
    out->no_replica = ls_server_replicas() == LS_REPLICAS_NONE;
    out->split_writes = ls_proxy_clients_are_split();
    out->sql_port = (uint16_t)ls_server_port();
    out->health_port = ls_export_health_port();
    ls_connections_sample();
    out->has_connections = ls_connections_count(&out->connections);
    ls_node_abilities_report(p, out);
    out->transfer = ls_transfer_report(p);
}

void ls_timers_tick(void *ctx, bool minority)
{
    struct ls_provider *p = ctx;

    struct ls_engine *e = ls_node_use_engine(p);
    ls_queue_save_cpu(&p->queue, e != NULL && ls_engine_saves_cpu(e));
    if (e != NULL) {
        ls_node_drop_engine(p);
    }
    ls_queue_look_again(&p->queue);
    ls_transport_tick(p);
    ls_locks_tick(p);
    ls_fitness_tick(p);
    const bool may_sync = ls_transparent_steps_tick(p);
    const bool has_settings = ls_shared_settings_tick(p);
    if (ls_change_tick(p) || may_sync || has_settings) {
        ls_state_check_sync(p);
    }
    /* An open stream survives a short partition, but not its client's reaction to error 1047, which
     * refuses ROLLBACK too: the other nodes would keep its locks. */
    ls_ready_follow(&p->recv->ready, minority && atomic_load(&p->streams.open) == 0);
}
