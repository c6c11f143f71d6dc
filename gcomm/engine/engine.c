/* Creates, connects and destroys the replication engine. */
#include "gcomm/engine/applier_wait.h"
#include "gcomm/engine/bulk_recv.h"
#include "gcomm/engine/bulk_send.h"
#include "gcomm/engine/early.h"
#include "gcomm/engine/flow.h"
#include "gcomm/engine/forming.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/joining.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/managed.h"
#include "gcomm/engine/peers.h"
#include "gcomm/engine/recovery.h"
#include "gcomm/engine/restart.h"
#include "gcomm/engine/stream.h"
#include "gcomm/engine/submit.h"
#include "gcomm/engine/sync.h"
#include "gcomm/engine/trust.h"
#include "gcomm/engine/watchdog.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *keep_string(struct ls_engine *e, size_t i, const char *s)
{
    e->strings[i] = s != NULL ? ls_strdup(s) : NULL;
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
    engine_applier_wait_init(e);
    engine_flow_init(e);
    e->batching.cpus = ls_thread_cpu_count();
    ls_engine_allow_batching(e, opt->allows_batching);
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
    e->stats.format = e->identity.raised_to; /* until the core has a configuration */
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
    uint16_t port = 0;
    enum ls_rc rc;

    cb.ctx = e;
    rc = ls_net_create(e->loop, &opt, &cb, &e->net, err);
    if (rc == LS_OK) {
        rc = ls_net_listen(e->net, &port, err);
    }
    ls_mutex_lock(&e->mutex); /* the status is read from the engine's creation on */
    e->stats.listen_port = port;
    ls_mutex_unlock(&e->mutex);
    return rc;
}

static enum ls_rc create_loop(struct ls_engine *e, struct ls_error *err)
{
    enum ls_rc rc = ls_loop_create(&e->loop, err);

    if (rc == LS_OK) {
        rc = ls_timer_create(e->loop, engine_loop_tick, e, &e->timer);
    }
    if (rc == LS_OK) {
        rc = ls_async_create(e->loop, engine_loop_woken, e, &e->async);
    }
    if (rc == LS_OK) {
        rc = ls_hook_create(e->loop, engine_loop_turn_end, e, &e->hook);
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
        !ls_thread_start(&e->thread, "ls-engine", engine_loop_thread, e)) {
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
    engine_applier_wait_destroy(e);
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
