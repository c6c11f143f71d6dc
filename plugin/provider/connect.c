/* wsrep connect and disconnect. The server may repeat them (trap 3); each connection has its own
 * replication engine and delivery thread. */
#include "plugin/provider/connect.h"

#include "plugin/provider/admin/migration_fence.h"
#include "plugin/provider/apply/apply.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/context.h"
#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/ddl/driver.h"
#include "plugin/provider/ddl/report.h"
#include "plugin/provider/delivery/context.h"
#include "plugin/provider/delivery/delivery.h"
#include "plugin/provider/disk_space.h"
#include "plugin/provider/log_key.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/services.h"
#include "plugin/provider/mariadb/server/durability/recover.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/recovery/storage.h"
#include "plugin/provider/recv/context.h"
#include "plugin/provider/set_option.h"
#include "plugin/provider/start_position.h"
#include "plugin/provider/stats/excerpts.h"
#include "plugin/provider/stats/jobs.h"
#include "plugin/provider/timers.h"
#include "plugin/provider/transfer/context.h"
#include "plugin/provider/transfer/joiner.h"
#include "plugin/provider/transfer/transport.h"
#include "plugin/provider/transparent/engine_choice.h"
#include "plugin/provider/transparent/facts.h"
#include "plugin/provider/transparent/id_steps.h"

#include "certification/index/index.h"
#include "gcomm/engine/engine.h"
#include "gcomm/engine/peer_commits.h"
#include "gcomm/log/identity.h"
#include "gcomm/options/cluster_url.h"
#include "gcomm/options/engine_options.h"
#include "gcomm/options/provider_options.h"
#include "sst/state/first_start.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/scope.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/process.h"

#include <stdlib.h>

#define START_POLL_US 500000
#define ABORT_WAIT_US 60000000

/* ---- cluster.bootstrap_expect ---- */

/* Reports to the replication engine whether this node is empty, by the evidence of its data
 * directory (rule 41). */

static enum ls_rc mark_chosen(void *ctx, struct ls_error *err)
{
    struct ls_provider *p = ctx;
    struct ls_provider_settings s;

    ls_provider_options_get(p->options, &s);
    return ls_first_start_mark(s.base_dir, LS_FIRST_START_CHOSEN, err);
}

/* Between the creation of the engine and its connection. Fails if the node must not start. */
static enum ls_rc prepare_expect(struct ls_provider *p, const struct ls_provider_settings *s,
                                 struct ls_engine *e, struct ls_error *err)
{
    const struct ls_start_evidence *ev = ls_engine_evidence(e);
    const struct ls_start_plan *plan = ls_engine_plan(e);
    char database[LS_FIRST_START_NAME_SIZE];
    struct ls_forming_disk disk;

    if (s->bootstrap_expect == 0 || ev->bootstrap || !plan->fresh) {
        return LS_OK;
    }
    LS_TRY(ls_first_start_inspect(s->base_dir, p->server.data_dir, &disk, database, err));
    disk.used = disk.used || p->server.start_position.seqno >= 0;
    enum ls_forming_kind kind = ls_forming_classify(ev, plan, &disk);
    if (kind == LS_FORMING_STANDALONE) {
        return ls_error_set(err, LS_E_INVAL,
                            "cluster.bootstrap_expect is set, but this node has the database "
                            "'%.64s' and no cluster state. To keep its data, bootstrap it with "
                            "--wsrep-new-cluster. To discard them, empty the data directory",
                            database);
    }
    if (kind == LS_FORMING_USED || ls_recover_storage_is_open()) {
        ls_info("cluster.bootstrap_expect has no effect, and this node only joins an existing "
                "cluster: %s",
                ls_recover_storage_is_open()
                    ? "the server has opened its storage engines already, as it does with "
                      "wsrep_sst_method=mysqldump or skip"
                    : "its data directory has been in a cluster");
        return LS_OK;
    }
    ls_engine_expect(e, s->bootstrap_expect, kind, mark_chosen, p);
    return disk.chosen && disk.system_tables
               ? ls_first_start_mark(s->base_dir, LS_FIRST_START_INSTALLED, err)
               : LS_OK;
}

/* ---- unapplied commits ---- */

/* Protects the commits in a write-set log that a joiner has set aside. They are lost only if the
 * cluster was bootstrapped without them on purpose, or log.discard names the last of them.
 *
 * Collects the cluster's answer for ls_start_admitted(). */

#define ADMITTED_POLL_US 100000

/* The delivery thread takes the admission from the stream a moment after it was announced. */
static bool get_admission(struct ls_provider *p, struct ls_start_answer *answer)
{
    ls_mutex_lock(&p->lock);
    while (p->cluster.config.count == 0 && !ls_link_has_left(p->link.state)) {
        ls_cond_wait_until(&p->changed, &p->lock, ls_clock_us() + ADMITTED_POLL_US);
    }
    bool admitted = p->cluster.config.count > 0;
    *answer = (struct ls_start_answer){
        .joined = {p->cluster.group, p->cluster.joined_seqno},
        .epoch_id = p->cluster.config.epoch_id,
        .rank = ls_epoch_rank(p->cluster.config.epoch, &p->cluster.config.epoch_id),
        .takeover = p->cluster.config.takeover};
    ls_mutex_unlock(&p->lock);
    return admitted;
}

/* The node has set its log aside and has been admitted. LS_OK: that log may be deleted. */
static enum ls_rc check_unapplied(struct ls_provider *p, const struct ls_engine *e,
                                  struct ls_error *err)
{
    struct ls_start_evidence ev = *ls_engine_evidence(e);
    struct ls_start_answer answer;
    struct ls_start_plan plan;
    enum ls_rc rc = LS_OK;

    if (!get_admission(p, &answer)) {
        return ls_error_set(err, LS_E_CLOSED, "this node left the cluster while it was joining");
    }
    ls_start_admitted(&ev, &answer, &plan);
    if (plan.action == LS_START_ASK_POSITION) {
        rc = ls_start_position_ask(p, LS_START_ASK_POSITION, &ev.data, err);
        ls_start_admitted(&ev, &answer, &plan);
    }
    /* A storage engine that cannot start matters only if its answer does: an SST follows. */
    if (plan.action == LS_START_REFUSE && rc != LS_OK) {
        return rc;
    }
    if (plan.text[0] != '\0') {
        ls_logger_write((enum ls_logger_level)plan.level, "%s", plan.text);
    }
    return plan.action != LS_START_REFUSE
               ? LS_OK
               : ls_error_set(err, LS_E_INVAL,
                              "commits that only the write-set log has would be lost, see above");
}

/* ---- connecting ---- */

static bool receives_sst(const struct ls_provider *p)
{
    return atomic_load(&p->state.phase) == LS_PHASE_JOINER;
}

/* The server cannot read its table before its storage engines are up, nor while an SST by mysqldump
 * replaces it. Connections are checked once it can. */
static bool allow_counts(void *ctx)
{
    struct ls_provider *p = ctx;

    return atomic_load(&p->state.storage_up) && !receives_sst(p);
}

static bool allows(void *ctx, const char *address)
{
    return receives_sst(ctx) || ls_services_allow(ctx, address);
}

/* The core has logged why. */
static void discard_unproven(void *ctx)
{
    (void)ls_joiner_discard_data(ctx);
}

/* An unreadable mark permits nothing. */
static struct ls_gtid read_mark(const char *dir, enum ls_recovery_mark mark)
{
    struct ls_gtid position;

    return ls_recovery_mark_read(dir, mark, &position, NULL) == LS_OK ? position
                                                                      : (struct ls_gtid){};
}

static bool is_confirmed(const char *dir)
{
    const struct ls_gtid mark = read_mark(dir, LS_MARK_MOVED);

    return !ls_uuid_is_zero(&mark.uuid);
}

static void fill_engine_options(struct ls_provider *p, const struct ls_provider_settings *s,
                                const char *cluster_name, struct ls_engine_options *o)
{
    ls_settings_fill_engine(s, o);
    /* The SST scripts replace directories there, but spare files with the log's names. */
    if (ls_file_is_below(o->data_dir, p->server.data_dir)) {
        ls_log_move_all(o->data_dir, p->server.data_dir); /* of an older version */
        if (!ls_identity_is_in(o->data_dir)) {
            ls_warn("gcache.dir (%s) is inside the data directory, where an SST would "
                    "replace it: the write-set log is kept in the data directory itself",
                    o->data_dir);
            o->data_dir = p->server.data_dir;
        }
    }
    o->arbitrator_gone_at = read_mark(s->base_dir, LS_MARK_NO_ARBITRATOR);
    o->copy_needs_arbitrator = ls_recovery_mark_is_set(s->base_dir, LS_MARK_WITH_ARBITRATOR);
    o->take_over_at = read_mark(s->base_dir, LS_MARK_TAKE_OVER);
    o->alone_at = read_mark(s->base_dir, LS_MARK_ALONE);
    o->params.unwilling = p->root->unwilling;
    o->params.stalled = p->root->stalled;
    o->params.transparent = p->root->transparent_seed = ls_node_transparent_seed(p);
    o->params.other_engines = p->root->engines_seed = (uint8_t)ls_engine_choice_seed(p);
    ls_mutex_lock(&p->lock);
    o->params.may_differ = p->root->may_differ = ls_compare_is_in_doubt(p);
    ls_mutex_unlock(&p->lock);
    o->database_dir = p->server.data_dir;
    o->cluster_name = cluster_name;
    o->node_name = p->server.node_name;
    o->incoming = p->server.incoming;
    o->proto_app = (uint8_t)p->server.proto_ver;
    o->recv_queue_limit = UINT32_MAX; /* until synced, see node/state.c */
    o->allow = allows;
    o->allow_counts = allow_counts;
    o->allow_ctx = p;
    o->chore = ls_timers_once_a_second;
    o->reading = ls_timers_reading;
    o->watch = ls_timers_often;
    o->tick = ls_timers_tick;
    o->report = ls_timers_report;
    o->binlog_dir = ls_disk_space_binlog_dir;
    o->next_job = ls_jobs_next;
    o->job_received = ls_jobs_received;
    o->own_excerpt = ls_excerpts_own;
    o->excerpt_received = ls_excerpts_received;
    o->hint_received = ls_transparent_steps_hint;
    o->chore_ctx = p;
    o->diverged = ls_joiner_distrust;
    o->unproven = discard_unproven;
    o->diverged_ctx = p;
    o->reads_causally = &p->client->causal.any;
    ls_node_storage_configure(p, s);
    o->sst = ls_transport_configure(p, s);
}

static struct ls_engine_state engine_state(struct ls_provider *p,
                                           const struct ls_provider_settings *s,
                                           const char *address, bool bootstrap)
{
    int64_t position = ls_monitor_position(&p->apply_order);
    struct ls_grastate saved;

    ls_saved_state_get(p->data.saved, &saved);
    return (struct ls_engine_state){
        .position = {position >= 0 ? saved.position.uuid : ls_uuid_zero, position},
        .data = ls_start_position_evidence(p),
        .bootstrap = bootstrap,
        .permit = s->log_discard,
        .given_up = read_mark(s->base_dir, LS_MARK_GIVEN_UP),
        .confirmed = is_confirmed(s->base_dir),
        .moved_to = s->moved_to,
        .cluster_address = address,
        .ask = ls_start_position_ask,
        .ask_ctx = p,
    };
}

/* Before the first connection has started. */
static void resume_at(struct ls_provider *p, const struct ls_gtid *position)
{
    ls_saved_state_assume(p->data.saved, &position->uuid);
    p->data.history = position->uuid;
    ls_monitor_reset(&p->commit_order, position->seqno);
    ls_monitor_reset(&p->apply_order, position->seqno);
    ls_mutex_lock(&p->lock);
    ls_node_reset(p, position->seqno);
    ls_recv_context_reset(p->recv, position->seqno);
    ls_mutex_unlock(&p->lock);
}

/* The provider's part of the plan. */
static void follow_plan(struct ls_provider *p, struct ls_engine *e)
{
    const struct ls_start_plan *plan = ls_engine_plan(e);
    const struct ls_start_evidence *ev = ls_engine_evidence(e);
    int64_t position = ls_monitor_position(&p->apply_order);

    if (plan->position.seqno >= 0 && plan->position.seqno != position) {
        resume_at(p, &plan->position);
    } else if (plan->position.seqno < 0 && position >= 0) {
        (void)ls_joiner_discard_data(p);
    }
    p->data.unapplied = (struct ls_gtid){
        ev->files.group, ls_start_has_unapplied(ev) ? ev->files.last_commit : LS_SEQNO_UNDEFINED};
    p->data.unapplied_base = ev->files.base_seqno;
}

/* An unsafe bootstrap is refused first, because that needs nothing of the storage engine. */
static enum ls_rc check_recovery(struct ls_provider *p, const struct ls_engine_state *state,
                                 struct ls_error *err)
{
    const struct ls_start_evidence ev = {
        .bootstrap = state->bootstrap, .position = state->position, .data = state->data};
    struct ls_start_plan plan;

    if (p->data.recovery_rc == LS_OK) {
        return LS_OK;
    }
    ls_start_decide(&ev, &plan);
    return ls_error_set(err, p->data.recovery_rc, "%s",
                        plan.action == LS_START_REFUSE ? plan.text : p->data.recovery_error.text);
}

static enum ls_rc create_engine(struct ls_provider *p, const struct ls_provider_settings *s,
                                const char *cluster_name, const struct ls_engine_state *state,
                                struct ls_error *err)
{
    struct ls_engine_options o;
    struct ls_engine *e;
    struct ls_engine_stats stats;
    enum ls_rc rc = check_recovery(p, state, err);

    if (rc != LS_OK) {
        return rc;
    }
    ls_outcome_load(p);
    fill_engine_options(p, s, cluster_name, &o);
    rc = ls_log_key_check_start(s, err);
    rc = rc != LS_OK ? rc : ls_engine_create(&o, state, &e, err);
    if (rc != LS_OK) {
        return rc;
    }
    ls_engine_show_commits(e, &p->commit_order.position);
    ls_engine_get_stats(e, &stats);
    follow_plan(p, e);
    ls_node_note_format(p, stats.format, 0);
    ls_mutex_lock(&p->lock);
    p->cluster.self = stats.id;
    p->cluster.incarnation = stats.incarnation;
    ls_mutex_unlock(&p->lock);
    p->data.sst_interrupted = ls_grastate_sst_interrupted(p->server.data_dir);
    p->data.given_upto = ls_engine_given_upto(e);
    p->data.lost_epoch = ls_engine_lost_epoch(e);
    ls_votes_start(p, ls_engine_known_index(e));
    ls_ddl_connect(p);
    ls_outcome_start(p);
    atomic_store(&p->link.engine, e);
    ls_services_set_engine(e);
    if (!ls_engine_plan(e)->fresh) {
        return LS_OK;
    }
    p->data.saved_kind = LS_SAVED_NEVER;
    return ls_saved_state_mark_never(p->data.saved, err);
}

/* Releases the items that no applier took. */
static void discard_queue(struct ls_provider *p)
{
    struct ls_item item;

    ls_queue_close(&p->queue);
    while (ls_queue_take_left(&p->queue, &item)) {
        ls_apply_item_done(p, &item);
    }
}

/* Takes the previous connection down, and ends its stream if that still runs. */
void ls_connect_drop(struct ls_provider *p)
{
    struct ls_engine *e = atomic_load(&p->link.engine);

    if (e == NULL) {
        return;
    }
    ls_mutex_lock(&p->lock);
    p->link.state = ls_link_next(p->link.state, LS_LINK_ON_DISCONNECT);
    bool started = p->delivery->started;
    p->delivery->started = false;
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    ls_engine_leave(e);
    ls_engine_wake(e);
    if (started) {
        ls_thread_join(p->delivery->thread);
    }
    ls_services_set_engine(NULL);
    atomic_store(&p->link.engine, NULL);
    ls_mutex_lock(&p->lock);
    while (atomic_load(&p->link.engine_users) > 0) {
        ls_cond_wait_until(&p->changed, &p->lock, ls_clock_us() + START_POLL_US);
    }
    ls_mutex_unlock(&p->lock);
    discard_queue(p);
    ls_engine_destroy(e);
    ls_cert_destroy(p->delivery->cert);
    p->delivery->cert = NULL;
}

/* This node is inconsistent, so its data lose their position, as at a start in that state. With
 * wsrep_sst_method=mysqldump the running server can receive an SST; with other methods it
 * aborts. */
static void discard_data(struct ls_provider *p)
{
    ls_monitor_reset(&p->commit_order, LS_SEQNO_UNDEFINED);
    ls_monitor_reset(&p->apply_order, LS_SEQNO_UNDEFINED);
    p->data.history = ls_uuid_zero;
    atomic_store(&p->state.inconsistent, false);
}

static bool prepare_connect(struct ls_provider *p, const char *state_donor)
{
    bool differs = atomic_load(&p->state.inconsistent);

    ls_mutex_lock(&p->lock);
    bool busy = p->link.connected || p->recv->receivers > 0;
    ls_mutex_unlock(&p->lock);
    if (busy || (differs && ls_trx_count(&p->client->trxs) + ls_trx_count(&p->client->tois) > 0)) {
        return false; /* open transactions would later pass old seqnos in the new order */
    }
    ls_connect_drop(p);
    if (differs) {
        discard_data(p);
    }
    int64_t position = ls_monitor_position(&p->apply_order);
    ls_mutex_lock(&p->lock);
    ls_node_reset(p, position);
    ls_transfer_context_reset(p->transfer, state_donor);
    ls_recv_context_reset(p->recv, position);
    ls_delivery_context_reset(p->delivery);
    char log_dir[sizeof(p->settings.gcache_dir)];
    memcpy(log_dir, p->settings.gcache_dir, sizeof(log_dir));
    ls_mutex_unlock(&p->lock);
    ls_queue_reopen(&p->queue, log_dir);
    return true;
}

static enum ls_rc start_stream(struct ls_provider *p, const struct ls_cluster_url *url,
                               bool bootstrap, struct ls_error *err)
{
    const char *peers[LS_URL_MAX_PEERS];
    struct ls_engine *e = atomic_load(&p->link.engine);

    for (size_t i = 0; i < url->count; i++) {
        peers[i] = url->peers[i];
    }
    ls_mutex_lock(&p->lock);
    ls_state_shift(p, LS_PHASE_ON_CONNECT);
    ls_mutex_unlock(&p->lock);
    LS_TRY(ls_engine_connect(e, peers, url->count, bootstrap, false, err));
    ls_mutex_lock(&p->lock);
    p->delivery->running = p->delivery->started =
        ls_thread_start(&p->delivery->thread, "ls-deliver", ls_delivery_main, p);
    ls_mutex_unlock(&p->lock);
    return p->delivery->started
               ? LS_OK
               : ls_error_set(err, LS_E_NOMEM,
                              "cannot start a thread: check the limits on memory and processes");
}

/* The wait for the first admission. */
struct wait {
    const char *dir;
    const struct ls_start_evidence *evidence;
    bool instructed;
};

/* A waiting server takes no SQL, and as a container's first process it cannot be restarted from
 * within. So lockstepctl move and follow leave a mark, which ends the wait. */
static bool has_ended(void *ctx)
{
    struct wait *w = ctx;
    const struct ls_gtid *known = &w->evidence->given_up;
    const struct ls_gtid given_up = read_mark(w->dir, LS_MARK_GIVEN_UP);

    if (ls_server_is_shutting_down()) {
        return true;
    }
    w->instructed =
        !w->evidence->bootstrap &&
        ((!w->evidence->confirmed && is_confirmed(w->dir)) ||
         (!ls_uuid_is_zero(&given_up.uuid) &&
          (!ls_uuid_equal(&given_up.uuid, &known->uuid) || given_up.seqno != known->seqno)));
    return w->instructed;
}

/* A log that was set aside is settled before the server can start an SST. LS_E_INTERRUPTED:
 * an operator has left a mark, for which the start must be decided again. */
static enum ls_rc wait_admitted(struct ls_provider *p, struct ls_provider_settings *s,
                                struct ls_error *err)
{
    struct ls_engine *e = atomic_load(&p->link.engine);
    bool aside = ls_engine_has_aside(e);

    s->wait_prim = s->wait_prim || aside;
    struct wait w = {.dir = s->base_dir, .evidence = ls_engine_evidence(e)};
    enum ls_rc rc = ls_settings_wait_primary(s, e, has_ended, &w, err);
    if (w.instructed) {
        return LS_E_INTERRUPTED;
    }
    if (rc != LS_OK || !aside) {
        return rc;
    }
    rc = check_unapplied(p, e, err);
    p->data.unapplied.seqno = LS_SEQNO_UNDEFINED; /* it has been reported */
    return rc == LS_OK ? ls_engine_drop_aside(e, err) : rc;
}

static enum ls_rc connect_to(struct ls_provider *p, const char *cluster_name, const char *address,
                             bool bootstrap, bool *lists_none, struct ls_error *err)
{
    LS_AUTO struct ls_cluster_url *url = ls_alloc_raw(sizeof(*url));
    struct ls_provider_settings s;

    LS_TRY(ls_cluster_url_load(address, p->options, url, err));
    ls_provider_options_get(p->options, &s);
    LS_TRY(ls_migration_fence_check_connect(s.base_dir, err));
    *lists_none = url->count == 0;
    bootstrap = bootstrap || *lists_none;
    ls_mutex_lock(&p->lock);
    ls_text_copy(p->cluster.address, sizeof(p->cluster.address),
                 strlen(address) < sizeof(p->cluster.address) ? address : "");
    ls_mutex_unlock(&p->lock);
    ls_set_option_take_settings(p);
    ls_provider_options_get(p->options, &s);
    const struct ls_engine_state state = engine_state(p, &s, address, bootstrap);
    LS_TRY(create_engine(p, &s, cluster_name, &state, err));
    LS_TRY(prepare_expect(p, &s, atomic_load(&p->link.engine), err));
    LS_TRY(start_stream(p, url, bootstrap, err));
    return wait_admitted(p, &s, err);
}

static void abandon(struct ls_provider *p)
{
    ls_connect_drop(p);
    ls_mutex_lock(&p->lock);
    ls_state_shift(p, LS_PHASE_ON_LEFT);
    ls_mutex_unlock(&p->lock);
    ls_queue_close(&p->queue);
}

wsrep_status_t ls_connect_open(wsrep_t *self, const char *cluster_name, const char *url,
                               const char *state_donor, wsrep_bool_t bootstrap)
{
    struct ls_provider *p = ls_node_of(self);
    struct ls_error err = {};
    bool lists_none = false;
    enum ls_rc rc = LS_E_INTERRUPTED;

    while (rc == LS_E_INTERRUPTED) {
        if (!prepare_connect(p, state_donor)) {
            ls_error_log(
                "Cannot connect: the previous connection to the cluster has not ended yet. "
                "Wait for open transactions to end, and set wsrep_cluster_address again");
            return WSREP_NODE_FAIL;
        }
        rc = connect_to(p, cluster_name, url, bootstrap, &lists_none, &err);
        if (rc == LS_E_INTERRUPTED) {
            ls_info("lockstepctl has left an instruction for this node. Connecting again");
            abandon(p);
        }
    }
    if (rc != LS_OK) {
        ls_error_log("Failed to open channel '%s' at '%s': %s%s", cluster_name, url, err.text,
                     lists_none ? ". An empty wsrep_cluster_address asks for a bootstrap. To start "
                                  "normally, list the cluster's nodes there"
                                : "");
        abandon(p);
        return WSREP_NODE_FAIL;
    }
    ls_mutex_lock(&p->lock);
    p->link.connected = true;
    ls_mutex_unlock(&p->lock);
    p->data.saved_kind = LS_SAVED_OURS; /* from here on there is a position to keep */
    return WSREP_OK;
}

/* A server that abandons its start kills the appliers as soon as disconnect returns, and then
 * records each interrupted write-set as done. They must have finished by then. */
static void wait_for_appliers(struct ls_provider *p)
{
    int64_t deadline_us = ls_clock_us() + ABORT_WAIT_US;

    ls_mutex_lock(&p->lock);
    while (p->link.connected && p->recv->receivers > 0 &&
           ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    bool applying = p->link.connected && p->recv->receivers > 0;
    ls_mutex_unlock(&p->lock);
    if (applying) {
        ls_logger_write(
            LS_LOGGER_FATAL,
            "The server is ending its start while write-sets are still being applied, and would "
            "skip them. Aborting instead, which loses nothing. The next start continues by IST");
        ls_process_abort();
    }
}

wsrep_status_t ls_connect_close(wsrep_t *self)
{
    struct ls_provider *p = ls_node_of(self);
    struct ls_engine *e = ls_node_use_engine(p);

    ls_mutex_lock(&p->lock);
    p->link.state = ls_link_next(p->link.state, LS_LINK_ON_DISCONNECT);
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    if (e != NULL) {
        ls_info("Closing the connection to the cluster");
        ls_engine_leave(e);
        ls_engine_wake(e);
        ls_node_drop_engine(p);
    }
    if (ls_recover_storage_is_open() && ls_recover_server_is_starting()) {
        wait_for_appliers(p);
    }
    return WSREP_OK;
}
