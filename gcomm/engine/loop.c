/* Runs the replication engine's event loop.
 *
 * In one turn of the loop, timers, wake-ups and messages feed the core as they come, each followed
 * by its actions. The end of the turn takes the queue of local submissions, passes on the
 * provider's progress, steps FLUSH, writes the log once, and then flushes the sockets. So
 * everything that arrives in one turn shares one write, one acknowledgement and one system call per
 * peer. */
#include "gcomm/engine/loop.h"

#include "gcomm/engine/actions.h"
#include "gcomm/engine/admin.h"
#include "gcomm/engine/batching.h"
#include "gcomm/engine/bootstrap.h"
#include "gcomm/engine/bulk_recv.h"
#include "gcomm/engine/bulk_send.h"
#include "gcomm/engine/corruption.h"
#include "gcomm/engine/disk_full.h"
#include "gcomm/engine/disks.h"
#include "gcomm/engine/early.h"
#include "gcomm/engine/flow.h"
#include "gcomm/engine/forming.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/joining.h"
#include "gcomm/engine/managed.h"
#include "gcomm/engine/peer_applied.h"
#include "gcomm/engine/peers.h"
#include "gcomm/engine/prefetch.h"
#include "gcomm/engine/purge.h"
#include "gcomm/engine/read_index.h"
#include "gcomm/engine/recovery.h"
#include "gcomm/engine/reports.h"
#include "gcomm/engine/restart.h"
#include "gcomm/engine/retention.h"
#include "gcomm/engine/stats.h"
#include "gcomm/engine/stream.h"
#include "gcomm/engine/submit.h"
#include "gcomm/engine/sync.h"
#include "gcomm/engine/trust.h"
#include "gcomm/engine/watchdog.h"
#include "gcomm/engine/written.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- an early loss of quorum (rule 11) ---- */

/* Detects that this node is on the minority side of a partition, long before its view turns
 * non-primary (rule 11). The server then refuses new statements, which could only wait and end with
 * an unknown outcome.
 *
 * Silence alone proves nothing. The other nodes may be electing a leader, or be stalled on their
 * disks or CPUs. Waiting is best then, because the cluster does not continue without this node. So
 * after a short silence the network is checked, and a peer counts as gone only if its machine
 * acknowledges nothing or there is no connection to it. */

constexpr int64_t DOUBT_US = 200'000; /* two heartbeats */
constexpr int64_t DECISION_US =
    800'000; /* with a heartbeat before and some ticks: within a second */

struct question {
    struct ls_net *net;
    int64_t limit_us;
};

static bool reaches(void *ctx, const struct ls_uuid *peer)
{
    const struct question *q = ctx;

    return ls_net_reaches(q->net, peer, q->limit_us);
}

/* An evs.suspect_timeout above its default indicates a network with outages, so the limit grows by
 * the same factor. */
static int64_t decision_us(struct ls_engine *e)
{
    ls_mutex_lock(&e->mutex);
    double times = (double)e->params.suspect_us / LS_CORE_SUSPECT_US;
    ls_mutex_unlock(&e->mutex);
    return times > 1 ? (int64_t)(times * DECISION_US) : DECISION_US;
}

/* At each tick. */
static void check_minority(struct ls_engine *e)
{
    struct ls_core_status st;

    if (!e->open) {
        return; /* keep the value until the server has seen the non-primary view */
    }
    ls_core_get_status(e->core, &st);
    atomic_store_explicit(&e->in_touch, st.in_touch, memory_order_relaxed);
    if (st.unbacked_us < DOUBT_US) {
        e->minority = false;
        return;
    }
    int64_t limit_us = decision_us(e);
    struct question q = {.net = e->net, .limit_us = limit_us - DOUBT_US};
    e->minority = ls_core_is_minority(e->core, reaches, &q) && st.unbacked_us >= limit_us;
}

bool ls_engine_is_in_touch(struct ls_engine *e)
{
    return atomic_load_explicit(&e->in_touch, memory_order_relaxed);
}

/* ---- the page cache ---- */

/* Evicts the log segments of a write burst from the page cache (gcomm/log/cache.c), one at a time
 * on a thread of the loop's pool. */

static void evict(void *arg)
{
    struct ls_engine *e = arg;

    ls_log_evict(e->evicting);
}

static void evict_burst(struct ls_engine *e);

static void evicted(void *arg)
{
    struct ls_engine *e = arg;

    e->evicting = NULL;
    evict_burst(e);
}

static void evict_burst(struct ls_engine *e)
{
    if (e->left || e->evicting != NULL || !ls_log_has_burst(e->log)) {
        return;
    }
    uint64_t needed = ls_core_needed_index(e->core, 0);
    uint64_t cursor = engine_stream_taken(e).cursor;

    e->evicting = ls_log_take_burst(e->log, cursor < needed ? cursor : needed);
    if (e->evicting != NULL && ls_loop_work(e->loop, evict, evicted, e) != LS_OK) {
        ls_log_unpin(e->evicting);
        e->evicting = NULL;
    }
}

/* ---- the loop ---- */

void engine_wake_loop(struct ls_engine *e)
{
    if (e->async != NULL) {
        ls_async_send(e->async);
    }
}

void engine_step(struct ls_engine *e, struct ls_event *ev)
{
    if (e->left) {
        return;
    }
    ev->now_us = e->now_us = ls_clock_us();
    ls_core_step(e->core, ev);
    if (ev->type != LS_EV_FLUSH && ev->type != LS_EV_TICK) {
        e->turn_dirty = true;
    }
    engine_read_index_withdraw(e);
    engine_actions_perform(e);
    ls_core_actions_done(e->core);
    engine_read_index_publish(e);
}

void engine_finish(struct ls_engine *e, const char *text)
{
    if (!e->left) {
        engine_written_drain(e); /* if it fails, it finishes the engine itself */
    }
    if (e->left) {
        return;
    }
    struct ls_stream_event ev = {.type = LS_STREAM_LEFT, .failed = e->failed};
    if (engine_corruption_found(e)) {
        ev.failed = e->failed || !e->log_shortened;
        text = LOG_DAMAGED;
    }
    e->left = true;
    e->left_us = e->now_us;
    ls_mutex_lock(&e->mutex);
    e->open = false;
    e->closed = true;
    snprintf(e->closed_text, sizeof(e->closed_text), "%s", text);
    engine_submit_wake_all(e);
    ls_cond_broadcast(&e->state);
    ls_mutex_unlock(&e->mutex);
    engine_submit_fail_all(e, false);
    engine_read_index_fail(e);
    engine_early_abandon(e);
    snprintf(ev.text, sizeof(ev.text), "%s", text);
    engine_stream_put(e, &ev, NULL);
}

void engine_fail(struct ls_engine *e, const char *what, const struct ls_error *err)
{
    char text[240];

    if (e->failed) {
        return;
    }
    e->failed = true;
    ls_error_log("%s: %s. This node cannot keep what it acknowledges and leaves the cluster. Check "
                 "the disk and restart the server",
                 what, err->text);
    snprintf(text, sizeof(text), "%s", what);
    engine_finish(e, text);
}

/* ---- turns ---- */

static void feed_reports(struct ls_engine *e)
{
    uint64_t delivered = atomic_load_explicit(&e->delivered, memory_order_relaxed);
    int64_t applied = atomic_load_explicit(&e->applied, memory_order_relaxed);

    if (delivered != e->delivered_fed) {
        struct ls_event ev = {.type = LS_EV_DELIVERED, .u.index = delivered};
        e->delivered_fed = delivered;
        engine_step(e, &ev);
    }
    if (applied != e->applied_fed) {
        struct ls_event ev = {.type = LS_EV_APPLIED, .u.seqno = applied};
        e->applied_fed = applied;
        engine_step(e, &ev);
    }
}

/* Follows a changed configuration: updates the members to redial, the identity file, and whose flow
 * control requests count. */
void engine_config_changed(struct ls_engine *e)
{
    struct ls_core_status st;
    const struct ls_config *c;

    e->config_dirty = false;
    ls_core_get_status(e->core, &st);
    c = st.config;
    if (c == NULL || c->count == 0) {
        return;
    }
    engine_joining_set_members(e, c);
    engine_restart_config_changed(e);
    engine_trust_config_changed(e);
    engine_reports_changed(e);
    bool lowered = c->format < e->identity.raised_to;
    if (c->format != e->identity.raised_to || !ls_uuid_equal(&c->group, &e->identity.group) ||
        c->epoch != e->identity.epoch || !ls_uuid_equal(&c->epoch_id, &e->identity.epoch_id)) {
        ls_mutex_lock(&e->identity_mutex);
        e->identity.raised_to = c->format;
        e->identity.group = c->group;
        e->identity.epoch = c->epoch;
        e->identity.epoch_id = c->epoch_id;
        ls_mutex_unlock(&e->identity_mutex);
        /* The previous release refuses the file if either of its slots is raised. */
        if (engine_recovery_write_identity(e) && lowered) {
            engine_recovery_write_identity(e);
        }
    }
    engine_flow_update(e);
}

/* Applies new parameters. If log.sync changes, the durable mark is cleared on disk first: with
 * log.sync=none the core commits entries that are not on disk, and a node that has lost them must
 * not vote as if it held them. */
static void apply_params(struct ls_engine *e, struct ls_event *ev)
{
    bool sync_on = ev->u.params.sync_majority != 0;

    if (sync_on != e->sync_on) {
        ls_mutex_lock(&e->identity_mutex);
        e->mark_from = sync_on ? e->last_appended : UINT64_MAX;
        e->identity.durable_index = 0;
        ls_mutex_unlock(&e->identity_mutex);
        e->config_dirty = true; /* for the last members (rule 55) */
        e->sync_asked = 0;      /* sync the existing entries too */
        engine_recovery_write_identity(e);
    }
    engine_step(e, ev);
    e->sync_on = sync_on;
}

static void take_requests(struct ls_engine *e)
{
    struct ls_event ev = {};
    uint64_t *ids = NULL;
    size_t count = 0;
    bool leave;

    ls_mutex_lock(&e->mutex);
    leave = e->leave && e->leave_due_us == 0;
    if (e->submit.cancelled_count > 0) {
        ids = e->submit.cancelled;
        count = e->submit.cancelled_count;
        e->submit.cancelled = NULL;
        e->submit.cancelled_count = e->submit.cancelled_cap = 0;
    }
    uint8_t grade = e->sync_on ? atomic_load_explicit(&e->sync.grade, memory_order_relaxed) : 0;

    if (e->new_params || grade != e->sync.told_grade) {
        e->new_params = false;
        e->sync.told_grade = grade;
        ev.type = LS_EV_PARAMS;
        ev.u.params = e->params;
        ev.u.params.sync_grade = grade;
        ev.u.params.isolated = e->isolated;
        ev.u.params.low_on_space = e->purge.low_on_disk;
        if (e->disk.full != 0) {
            /* These options may be wanted after a manual isolation. With a full disk they must not
             * apply: the other nodes continue without this one. */
            ev.u.params.ignore_quorum = ev.u.params.ignore_sb = 0;
        }
    }
    ls_mutex_unlock(&e->mutex);
    if (ev.type == LS_EV_PARAMS) {
        apply_params(e, &ev);
    }
    for (size_t i = 0; i < count; i++) {
        struct ls_event cancel = {.type = LS_EV_CANCEL, .u.submit = {.id = ids[i]}};
        engine_step(e, &cancel);
    }
    free(ids);
    if (leave && !e->left) {
        struct ls_event go = {.type = LS_EV_LEAVE, .u.inconsistent = atomic_load(&e->inconsistent)};
        e->leave_due_us = e->now_us + LEAVE_LIMIT_US;
        if (go.u.inconsistent) {
            engine_disks_announce(e);
        }
        engine_step(e, &go);
    }
}

/* Makes this node non-primary first, and cuts its connections a little later. The other nodes
 * continue as soon as they lose the connections, and a client that sees their progress and then
 * writes here must find this node non-primary. */
static void follow_isolation(struct ls_engine *e)
{
    bool isolate = atomic_load(&e->isolate) || e->disk.full != 0;

    if (isolate != e->isolated) {
        e->isolated = isolate;
        e->cut_us = e->now_us + ISOLATE_AHEAD_US;
        ls_mutex_lock(&e->mutex);
        e->new_params = true;
        ls_mutex_unlock(&e->mutex);
    }
    if (!e->isolated || e->now_us >= e->cut_us) {
        ls_net_isolate(e->net, e->isolated);
    }
}

void engine_loop_turn_end(void *ctx)
{
    struct ls_engine *e = ctx;

    engine_watchdog_turn(e);
    if (atomic_load_explicit(&e->stop, memory_order_acquire)) {
        ls_loop_stop(e->loop);
    }
    if (!e->isolated && atomic_load_explicit(&e->isolate, memory_order_relaxed)) {
        follow_isolation(e); /* before the write-sets that were submitted after the request */
    }
    take_requests(e);
    engine_admin_take(e);
    engine_written_collect(e);
    engine_sync_collect(e);
    engine_stream_limit(e);
    engine_read_index_issue(e);
    if (atomic_load_explicit(&e->flow.requested, memory_order_relaxed)) {
        engine_flow_update(e); /* a pause begins at a tick and ends at once */
    }
    engine_peer_applied_turn(e);
    engine_peer_commits_turn(e);
    engine_managed_turn(e);
    const uint64_t held_from = engine_batching_take(e);
    if (!e->left) {
        feed_reports(e);
        engine_prefetch_collect(e);
    }
    if (e->turn_dirty && !e->left) {
        struct ls_event ev = {.type = LS_EV_FLUSH, .u.index = held_from};
        e->turn_dirty = false;
        engine_step(e, &ev);
    }
    engine_batching_end_turn(e);
    if (held_from == 0 && engine_actions_flush_log(e)) {
        engine_sync_request(e);
        engine_watchdog_disk_begin(e);
        engine_disk_full_check_log(e);
        engine_watchdog_disk_end(e);
    }
    if (e->disk.full != 0 && !e->isolated) {
        follow_isolation(e);
        take_requests(e); /* the next turn may bring more than fits on the disk */
    }
    if (e->config_dirty) {
        engine_config_changed(e);
    }
    ls_net_flush(e->net);
    engine_stats_publish(e);
}

static void housekeeping(struct ls_engine *e)
{
    e->housekeeping_us = e->now_us + HOUSEKEEPING_US;
    ls_log_age(e->log);
    engine_watchdog_disk_begin(e);
    engine_purge_log(e);
    engine_watchdog_disk_end(e);
    engine_bulk_recv_expire(e);
    if (e->tls != NULL && e->now_us >= e->tls_check_us) {
        if (e->tls_check_us != 0) { /* the start has logged it */
            ls_tls_tell_end(e->tls);
        }
        e->tls_check_us = e->now_us + DAY_US;
    }
    if (e->opt.chore != NULL) {
        e->opt.chore(e->opt.chore_ctx);
    }
    if (e->open) {
        e->wait_logged_us = 0;
        return;
    }
    engine_peers_update_advice(e);
    engine_actions_follow_seen(e);
    if (e->now_us >= e->progress_us) {
        e->progress_us = e->now_us + PROGRESS_US;
        engine_peers_log_waiting(e);
    }
}

/* Enforces the allow list in a primary component, once the server can be asked for it. */
static void update_guard(struct ls_engine *e)
{
    bool known = e->opt.allow_counts == NULL || e->opt.allow_counts(e->opt.allow_ctx);
    bool on = e->open && known;

    if (!on || !e->config_dirty) { /* only once the network has the current members */
        ls_net_guard(e->net, on);
    }
}

/* Ticks are most of what an idle node does. */
static void pace_ticks(struct ls_engine *e)
{
    if (e->last_appended != e->idle.appended || !e->open || e->isolated) {
        e->idle.appended = e->last_appended;
        e->idle.since_us = e->now_us;
    }
    bool idle = e->now_us - e->idle.since_us >= HOUSEKEEPING_US;
    if (idle != e->idle.slowed) {
        e->idle.slowed = idle;
        ls_timer_start(e->timer, idle ? IDLE_TICK_US : TICK_US, idle ? IDLE_TICK_US : TICK_US);
    }
}

void engine_loop_tick(void *ctx)
{
    struct ls_engine *e = ctx;
    struct ls_event ev = {.type = LS_EV_TICK};

    e->now_us = ls_clock_us();
    if (!e->cut_off) {
        follow_isolation(e);
    }
    pace_ticks(e);
    engine_corruption_tick(e);
    engine_trust_tick(e);
    engine_transition_tick(e);
    engine_peers_report_resent(e);
    engine_step(e, &ev);
    e->turn_dirty = true;
    engine_bootstrap_tick(e);
    engine_forming_tick(e);
    engine_restart_tick(e);
    engine_joining_tick(e);
    if (!e->left && e->leave_due_us != 0 && e->now_us >= e->leave_due_us) {
        engine_finish(e, "left without confirmation from the cluster");
    }
    if (e->left && !e->cut_off && (e->failed || e->now_us >= e->left_us + LINGER_US)) {
        e->cut_off = true;
        ls_net_isolate(e->net, true);
    }
    if (!e->left) {
        engine_watchdog_disk_begin(e);
        engine_retention_tick(e);
        engine_purge_check_space(e);
        engine_purge_continue(e);
        evict_burst(e);
        engine_disk_full_tick(e);
        engine_watchdog_disk_end(e);
        engine_flow_update(e);
        engine_batching_tick(e);
        engine_peer_applied_update(e);
        engine_stats_publish_applied(e);
        engine_lag_tick(e);
        engine_reports_tick(e);
        engine_bulk_send_retry(e);
        update_guard(e);
        check_minority(e);
        if (e->opt.tick != NULL) {
            e->opt.tick(e->opt.chore_ctx, e->minority);
        }
        if (e->opt.watch != NULL && e->now_us >= e->watch_us) {
            e->watch_us = e->now_us + WATCH_US;
            e->opt.watch(e->opt.chore_ctx);
        }
        if (e->now_us >= e->housekeeping_us) {
            housekeeping(e);
        }
    }
}

/* Nothing to do: turn_end() follows every wake-up. */
void engine_loop_woken(void *ctx)
{
}

void engine_join(struct ls_engine *e, const struct ls_uuid *fetch_from)
{
    struct ls_event ev = {.type = LS_EV_JOIN};
    bool in_ddl = e->evidence.data.interrupted_ddl;

    ev.u.join.interrupted_ddl = in_ddl && e->plan.log_usable;
    ev.u.join.need_state = e->need_state || in_ddl || (!e->plan.log_usable && !e->opt.no_data);
    ev.u.join.fetch_from = ev.u.join.need_state ? ls_uuid_zero : *fetch_from;
    ev.u.join.take_over = engine_bootstrap_takes_over(e);
    engine_joining_update_abstention(e);
    engine_step(e, &ev);
}

void *engine_loop_thread(void *arg)
{
    struct ls_engine *e = arg;

    e->now_us = ls_clock_us();
    engine_watchdog_turn(e);
    e->progress_us = e->now_us + PROGRESS_US;
    if (e->bootstrap.requested) {
        engine_bootstrap_start(e);
    } else if (!engine_forming_is_active(e)) {
        engine_join(e, &ls_uuid_zero);
    }
    engine_retention_tick(e); /* before a write-set arrives: it may begin an encrypted segment */
    ls_timer_start(e->timer, TICK_US, TICK_US);
    ls_loop_run(e->loop);
    return NULL;
}
