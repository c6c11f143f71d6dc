/* Life of the provider: init, connect, disconnect, free. A provider lives as long as the process;
 * connect and disconnect may be repeated (trap 3), each connection has an engine of its own. */
#include "plugin/provider/node/node.h"

#include "plugin/provider/mariadb/innodb.h"
#include "plugin/provider/mariadb/server.h"

#include "gcomm/log/identity.h"
#include "gcomm/log/log.h"
#include "gcomm/options/cluster_url.h"
#include "gcomm/options/engine_options.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/process.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define START_POLL_US 500000
#define INDEX_KEYS_MANY 8000000 /* some 300 MiB */
#define CUT_PATIENCE_US 60000000
#define INDEX_TELL_US 600000000

static _Atomic(wsrep_log_cb_t) server_logger;

static void log_to_server(enum ls_logger_level level, const char *text)
{
    wsrep_log_cb_t logger = atomic_load(&server_logger);
    if (logger != NULL) {
        logger((wsrep_log_level_t)level, text);
    }
}

struct ls_engine *ls_node_use_engine(struct ls_provider *p)
{
    atomic_fetch_add(&p->engine_users, 1);
    struct ls_engine *e = atomic_load(&p->engine);
    if (e == NULL) {
        atomic_fetch_sub(&p->engine_users, 1);
    }
    return e;
}

void ls_node_drop_engine(struct ls_provider *p)
{
    /* The lock is only needed when somebody waits to take the engine down. */
    if (atomic_fetch_sub(&p->engine_users, 1) == 1 && atomic_load(&p->engine) == NULL) {
        ls_mutex_lock(&p->lock);
        ls_cond_broadcast(&p->changed);
        ls_mutex_unlock(&p->lock);
    }
}

/* ---- init ---- */

static void copy_server(struct ls_server_args *s, const struct wsrep_init_args *args)
{
    s->app_ctx = args->app_ctx;
    s->logger = args->logger_cb;
    s->connected = args->connected_cb;
    s->view = args->view_cb;
    s->sst_request = args->sst_request_cb;
    s->apply = args->apply_cb;
    s->sst_donate = args->sst_donate_cb;
    s->synced = args->synced_cb;
    s->node_name = strdup(args->node_name != NULL ? args->node_name : "");
    s->incoming = strdup(args->node_incoming != NULL ? args->node_incoming : "");
    s->data_dir = strdup(args->data_dir != NULL ? args->data_dir : ".");
    LS_ASSERT(s->node_name != NULL && s->incoming != NULL && s->data_dir != NULL);
    s->proto_ver = args->proto_ver;
    s->start_position = (struct ls_gtid){.seqno = LS_SEQNO_UNDEFINED};
    if (args->state_id != NULL) {
        s->start_position.uuid = ls_uuid_from_wsrep(&args->state_id->uuid);
        s->start_position.seqno = args->state_id->seqno;
    }
}

/* Values that hot paths read without the lock, and those that the engine must hear of. */
void ls_set_option_take_settings(struct ls_provider *p)
{
    struct ls_provider_settings s;

    ls_provider_options_get(p->options, &s);
    ls_mutex_lock(&p->lock);
    p->settings = s;
    ls_mutex_unlock(&p->lock);
    atomic_store(&p->max_ws_size, (uint64_t)s.max_ws_size);
    atomic_store(&p->optimistic_pa, s.cert_optimistic_pa);
    ls_logger_set_level(s.debug ? LS_LOGGER_DEBUG : LS_LOGGER_INFO);
}

static void init_parts(struct ls_provider *p, int64_t position)
{
    ls_mutex_init(&p->lock);
    ls_cond_init(&p->changed);
    ls_monitor_init(&p->commit, position);
    ls_monitor_init(&p->apply, position);
    ls_queue_init(&p->queue);
    ls_trx_table_init(&p->trxs);
    ls_trx_table_init(&p->tois);
    ls_pending_init(&p->pending);
    ls_conflicts_init(&p->conflicts);
    ls_backoff_init(&p->backoff);
    ls_ready_init(&p->ready);
    ls_votes_init(&p->votes);
    atomic_store(&p->delivered_seqno, position);
    atomic_store(&p->shown_position, -2);
    atomic_store(&p->counters.reset_ns, ls_clock_ns());
    p->skip_upto = position;
}

/* Where this node starts from, and when that is not what its files say, why and what comes of it.
 * A bare start is told of without a warning: the server's suites do it, and count warnings. */
static void tell_position(const struct ls_saved_state_found *found, const struct ls_gtid *given,
                          const struct ls_gtid *position, bool half)
{
    const struct ls_gtid *file = &found->state.position;
    bool asked = given->seqno >= 0 && !ls_uuid_is_zero(&given->uuid);

    ls_info("Start position: %s:%lld%s", LS_UUID_STR(&position->uuid), (long long)position->seqno,
            found->missing ? " (there is no grastate.dat)" : "");
    if (ls_uuid_is_zero(&file->uuid)) {
        return;
    }
    if (asked && !ls_uuid_equal(&given->uuid, &file->uuid)) {
        ls_warn("grastate.dat is of the history %s, but the database of %s: one of them is another "
                "cluster's. Neither position is believed, the data come from another member",
                LS_UUID_STR(&file->uuid), LS_UUID_STR(&given->uuid));
    } else if (asked && file->seqno >= 0 && given->seqno != file->seqno) {
        ls_info("grastate.dat has the position %lld, the database stands at %lld: what counts is "
                "the database",
                (long long)file->seqno, (long long)given->seqno);
    } else if (!asked && file->seqno < 0 && half) {
        ls_info("A state transfer into the data directory was broken off: this node will take "
                "another full copy of the data from another member (SST)");
    } else if (!asked && file->seqno < 0) {
        ls_info("This node did not end cleanly, and the server was started without "
                "--wsrep_start_position, so its position is not known: it will take a full copy of "
                "the data from another member (SST). To spare that, start it with the position "
                "that mariadbd --wsrep-recover prints");
    }
}

/* The mark of the scripts that copy files into the data directory. They remove it in the end. */
static bool is_half_copied(const struct ls_provider *p)
{
    char path[PATH_MAX];
    int n = snprintf(path, sizeof(path), "%s/sst_in_progress", p->server.data_dir);

    return n > 0 && (size_t)n < sizeof(path) && ls_file_exists(path);
}

static void begin_half(struct ls_provider *p, const struct ls_grastate *found,
                       const struct ls_gtid *at)
{
    struct ls_grastate s = {.position = {at->uuid, LS_SEQNO_UNDEFINED},
                            .safe_to_bootstrap = found->safe_to_bootstrap};
    const struct ls_gtid *ddl = &found->ddl;

    ls_warn(
        "This node died in the middle of a statement that runs on all nodes (DDL, seqno %lld; the "
        "database stands at %lld): it takes the data of a member that has the statement whole. If "
        "all died in it, one of them runs it again and the others copy its data",
        (long long)ddl->seqno, (long long)at->seqno);
    p->half_upto = ddl->seqno;
    atomic_store(&p->half, true);
    ls_saved_state_mark_ddl(p->saved, ddl, NULL);
    ls_saved_state_set(p->saved, &s, NULL);
}

void ls_node_settle_ddl(struct ls_provider *p)
{
    if (atomic_exchange(&p->half, false)) {
        ls_saved_state_mark_safe(p->saved, NULL);
    }
}

static enum ls_rc open_state(struct ls_provider *p, const struct ls_provider_settings *s,
                             struct ls_gtid *position, struct ls_error *err)
{
    struct ls_saved_state_found found;
    enum ls_rc rc = ls_saved_state_open(s->base_dir, &p->saved, &found, err);
    bool half;

    if (rc != LS_OK) {
        return rc;
    }
    half = is_half_copied(p);
    if (half) {
        found.state.unnamed = false; /* the storage engine's word is for half of the data then */
    }
    p->saved_missing = p->brought = found.missing;
    p->ended_clean = found.state.position.seqno >= 0;
    if (p->server.start_position.seqno < 0 && found.state.position.seqno < 0 && !half &&
        (found.state.unnamed || !ls_uuid_is_zero(ls_uuid_is_zero(&found.state.position.uuid)
                                                     ? &found.state.ddl.uuid
                                                     : &found.state.position.uuid))) {
        (void)ls_recover_position(p, &p->server.start_position);
    }
    *position = ls_grastate_start_position(&found.state, &p->server.start_position);
    p->history = ls_grastate_history(&found.state, &p->server.start_position);
    if (ls_grastate_is_half(&found.state, &p->server.start_position)) {
        *position = p->server.start_position;
        begin_half(p, &found.state, position);
    } else if (position->seqno >= 0 && ls_uuid_is_zero(&found.state.position.uuid)) {
        /* the statement was through when the process died */
        struct ls_grastate now = {.position = {position->uuid, LS_SEQNO_UNDEFINED},
                                  .safe_to_bootstrap = found.state.safe_to_bootstrap};
        ls_saved_state_set(p->saved, &now, NULL);
    }
    tell_position(&found, &p->server.start_position, position, half);
    return LS_OK;
}

wsrep_status_t ls_init_provider(wsrep_t *self, const struct wsrep_init_args *args)
{
    struct ls_provider *p = ls_node_of(self);
    struct ls_provider_settings settings;
    struct ls_gtid position = {.seqno = LS_SEQNO_UNDEFINED};
    struct ls_error err = {0};

    copy_server(&p->server, args);
    ls_innodb_find(p);
    atomic_store(&server_logger, args->logger_cb);
    ls_logger_set_sink(log_to_server);
    ls_info("Lockstep %s, interface version %s", LS_VERSION, WSREP_INTERFACE_VERSION);
    enum ls_rc rc =
        ls_provider_options_create(p->server.data_dir, args->node_address, &p->options, &err);
    if (rc == LS_OK) {
        rc = ls_provider_options_load(p->options, args->options != NULL ? args->options : "", &err);
    }
    if (rc == LS_OK) {
        ls_provider_options_get(p->options, &settings);
        rc = open_state(p, &settings, &position, &err);
    }
    if (rc != LS_OK) {
        ls_error_log("The provider cannot start: %s", err.text);
        return WSREP_NODE_FAIL;
    }
    init_parts(p, position.seqno);
    p->initialized = true;
    ls_export_open(p);
    ls_set_option_take_settings(p);
    ls_provider_options_set_hook(p->options, ls_set_option_hook, p);
    return WSREP_OK;
}

/* ---- connect ---- */

/* Founded on half a copy a cluster would replace the whole data of the others by that. Who writes
 * safe_to_bootstrap is believed, but not against that mark. */
static enum ls_rc check_bootstrap(struct ls_provider *p, struct ls_error *err)
{
    bool known = ls_monitor_position(&p->apply) >= 0;
    struct ls_grastate s;
    const char *why;

    ls_saved_state_get(p->saved, &s);
    if (!known && is_half_copied(p)) {
        why = "a state transfer into its data directory has not come to its end, so what is there "
              "may be half a copy. Bootstrap a node that has a position, and start this one as "
              "usual. If you know that its data are whole, remove the file sst_in_progress first";
    } else if (s.safe_to_bootstrap || p->saved_missing) {
        return LS_OK;
    } else if (known || !ls_uuid_is_zero(&s.position.uuid)) {
        why = "it was not the last one to leave, so others may have newer data. Bootstrap the node "
              "with the highest seqno; if that is this one, set safe_to_bootstrap: 1 in "
              "grastate.dat";
    } else {
        why = "grastate.dat has no position (it ended in the middle of a state transfer or of a "
              "statement, or its data differed), so its data may not be whole. Bootstrap a node "
              "that has one, and start this one as usual. If there is no other, and a new cluster "
              "is to have what is here, set safe_to_bootstrap: 1 in grastate.dat";
    }
    return ls_error_set(err, LS_E_INVAL,
                        "It may not be safe to bootstrap the cluster from this node: %s", why);
}

/* A server that starts takes no connections: `systemctl status` is where its status can be read. */
static void tell_wait(struct ls_provider *p)
{
    struct ls_engine *e = p->was_primary ? NULL : ls_node_use_engine(p);
    struct ls_engine_stats stats;

    if (e == NULL) {
        return;
    }
    ls_engine_get_stats(e, &stats);
    ls_node_drop_engine(p);
    p->was_primary = stats.primary;
    if (stats.primary) {
        ls_server_tell_manager("a member of the primary component");
    } else if (stats.waiting_for[0] != '\0') {
        ls_server_tell_manager(stats.waiting_for);
    }
}

/* The server says so itself only from the moment on in which its script runs. */
static void extend_start(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool copying = p->sst.active && !atomic_load(&p->engines_up);
    ls_mutex_unlock(&p->lock);
    if (copying) {
        ls_server_extend_start();
    }
}

/* A member whose link is slower than the others write lacks part of the log itself, and they keep
 * all keys above that. Memory is as short as a disk then: who is far behind is not waited for. */
static void watch_index(struct ls_provider *p)
{
    uint64_t keys = atomic_load(&p->counters.cert_index_size);
    int64_t cut = atomic_load(&p->counters.cert_cut);
    int64_t now_us = ls_clock_us();
    struct ls_engine *e = ls_node_use_engine(p);

    /* One huge transaction takes all others some time, too. */
    bool held_up = keys > INDEX_KEYS_MANY && cut < p->delivered_then;
    if (now_us - p->delivered_then_us >= CUT_PATIENCE_US) {
        p->delivered_then_us = now_us;
        p->delivered_then = p->delivered_now;
        p->delivered_now = atomic_load(&p->delivered_seqno);
    }
    if (e != NULL) {
        ls_engine_set_short(e, held_up);
        ls_node_drop_engine(p);
    }
    if (held_up && now_us >= p->index_told_us + INDEX_TELL_US) {
        p->index_told_us = now_us;
        ls_warn("the index of the group's keys has grown to %llu million entries, because some "
                "member is far behind (lockstep_member_table has its lag): it is not waited for "
                "any more, and its own writes get deadlock errors until it has caught up",
                (unsigned long long)(keys / 1000000));
    }
}

static void once_a_second(void *ctx)
{
    tell_wait(ctx);
    extend_start(ctx);
    ls_lag_check(ctx);
    ls_ist_log_progress(ctx);
    ls_node_storage_watch(ctx);
    watch_index(ctx);
}

static void reading(void *ctx)
{
    (void)ctx;
    ls_server_extend_start();
}

static void often(void *ctx)
{
    ls_set_option_watch_willing(ctx);
    ls_lag_watch(ctx);
    ls_votes_ask_again(ctx);
}

static void tick(void *ctx, bool crowded, bool minority)
{
    struct ls_provider *p = ctx;

    ls_queue_look_again(&p->queue, crowded);
    ls_ready_follow(&p->ready, minority);
}

/* Before the server's engines are up it cannot read its table, and allows everybody. */
static bool allow_counts(void *ctx)
{
    struct ls_provider *p = ctx;

    return atomic_load(&p->engines_up);
}

static void fill_engine_options(struct ls_provider *p, const struct ls_provider_settings *s,
                                const char *cluster_name, struct ls_engine_options *o)
{
    ls_settings_fill_engine(s, o);
    /* Scripts of a state transfer replace directories there, and leave files of the log's names. */
    if (ls_file_is_below(o->data_dir, p->server.data_dir)) {
        ls_log_move_all(o->data_dir, p->server.data_dir); /* of an older version */
        if (!ls_identity_is_in(o->data_dir)) {
            ls_warn("gcache.dir (%s) is inside of the data directory, where a state transfer would "
                    "replace it: the write-set log is kept in the data directory itself",
                    o->data_dir);
            o->data_dir = p->server.data_dir;
        }
    }
    o->params.unwilling = p->unwilling;
    o->database_dir = p->server.data_dir;
    o->cluster_name = cluster_name;
    o->node_name = p->server.node_name;
    o->incoming = p->server.incoming;
    o->proto_app = (uint8_t)p->server.proto_ver;
    o->recv_queue_limit = UINT32_MAX; /* until synced, see control.c */
    o->allow = ls_services_allow;
    o->allow_counts = allow_counts;
    o->allow_ctx = p;
    o->chore = once_a_second;
    o->reading = reading;
    o->watch = often;
    o->tick = tick;
    o->chore_ctx = p;
    o->parted = ls_joiner_distrust;
    o->parted_ctx = p;
}

static enum ls_rc create_engine(struct ls_provider *p, const struct ls_provider_settings *s,
                                const char *cluster_name, bool bootstrap, struct ls_error *err)
{
    struct ls_engine_options o;
    /* Without a position a bootstrap starts a new history: the log of another one is of no use. */
    bool anew = bootstrap && ls_monitor_position(&p->apply) < 0;
    struct ls_engine_state state = {.discard = p->saved_missing || anew, .fresh = p->saved_missing};
    struct ls_grastate saved;
    struct ls_engine *e;
    struct ls_engine_stats stats;

    state.half = atomic_load(&p->half);
    ls_saved_state_get(p->saved, &saved);
    state.keep = p->history;
    state.position.seqno = ls_monitor_position(&p->apply);
    if (state.position.seqno >= 0) {
        state.position.uuid = saved.position.uuid;
    }
    fill_engine_options(p, s, cluster_name, &o);
    enum ls_rc rc = ls_engine_create(&o, &state, &e, err);
    if (rc != LS_OK) {
        return rc;
    }
    ls_engine_get_stats(e, &stats);
    ls_mutex_lock(&p->lock);
    p->self = stats.id;
    ls_mutex_unlock(&p->lock);
    p->half_copy = is_half_copied(p);
    p->given_upto = ls_engine_given_upto(e);
    p->lost_epoch = ls_engine_lost_epoch(e);
    ls_votes_start(p, ls_engine_known_index(e));
    atomic_store(&p->engine, e);
    ls_services_set_engine(e);
    return LS_OK;
}

/* What nobody took any more goes back to the log. */
static void discard_queue(struct ls_provider *p)
{
    struct ls_item item;

    ls_queue_close(&p->queue);
    while (ls_queue_take_left(&p->queue, &item)) {
        ls_apply_item_done(p, &item);
    }
}

/* Takes the connection of before down: its stream has ended, or is made to. */
static void drop_connection(struct ls_provider *p)
{
    struct ls_engine *e = atomic_load(&p->engine);

    if (e == NULL) {
        return;
    }
    ls_mutex_lock(&p->lock);
    p->closing = true;
    p->dismissed = true;
    bool started = p->delivery_started;
    p->delivery_started = false;
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    ls_engine_leave(e);
    ls_engine_wake(e);
    if (started) {
        ls_thread_join(p->delivery_thread);
    }
    ls_services_set_engine(NULL);
    atomic_store(&p->engine, NULL);
    ls_mutex_lock(&p->lock);
    while (atomic_load(&p->engine_users) > 0) {
        ls_cond_wait_until(&p->changed, &p->lock, ls_clock_us() + START_POLL_US);
    }
    ls_mutex_unlock(&p->lock);
    discard_queue(p);
    ls_engine_destroy(e);
    ls_cert_destroy(p->cert);
    p->cert = NULL;
}

/* The data here differ from the group's: as for who starts so, they have no position. The server
 * can take a copy while it runs with wsrep_sst_method=mysqldump, and is ended with the others. */
static void give_up_data(struct ls_provider *p)
{
    ls_monitor_reset(&p->commit, LS_SEQNO_UNDEFINED);
    ls_monitor_reset(&p->apply, LS_SEQNO_UNDEFINED);
    p->history = ls_uuid_zero;
    atomic_store(&p->inconsistent, false);
}

static bool prepare_connect(struct ls_provider *p, const char *state_donor)
{
    bool differs = atomic_load(&p->inconsistent);

    ls_mutex_lock(&p->lock);
    bool busy = p->connected || p->receivers > 0;
    ls_mutex_unlock(&p->lock);
    if (busy || (differs && ls_trx_count(&p->trxs) + ls_trx_count(&p->tois) > 0)) {
        return false; /* clients that end later would pass their numbers in the new order */
    }
    drop_connection(p);
    if (differs) {
        give_up_data(p);
    }
    int64_t position = ls_monitor_position(&p->apply);
    ls_mutex_lock(&p->lock);
    p->closing = false;
    p->dismissed = false;
    p->left = false;
    p->failed = false;
    p->paused = false;
    p->dumping = false;
    p->desyncs = 0;
    p->donations = 0;
    p->untold_failure = 0;
    p->lag.out = false;
    ls_lag_forget(&p->lag);
    p->sync_asked = false;
    p->losses = p->losses_shown = p->losses_met = 0;
    p->joined_seqno = 0;
    p->transfer_count = 0;
    memset(&p->config, 0, sizeof(p->config));
    snprintf(p->donor_list, sizeof(p->donor_list), "%s", state_donor != NULL ? state_donor : "");
    ls_mutex_unlock(&p->lock);
    p->announced = false;
    p->no_state = false;
    p->parted_at = 0;
    p->rejoin = false;
    p->skip_upto = position;
    p->known_upto = 0;
    p->unneeded_upto = -1;
    atomic_store(&p->delivered_seqno, position);
    ls_queue_reopen(&p->queue);
    return true;
}

static enum ls_rc start_stream(struct ls_provider *p, const struct ls_cluster_url *url,
                               bool bootstrap, struct ls_error *err)
{
    const char *peers[LS_URL_MAX_PEERS];
    struct ls_engine *e = atomic_load(&p->engine);

    for (size_t i = 0; i < url->count; i++) {
        peers[i] = url->peers[i];
    }
    ls_mutex_lock(&p->lock);
    ls_state_shift(p, LS_PHASE_OPEN);
    ls_mutex_unlock(&p->lock);
    enum ls_rc rc = ls_engine_connect(e, peers, url->count, bootstrap, false, err);
    if (rc != LS_OK) {
        return rc;
    }
    ls_mutex_lock(&p->lock);
    p->delivery_running = p->delivery_started =
        ls_thread_start(&p->delivery_thread, "ls-deliver", ls_delivery_main, p);
    ls_mutex_unlock(&p->lock);
    return p->delivery_started ? LS_OK
                               : ls_error_set(err, LS_E_NOMEM, "no thread could be started");
}

static bool told_to_end(void *ctx)
{
    return ls_server_told_to_end();
}

static enum ls_rc connect_to(struct ls_provider *p, const char *cluster_name, const char *address,
                             bool bootstrap, struct ls_error *err)
{
    struct ls_cluster_url *url = malloc(sizeof(*url));
    struct ls_provider_settings s;

    LS_ASSERT(url != NULL);
    enum ls_rc rc = ls_cluster_url_parse(address, url, err);
    if (rc == LS_OK) {
        rc = ls_provider_options_load_url(p->options, url->options, err);
    }
    if (rc == LS_OK && (bootstrap || url->count == 0)) {
        bootstrap = true;
        rc = check_bootstrap(p, err);
    }
    if (rc == LS_OK) {
        ls_set_option_take_settings(p);
        ls_provider_options_get(p->options, &s);
        rc = create_engine(p, &s, cluster_name, bootstrap, err);
    }
    if (rc == LS_OK) {
        rc = start_stream(p, url, bootstrap, err);
    }
    free(url);
    return rc == LS_OK ? ls_settings_wait_primary(&s, atomic_load(&p->engine), told_to_end, p, err)
                       : rc;
}

wsrep_status_t ls_connect_open(wsrep_t *self, const char *cluster_name, const char *url,
                               const char *state_donor, wsrep_bool_t bootstrap)
{
    struct ls_provider *p = ls_node_of(self);
    struct ls_error err = {0};

    if (!prepare_connect(p, state_donor)) {
        ls_error_log("Connecting is not possible now: the connection before has not ended yet");
        return WSREP_NODE_FAIL;
    }
    if (connect_to(p, cluster_name, url, bootstrap, &err) != LS_OK) {
        ls_error_log("Failed to open channel '%s' at '%s': %s", cluster_name, url, err.text);
        drop_connection(p);
        ls_mutex_lock(&p->lock);
        ls_state_shift(p, LS_PHASE_CLOSED);
        ls_mutex_unlock(&p->lock);
        ls_queue_close(&p->queue);
        return WSREP_NODE_FAIL;
    }
    ls_mutex_lock(&p->lock);
    p->connected = true;
    ls_mutex_unlock(&p->lock);
    p->saved_missing = false; /* from here on there is a history to keep */
    return WSREP_OK;
}

wsrep_status_t ls_connect_close(wsrep_t *self)
{
    struct ls_provider *p = ls_node_of(self);
    struct ls_engine *e = ls_node_use_engine(p);

    ls_mutex_lock(&p->lock);
    p->closing = true;
    p->dismissed = true;
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    if (e != NULL) {
        ls_info("Closing the connection to the cluster");
        ls_engine_leave(e);
        ls_engine_wake(e);
        ls_node_drop_engine(p);
    }
    return WSREP_OK;
}

void ls_init_free(wsrep_t *self)
{
    struct ls_provider *p = ls_node_of(self);

    if (p == NULL) {
        return; /* it is called twice (trap 1) */
    }
    self->ctx = NULL;
    ls_export_close(p);
    if (p->initialized) {
        drop_connection(p);
        ls_monitor_destroy(&p->commit);
        ls_monitor_destroy(&p->apply);
        ls_queue_destroy(&p->queue);
        ls_trx_table_destroy(&p->trxs);
        ls_trx_table_destroy(&p->tois);
        ls_pending_destroy(&p->pending);
        ls_conflicts_destroy(&p->conflicts);
        ls_backoff_destroy(&p->backoff);
        ls_ready_destroy(&p->ready);
        ls_votes_destroy(&p->votes);
        ls_cond_destroy(&p->changed);
        ls_mutex_destroy(&p->lock);
    }
    if (p->saved != NULL) {
        ls_saved_state_close(p->saved);
    }
    if (p->options != NULL) {
        ls_provider_options_destroy(p->options);
    }
    free(p->server.node_name);
    free(p->server.incoming);
    free(p->server.data_dir);
    free(p->last_skipped_view);
    free(p);
}
