/* Creates and destroys the replication engine, and runs its event loop.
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
#include "gcomm/engine/early.h"
#include "gcomm/engine/eviction.h"
#include "gcomm/engine/flow.h"
#include "gcomm/engine/forming.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/joining.h"
#include "gcomm/engine/managed.h"
#include "gcomm/engine/minority.h"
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
#include "gcomm/engine/transition.h"
#include "gcomm/engine/trust.h"
#include "gcomm/engine/watchdog.h"
#include "gcomm/engine/written.h"
#include "wsrep/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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
    uint16_t raised_to = c->format > LS_RECORD_FORMAT_LOWEST ? c->format : 0;
    bool lowered = raised_to < e->identity.raised_to;
    if (lowered && !engine_retention_link_names(e, raised_to)) {
        return;
    }
    if (raised_to != e->identity.raised_to || !ls_uuid_equal(&c->group, &e->identity.group) ||
        c->epoch != e->identity.epoch || !ls_uuid_equal(&c->epoch_id, &e->identity.epoch_id)) {
        ls_mutex_lock(&e->identity_mutex);
        e->identity.raised_to = raised_to;
        e->identity.group = c->group;
        e->identity.epoch = c->epoch;
        e->identity.epoch_id = c->epoch_id;
        ls_mutex_unlock(&e->identity_mutex);
        /* An older release refuses the file if either of its slots is raised. */
        if (engine_recovery_write_identity(e) && lowered) {
            engine_recovery_write_identity(e);
        }
    }
    engine_retention_link_names(e, raised_to);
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
    struct ls_event ev = {0};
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
    if (e->new_params) {
        e->new_params = false;
        ev.type = LS_EV_PARAMS;
        ev.u.params = e->params;
        ev.u.params.isolated = e->isolated;
        ev.u.params.low_on_space = e->purge.low_on_disk;
        if (e->disk.full != NULL) {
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
        engine_step(e, &go);
    }
}

/* Makes this node non-primary first, and cuts its connections a little later. The other nodes
 * continue as soon as they lose the connections, and a client that sees their progress and then
 * writes here must find this node non-primary. */
static void follow_isolation(struct ls_engine *e)
{
    bool isolate = atomic_load(&e->isolate) || e->disk.full != NULL;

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

static void turn_end(void *ctx)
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
    engine_read_index_issue(e);
    if (atomic_load_explicit(&e->flow.requested, memory_order_relaxed)) {
        engine_flow_update(e); /* a pause begins at a tick and ends at once */
    }
    engine_peer_applied_turn(e);
    engine_managed_turn(e);
    engine_batching_yield(e);
    engine_submit_take_queue(e);
    if (!e->left) {
        feed_reports(e);
        engine_prefetch_collect(e);
    }
    if (e->turn_dirty && !e->left) {
        struct ls_event ev = {.type = LS_EV_FLUSH};
        e->turn_dirty = false;
        engine_step(e, &ev);
    }
    if (engine_actions_flush_log(e)) {
        engine_sync_request(e);
        engine_watchdog_disk_begin(e);
        engine_disk_full_check_log(e);
        engine_watchdog_disk_end(e);
    }
    if (e->disk.full != NULL && !e->isolated) {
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

static void tick(void *ctx)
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
        engine_eviction_tick(e);
        engine_disk_full_tick(e);
        engine_watchdog_disk_end(e);
        engine_flow_update(e);
        engine_peer_applied_update(e);
        engine_stats_publish_applied(e);
        engine_lag_tick(e);
        engine_reports_tick(e);
        engine_bulk_send_retry(e);
        update_guard(e);
        engine_minority_tick(e);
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
static void woken(void *ctx)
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
    engine_step(e, &ev);
}

static void *loop_thread(void *arg)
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

/* ---- creation and destruction ---- */

static const char *keep_string(struct ls_engine *e, size_t i, const char *s)
{
    e->strings[i] = s != NULL ? strdup(s) : NULL;
    LS_ASSERT(s == NULL || e->strings[i] != NULL);
    return e->strings[i];
}

/* Peers refuse a handshake with a control character. */
static const char *keep_name(struct ls_engine *e, size_t i, const char *name, const char *setting)
{
    bool replaced = false;

    keep_string(e, i, name);
    for (char *c = e->strings[i]; *c != '\0'; c++) {
        if (ls_text_is_control(*c)) {
            *c = '?';
            replaced = true;
        }
    }
    if (replaced) {
        ls_warn("%s has a control character, such as a tab or a line break. This node uses '%s' "
                "instead. Correct the setting",
                setting, e->strings[i]);
    }
    return e->strings[i];
}

static void copy_options(struct ls_engine *e, const struct ls_engine_options *opt)
{
    char name[LS_NAME_SIZE];

    e->opt = *opt;
    e->opt.data_dir = keep_string(e, 0, opt->data_dir);
    e->opt.cluster_name =
        keep_name(e, 1, opt->cluster_name, opt->no_data ? "--group" : "wsrep_cluster_name");
    ls_text_copy(name, sizeof(name), opt->node_name);
    e->opt.node_name = keep_name(e, 2, name, opt->no_data ? "--name" : "wsrep_node_name");
    e->opt.incoming = keep_string(e, 3, opt->incoming != NULL ? opt->incoming : "");
    e->opt.listen_addr = keep_string(e, 4, opt->listen_addr);
    e->opt.advertise = keep_string(e, 5, opt->advertise);
    e->opt.database_dir = keep_string(e, 6, opt->database_dir);
    e->opt.key_file = keep_string(e, 7, opt->key_file);
    e->retention.wanted = opt->retention;
    e->retention.limit_bytes = opt->log_bytes;
    memset(&e->opt.tls_files, 0, sizeof(e->opt.tls_files)); /* e->tls has its own copies */
    if (e->opt.max_pending == 0) {
        e->opt.max_pending = 1024;
    }
    if (e->opt.max_pending_bytes == 0) {
        e->opt.max_pending_bytes = UINT64_C(64) << 20;
    }
    e->params = opt->params;
    e->params.background_bytes = LS_LOG_LARGE_BYTES;
    e->sync_on = opt->params.sync_majority != 0;
}

enum ls_rc ls_engine_create(const struct ls_engine_options *opt,
                            const struct ls_engine_state *state, struct ls_engine **out,
                            struct ls_error *err)
{
    struct ls_engine *e;
    enum ls_rc rc;

    *out = NULL;
    if (opt->data_dir == NULL || opt->cluster_name == NULL || opt->node_name == NULL ||
        opt->listen_addr == NULL) {
        return ls_error_set(err, LS_E_INVAL,
                            "data directory, cluster, node name and listening "
                            "address must be given");
    }
    e = calloc(1, sizeof(*e));
    if (e == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for the replication engine");
    }
    copy_options(e, opt);
    ls_mutex_init(&e->mutex);
    ls_mutex_init(&e->identity_mutex);
    ls_cond_init(&e->submit.capacity);
    ls_cond_init(&e->submit.big_capacity);
    ls_cond_init(&e->submit.idle);
    ls_cond_init(&e->state);
    ls_cond_init(&e->applied_moved);
    e->applied_by_all = INT64_MAX;
    atomic_store(&e->applied_option, opt->want_applied);
    atomic_store(&e->applied_here, LS_SEQNO_UNDEFINED);
    e->submit.queue_tail = &e->submit.queue;
    e->applied_fed = -1;
    atomic_store(&e->applied, -1);
    atomic_store(&e->purge.stored_applied, INT64_MAX);
    atomic_store(&e->purge.stored_recorded, -1);
    engine_stream_init(e);
    engine_early_init(e);
    engine_managed_init(e);
    engine_flow_init(e);
    engine_batching_init(e);
    rc = opt->tls ? ls_tls_create(&opt->tls_files, &e->tls, err) : LS_OK;
    if (rc == LS_OK) {
        rc = engine_recovery_open(e, state, err);
    }
    if (rc != LS_OK) {
        ls_engine_destroy(e);
        return rc;
    }
    e->state_open = true; /* close it cleanly even if the engine never connects */
    e->stats.id = e->identity.id;
    e->stats.incarnation = e->identity.incarnation;
    *out = e;
    return LS_OK;
}

bool ls_engine_certificate_end(struct ls_engine *e, int64_t *at_s)
{
    *at_s = e->tls != NULL ? ls_tls_end_s(e->tls) : INT64_MAX;
    return *at_s != INT64_MAX;
}

enum ls_rc ls_engine_reload_tls(struct ls_engine *e, struct ls_error *err)
{
    if (e->tls == NULL) {
        return ls_error_set(err, LS_E_INVAL,
                            "there are no certificates to reload: this node's connections are not "
                            "encrypted (socket.ssl_key, socket.ssl_cert)");
    }
    return ls_tls_reload(e->tls, err);
}

static enum ls_rc create_net(struct ls_engine *e, struct ls_error *err)
{
    struct ls_net_options opt = {
        .cluster_name = e->opt.cluster_name,
        .node_name = e->opt.node_name,
        .id = e->identity.id,
        .incarnation = e->identity.incarnation,
        .listen_addr = e->opt.listen_addr,
        .listen_default = e->opt.listen_default,
        .advertise = e->opt.advertise,
        .segment = e->opt.segment,
        .site = e->opt.site,
        .compress = e->opt.compress,
        .connect_timeout_us = e->opt.time_wait_us,
        .handshake_timeout_us = e->opt.time_wait_us,
        /* Twice what the window of entries and the local submissions can fill. */
        .queue_limit_bytes = 2 * (size_t)(e->opt.max_pending_bytes + e->opt.params.window_bytes),
        .allow = e->opt.allow,
        .allow_ctx = e->opt.allow_ctx,
        .tls = e->tls,
        .tls_dynamic = e->opt.tls_dynamic,
        .sst = e->opt.sst,
    };
    struct ls_net_callbacks cb = engine_peers_callbacks;
    enum ls_rc rc;

    cb.ctx = e;
    rc = ls_net_create(e->loop, &opt, &cb, &e->net, err);
    if (rc == LS_OK) {
        rc = ls_net_listen(e->net, &e->stats.listen_port, err);
    }
    return rc;
}

static enum ls_rc create_loop(struct ls_engine *e, struct ls_error *err)
{
    enum ls_rc rc = ls_loop_create(&e->loop, err);

    if (rc == LS_OK) {
        rc = ls_timer_create(e->loop, tick, e, &e->timer);
    }
    if (rc == LS_OK) {
        rc = ls_async_create(e->loop, woken, e, &e->async);
    }
    if (rc == LS_OK) {
        rc = ls_hook_create(e->loop, turn_end, e, &e->hook);
    }
    if (rc == LS_OK) {
        rc = create_net(e, err);
    }
    return rc;
}

enum ls_rc ls_engine_connect(struct ls_engine *e, const char *const *peers, size_t count,
                             bool bootstrap, bool need_state, struct ls_error *err)
{
    enum ls_rc rc;

    if (e->started) {
        return ls_error_set(err, LS_E_EXISTS, "connected already");
    }
    e->bootstrap.requested = e->bootstrap.announce = bootstrap;
    e->need_state = need_state;
    rc = create_loop(e, err);
    if (rc == LS_OK) {
        rc = engine_recovery_create_core(e, err);
    }
    if (rc != LS_OK) {
        return rc;
    }
    if (bootstrap) {
        engine_recovery_prepare_bootstrap(e);
    }
    for (size_t i = 0; i < count; i++) {
        ls_net_know(e->net, peers[i]);
    }
    engine_forming_start(e, peers, count);
    engine_joining_start(e);
    engine_restart_start(e);
    engine_trust_tick(e);
    engine_config_changed(e); /* the members that the log knows are dialled, too */
    if (!engine_sync_start(e) || !engine_watchdog_start(e) ||
        !ls_thread_start(&e->thread, "ls-engine", loop_thread, e)) {
        return ls_error_set(err, LS_E_NOMEM,
                            "cannot start a thread: check the limits on memory and processes "
                            "(ulimit -u, TasksMax)");
    }
    e->started = true;
    return LS_OK;
}

enum ls_rc ls_engine_wait_primary(struct ls_engine *e, int64_t timeout_us, struct ls_error *err)
{
    int64_t due = ls_clock_us() + timeout_us;
    enum ls_rc rc = LS_OK;

    ls_mutex_lock(&e->mutex);
    while (!e->was_primary && !e->closed && rc == LS_OK) {
        if (timeout_us < 0) {
            ls_cond_wait(&e->state, &e->mutex);
        } else if (!ls_cond_wait_until(&e->state, &e->mutex, due)) {
            rc = LS_E_TIMEOUT;
        }
    }
    if (e->was_primary) {
        rc = LS_OK;
    } else if (e->closed) {
        rc = ls_error_set(err, LS_E_CLOSED, "%s", e->closed_text);
    } else {
        rc = ls_error_set(err, LS_E_TIMEOUT, "no primary component within %lld s: %s",
                          (long long)(timeout_us / 1000000), e->advice);
    }
    ls_mutex_unlock(&e->mutex);
    return rc;
}

void ls_engine_leave(struct ls_engine *e)
{
    ls_mutex_lock(&e->mutex);
    e->leave = true;
    ls_mutex_unlock(&e->mutex);
    engine_wake_loop(e);
}

void ls_engine_set_inconsistent(struct ls_engine *e)
{
    atomic_store(&e->inconsistent, true);
}

void ls_engine_isolate(struct ls_engine *e, bool on)
{
    atomic_store(&e->isolate, on); /* the next turn sees it */
}

void ls_engine_set_params(struct ls_engine *e, const struct ls_core_params *params)
{
    ls_mutex_lock(&e->mutex);
    e->params = *params;
    e->params.background_bytes = LS_LOG_LARGE_BYTES;
    e->new_params = true;
    ls_mutex_unlock(&e->mutex);
    engine_wake_loop(e);
}

const char *ls_engine_cluster_name(const struct ls_engine *e)
{
    return e->opt.cluster_name;
}

struct ls_log *ls_engine_log(struct ls_engine *e)
{
    return e->log;
}

void ls_engine_delivered(struct ls_engine *e, uint64_t index)
{
    atomic_store_explicit(&e->delivered, index, memory_order_relaxed);
}

void ls_engine_applied(struct ls_engine *e, int64_t seqno)
{
    atomic_store_explicit(&e->applied, seqno, memory_order_relaxed);
}

static void stop_threads(struct ls_engine *e)
{
    if (e->started) {
        atomic_store_explicit(&e->stop, true, memory_order_release);
        engine_wake_loop(e);
        ls_thread_join(e->thread);
        atomic_store(&e->watchdog.turn_us, 0);
        e->started = false;
    }
    engine_watchdog_stop(e);
    engine_sync_stop(e);
}

void ls_engine_destroy(struct ls_engine *e)
{
    bool clean;

    if (e == NULL) {
        return;
    }
    clean = e->state_open && !e->failed;
    stop_threads(e);
    if (e->net != NULL) {
        ls_net_destroy(e->net);
        e->net = NULL;
    }
    if (e->core != NULL) {
        ls_log_cancel_reads(e->log); /* they wake the loop */
        engine_finish(e, "the replication engine was stopped");
        engine_submit_fail_all(e, true);
    }
    engine_bulk_send_destroy(e);
    engine_bulk_recv_destroy(e);
    if (e->loop != NULL) {
        ls_loop_destroy(e->loop);
        e->loop = NULL;
    }
    engine_recovery_close(e, clean && !e->failed);
    if (e->core != NULL) {
        ls_core_destroy(e->core);
    }
    engine_submit_destroy(e);
    engine_stream_destroy(e);
    engine_early_destroy(e);
    engine_managed_destroy(e);
    engine_forming_destroy(e);
    engine_restart_destroy(e);
    ls_cond_destroy(&e->submit.capacity);
    ls_cond_destroy(&e->submit.big_capacity);
    ls_cond_destroy(&e->submit.idle);
    ls_cond_destroy(&e->state);
    ls_cond_destroy(&e->applied_moved);
    ls_mutex_destroy(&e->mutex);
    ls_mutex_destroy(&e->identity_mutex);
    ls_tls_destroy(e->tls);
    free(e->own);
    free(e->send_entries);
    free(e->submit.cancelled);
    for (size_t i = 0; i < sizeof(e->strings) / sizeof(e->strings[0]); i++) {
        free(e->strings[i]);
    }
    free(e);
}
