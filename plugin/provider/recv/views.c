/* Shows views to the server. The applier that holds a barrier item runs alone: it drains the apply
 * order, and then nothing runs but what it calls (trap 18). */
#include "plugin/provider/recv/views.h"

#include "plugin/provider/apply/apply.h"
#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/progress.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/ddl/build/builds.h"
#include "plugin/provider/ddl/change.h"
#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/ddl/dropped_tables.h"
#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/ddl/report.h"
#include "plugin/provider/ddl/surveys.h"
#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/hooks/init_file.h"
#include "plugin/provider/mariadb/server/durability/recover.h"
#include "plugin/provider/mariadb/server/session/cluster_status.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/inspection.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/node/shared_settings.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/recovery/binlog.h"
#include "plugin/provider/recovery/storage.h"
#include "plugin/provider/recv/context.h"
#include "plugin/provider/recv/stream_views.h"
#include "plugin/provider/source/start.h"
#include "plugin/provider/transfer/context.h"
#include "plugin/provider/transfer/copied_events.h"
#include "plugin/provider/transfer/gtid_domain.h"
#include "plugin/provider/transfer/joiner.h"
#include "plugin/provider/transfer/rejoin.h"
#include "plugin/provider/transparent/event_statements.h"
#include "plugin/provider/transparent/id_steps.h"
#include "plugin/provider/transparent/recv/switch.h"

#include "sst/state/exit_position.h"
#include "sst/state/gvwstate.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>

#define FINAL_DRAIN_US 10000000
#define STRANDED_US 10000000
#define ANNOUNCE_RETRY_US 5000

static int lowest_protocol(const struct ls_config *c, int own)
{
    int lowest = own;
    for (uint32_t i = 0; i < c->count; i++) {
        if (!c->members[i].no_data && c->members[i].proto_app < lowest) {
            lowest = c->members[i].proto_app;
        }
    }
    return lowest;
}

/* Replaces unsafe characters. The server puts these texts on the shell command line of
 * wsrep_notify_cmd. Since 10.11.19 it checks them first, and skips the notification for a view in
 * which any member has other characters. */
static void copy_for_shell(char *out, size_t size, const char *text, const char *others)
{
    ls_text_copy(out, size, text);
    for (; *out != '\0'; out++) {
        if (!ls_text_is_word(*out, others)) {
            *out = '_';
        }
    }
}

static wsrep_view_info_t *make_view(struct ls_provider *p, const struct ls_config *c,
                                    wsrep_view_status_t status, int64_t seqno, bool mine)
{
    wsrep_view_info_t *v = ls_alloc(WSREP_VIEW_INFO_SIZE(c->count));

    v->state_id.uuid = ls_uuid_to_wsrep(&c->group);
    v->state_id.seqno = seqno;
    v->view = status == WSREP_VIEW_PRIMARY ? c->view : -1;
    v->status = status;
    v->capabilities = LS_CAPABILITIES;
    v->my_idx = mine ? ls_config_index_of(c, &p->cluster.self) : -1;
    v->memb_num = (int)c->count;
    v->proto_ver = lowest_protocol(c, p->server.proto_ver);
    for (uint32_t i = 0; i < c->count; i++) {
        v->members[i].id = ls_uuid_to_wsrep(&c->members[i].id);
        copy_for_shell(v->members[i].name, sizeof(v->members[i].name), c->members[i].name, "-_.");
        copy_for_shell(v->members[i].incoming, sizeof(v->members[i].incoming),
                       c->members[i].incoming, "-_.:[]/");
    }
    return v;
}

static void save_seqno(struct ls_provider *p, int64_t seqno)
{
    struct ls_grastate s;

    ls_exit_position_forget();
    ls_saved_state_get(p->data.saved, &s);
    s.position.seqno = seqno;
    struct ls_error err = {};
    ls_unrecorded_await_state(p, ls_saved_state_set(p->data.saved, &s, &err),
                              "that the database is in use", &err);
}

/* The server has not taken up this connection, so nothing of it is applied. */
static void cancel_start(struct ls_provider *p, const char *what)
{
    p->recv->no_state = true;
    if (p->recv->bootstraps && !atomic_load(&p->state.storage_up)) {
        /* After a failure the file keeps what this start wrote, which is true as well. */
        (void)ls_saved_state_restore(p->data.saved, NULL);
    }
    ls_fatal_refused(p, what);
}

/* The first primary view returns when the server has started, and fails if that does not. Only
 * then can the database move on, and grastate.dat loses its seqno: a crashed node that starts from
 * there would apply write-sets twice. Frees v. */
static void show(struct ls_provider *p, void *recv_ctx, wsrep_view_info_t *v)
{
    bool primary = v->status == WSREP_VIEW_PRIMARY;
    bool starting = !atomic_load(&p->state.storage_up);

    if (primary && p->recv->no_state) { /* the view before has failed */
        free(v);
        return;
    }
    if (!primary) {
        ls_ready_give_back(&p->recv->ready);
    }
    if (primary && starting && p->recv->bootstraps) {
        ls_node_binlog_bootstraps(p);
    }
    bool taken = p->server.view(p->server.app_ctx, recv_ctx, v, NULL, 0) == WSREP_CB_SUCCESS;
    ls_binlog_show_domain();
    free(v);
    if (!taken && starting) {
        cancel_start(p, "a view of the cluster");
        return;
    }
    if (!taken) {
        ls_fatal_refused(p, "a view of the cluster"); /* clients may wait for what is queued */
    }
    if (!primary) {
        p->recv->shown_out = true;
        return;
    }
    if (starting) {
        ls_gtid_domain_save(p);
    }
    if (starting || p->recv->bootstraps) {
        save_seqno(p, LS_SEQNO_UNDEFINED);
    }
    p->recv->bootstraps = false;
    atomic_store(&p->recv->view_owed, false);
    ls_node_storage_up(p);
    if (starting) {
        ls_gtid_domain_save(p); /* without patches it is known only now */
        ls_copied_events_disable(p);
    }
}

static void show_view(struct ls_provider *p, void *recv_ctx, const struct ls_config *c,
                      wsrep_view_status_t status, int64_t seqno, bool mine)
{
    show(p, recv_ctx, make_view(p, c, status, seqno, mine));
}

/* A view with the seqno that the database is at. It must not move the server's position, so
 * last_committed_id answers the view's own seqno meanwhile (contract 2.8). But a server that
 * bootstraps takes the position out of its storage engine with its first view, and puts the view's
 * back only if that is ahead of last_committed_id; without it a crash would leave no position. */
static void show_known_view(struct ls_provider *p, void *recv_ctx, wsrep_view_info_t *v)
{
    atomic_store(&p->recv->shown_position, v->state_id.seqno - p->recv->bootstraps);
    show(p, recv_ctx, v);
    atomic_store(&p->recv->shown_position, -2);
}

static void save_view(struct ls_provider *p, const struct ls_config *c)
{
    struct ls_grastate s = {
        .position = {.uuid = c->group, .seqno = LS_SEQNO_UNDEFINED},
        .safe_to_bootstrap = ls_replica_is_only_voter(c, &p->cluster.self),
    };
    struct ls_error err = {};

    ls_unrecorded_await_state(p, ls_saved_state_set(p->data.saved, &s, &err),
                              "whether this node is safe to bootstrap", &err);
    if (ls_gvwstate_write(p->server.data_dir, c, &p->cluster.self, &err) != LS_OK) {
        ls_warn("Cannot write gvwstate.dat: %s. Only tools read it; check the disk", err.text);
    }
}

void ls_views_roles(struct ls_provider *p, const struct ls_item *item)
{
    struct ls_grastate s;
    struct ls_error err = {};

    if (p->recv->no_state || atomic_load(&p->state.inconsistent)) {
        return;
    }
    ls_saved_state_get(p->data.saved, &s);
    s.safe_to_bootstrap = item->mine;
    ls_unrecorded_await_state(p, ls_saved_state_set(p->data.saved, &s, &err),
                              "whether this node is safe to bootstrap", &err);
}

/* connected_cb: the first time after connect, and when the cluster state UUID has changed (trap
 * 35). */
static void announce(struct ls_provider *p, const struct ls_join *join)
{
    const struct ls_config *c = &join->config;

    if (p->recv->announced && ls_uuid_equal(&p->recv->announced_group, &c->group)) {
        return;
    }
    wsrep_view_info_t *v = make_view(p, c, WSREP_VIEW_PRIMARY, join->joined.seqno, true);
    if (p->server.connected(p->server.app_ctx, v) != WSREP_CB_SUCCESS) {
        cancel_start(p, "the connection to the cluster");
    }
    free(v);
    p->recv->announced = true;
    p->recv->announced_group = c->group;
}

/* Sets the position of the commit order and the apply order. */
static void set_position(struct ls_provider *p, int64_t seqno)
{
    ls_monitor_reset(&p->commit_order, seqno);
    ls_monitor_reset(&p->apply_order, seqno);
    p->recv->skip_upto = seqno;
}

/* Leaves the orders alone if they are there already: a local statement that failed certification
 * may have passed its seqno early. */
static void keep_position(struct ls_provider *p, int64_t seqno)
{
    if (ls_monitor_position(&p->commit_order) < seqno ||
        ls_monitor_position(&p->apply_order) < seqno) {
        set_position(p, seqno);
    }
    p->recv->skip_upto = seqno;
}

/* Without a log, only a common epoch shows that the cluster has this node's commits: an operator
 * who bootstrapped from a node that was behind has discarded newer ones. The result stays in
 * grastate.dat until an SST, because at the next start the node has a log again, the cluster's. */
static void check_epoch(struct ls_provider *p, const struct ls_join *join)
{
    if (join->from_log || join->bootstrap || join->proven || ls_uuid_is_zero(&p->data.lost_epoch) ||
        ls_uuid_equal(&p->data.lost_epoch, &join->config.epoch_id)) {
        return;
    }
    ls_info("The cluster was bootstrapped since this node was in it, and without its write-set log "
            "this node cannot tell whether it has diverged: it will receive an SST. Its commits "
            "up to seqno %lld that the bootstrap node did not have are lost",
            (long long)ls_monitor_position(&p->apply_order));
    ls_joiner_discard_data(p);
}

/* The stream brings everything that our database lacks: no donor is needed. */
static bool stream_suffices(struct ls_provider *p, const struct ls_join *join)
{
    int64_t have = ls_monitor_position(&p->apply_order);
    struct ls_grastate saved;

    ls_saved_state_get(p->data.saved, &saved);
    if (have < 0 || atomic_load(&p->data.diverged) ||
        !ls_uuid_equal(&saved.position.uuid, &join->config.group)) {
        return false;
    }
    if (atomic_load(&p->data.ddl_interrupted) && !join->from_log) {
        return false; /* another node has completed the statement, or is the recovery source */
    }
    /* An SST that was requested after this admission may be ahead of it. */
    return join->continues || join->proven ||
           (have >= join->base.seqno &&
            (have <= join->joined.seqno || p->transfer->copied_at > join->joined.index));
}

/* Takes c, which may be NULL. */
static void keep_view(struct ls_provider *p, struct ls_config *c)
{
    free(p->recv->last_view);
    p->recv->last_view = c;
}

/* Announces this node's state. The replication engine accepts entries only a moment after it has
 * put CONNECTED or the view in the stream, so this retries. If the primary component is lost
 * instead, the next one announces again. */
static void announce_state(struct ls_provider *p, enum ls_node_state state, bool desynced)
{
    enum ls_rc rc = ls_state_announce(p, state, desynced, ls_monitor_position(&p->apply_order));

    while (rc == LS_E_NOT_PRIMARY) {
        int64_t deadline_us = ls_clock_us() + ANNOUNCE_RETRY_US;
        ls_mutex_lock(&p->lock);
        bool over =
            ls_link_is_closing(p->link.state) || atomic_load(&p->state.phase) <= LS_PHASE_OPEN;
        if (!over) {
            ls_cond_wait_until(&p->changed, &p->lock, deadline_us);
        }
        ls_mutex_unlock(&p->lock);
        if (over) {
            return;
        }
        rc = ls_state_announce(p, state, desynced, ls_monitor_position(&p->apply_order));
    }
}

/* Announces that this node's state is complete. */
static void announce_joined(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    p->recv->losses_met = p->recv->losses_shown;
    bool held = p->state.donations > 0 || p->state.desyncs > 0;
    bool donating = p->state.donations > 0;
    ls_mutex_unlock(&p->lock);
    p->recv->rejoin = false;
    announce_state(p, LS_NODE_JOINED, donating); /* which is not the end of the donation */
    if (held) {
        announce_state(p, LS_NODE_DONOR, !donating);
    }
}

/* The last seqno whose table a starting server can have already. After a clean stop that is the
 * file's, which is ahead of the database's if the last commits were its own CREATE TABLE ...
 * SELECT. */
static int64_t last_created_table(struct ls_provider *p, const struct ls_join *join)
{
    struct ls_grastate saved;

    ls_saved_state_get(p->data.saved, &saved);
    return p->data.ended_clean && join->from_log && saved.position.seqno < join->joined.seqno
               ? saved.position.seqno
               : join->joined.seqno;
}

void ls_views_connected(struct ls_provider *p, void *recv_ctx, struct ls_item *item)
{
    const struct ls_join *join = item->join;

    ls_inspection_allow(true);
    ls_apply_wait(p, recv_ctx, item->seqno);
    if (atomic_load(&p->state.inconsistent)) {
        return;
    }
    int64_t position =
        ls_monitor_position(&p->apply_order); /* with what the drain has let through */
    bool reconnects = !p->recv->announced && atomic_load(&p->state.storage_up);
    bool foreign = !atomic_load(&p->state.storage_up) && !join->from_log;
    const int64_t tables_upto = last_created_table(p, join);
    ls_transparent_take(&join->config);
    announce(p, join);
    if (p->recv->no_state) {
        return;
    }
    check_epoch(p, join);
    bool known = stream_suffices(p, join) && !ls_rejoin_takes_sst(p, join);
    /* A server that bootstraps erases its storage engine's position for a moment: until that is
     * back, the file has it. Otherwise a starting server's file stays as it is, see show_view(). */
    if ((join->bootstrap && (known || p->data.ended_clean)) || atomic_load(&p->state.storage_up)) {
        save_seqno(p, join->bootstrap && known ? position : LS_SEQNO_UNDEFINED);
    }
    if (!atomic_load(&p->state.storage_up)) {
        int64_t had = p->data.given_upto > position ? p->data.given_upto : position;
        had = had < join->joined.seqno ? had : join->joined.seqno;
        p->apply->reapply_upto = p->data.ended_clean ? LS_SEQNO_UNDEFINED : had;
        p->apply->crash_upto = p->data.ended_clean ? 0 : join->joined.seqno;
        p->apply->started_at = join->joined.seqno;
        ls_snapshots_watch(&p->apply->snapshots, &p->apply_order);
        atomic_store(&p->apply->tables_upto, tables_upto);
    }
    p->recv->bootstraps = join->bootstrap;
    if (join->bootstrap) {
        ls_change_trust_database(p);
        set_position(p, known ? position : join->joined.seqno - 1);
    } else if (known) {
        if (!ls_joiner_greet(p, join, &position)) {
            p->recv->no_state = true;
            return;
        }
        if (join->proven && position < join->base.seqno) {
            position = join->base.seqno; /* only views lie between */
        }
        if (atomic_load(&p->state.storage_up)) {
            save_seqno(p, LS_SEQNO_UNDEFINED);
            ls_copied_events_disable(p);
        }
        if (foreign) {
            ls_change_doubt_database(p, position, join->config.format);
        }
        ls_ist_begin(p, position, join->joined.seqno);
        keep_position(p, position);
    } else {
        bool by_script = !ls_recover_storage_is_open();
        if (!ls_joiner_fetch(p, join, &position)) {
            p->recv->no_state = true;
            return;
        }
        atomic_store(&p->apply->tables_upto, INT64_MAX);
        p->apply->crash_upto = 0;
        set_position(p, position);
        ls_node_storage_up(p);
        ls_node_binlog_copied(p, by_script);
        ls_copied_events_disable(p);
        ls_ddl_mark_settle(p);
        if (ls_replacements_take_abandoned(p)) {
            ls_ddl_mark_end(p);
        }
        ls_change_trust_database(p);
        if (position < join->joined.seqno) { /* wsrep_sst_method=skip */
            ls_change_doubt_database(p, position, join->config.format);
        }
    }
    if (!known) {
        keep_view(p, NULL);
    }
    /* A server drops its open streams when it disconnects, and recovers them with the next view. */
    if (reconnects && known) {
        atomic_store(&p->recv->view_owed, true);
    }
    p->data.provisioned = false;
    p->data.lost_epoch = ls_uuid_zero;
    announce_joined(p);
}

/* The database has this view already. A node that was removed and readmitted while it waited for
 * its SST learns only now that it was out, with data that have the view of its return. Unless the
 * server is shown a view for that, it takes itself to be outside for good. */
static void skip_view(struct ls_provider *p, struct ls_item *item)
{
    if (p->recv->shown_out && item->mine) {
        p->recv->return_skipped = true;
        atomic_store(&p->recv->view_owed, true);
    }
    if (item->mine && !p->recv->no_state) {
        ls_transparent_take(item->config);
        ls_transparent_follow(p);
    }
    keep_view(p, item->config);
    item->config = NULL;
}

void ls_views_wake_server(struct ls_provider *p, void *recv_ctx)
{
    const struct ls_config *last = p->recv->last_view;
    int64_t position = ls_monitor_position(&p->apply_order);
    struct ls_config *c = ls_alloc_raw(sizeof(*c));

    ls_mutex_lock(&p->lock);
    *c = last != NULL ? *last : p->cluster.config;
    ls_mutex_unlock(&p->lock);
    if (last == NULL && c->view > 1) {
        c->view--;
    }
    if (last == NULL && !ls_stream_views_await_origins(p)) {
        p->recv->no_state = true;
    } else {
        show_known_view(p, recv_ctx,
                        ls_stream_views_pad(make_view(p, c, WSREP_VIEW_PRIMARY, position, false),
                                            last == NULL ? &p->recv->origins.set : NULL));
    }
    if (p->recv->return_skipped) {
        show_known_view(p, recv_ctx,
                        make_view(p, c, WSREP_VIEW_PRIMARY, position, p->recv->return_skipped));
    }
    p->recv->return_skipped = false;
    free(c);
}

/* Has the server roll back the streaming transactions of the nodes that this view readmits. */
static void end_streams(struct ls_provider *p, void *recv_ctx, const struct ls_item *item)
{
    wsrep_view_info_t *v = make_view(p, item->config, WSREP_VIEW_PRIMARY, item->seqno - 1, false);

    ls_streams_await_stranded(&p->streams, ls_clock_us() + STRANDED_US);
    if (ls_stream_views_hide_readmitted(v, item->config, item->index, p->recv->last_view)) {
        show_known_view(p, recv_ctx, v);
    } else {
        free(v);
    }
}

static bool leaving(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool yes = ls_link_is_closing(p->link.state);
    ls_mutex_unlock(&p->lock);
    return yes;
}

/* Whether the cluster has forgotten that this node's state is complete: no node had met it after an
 * outage, or the view that readmitted it was ordered after its announcement. Until it announces
 * again, it does not become Synced. */
static bool is_doubted(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    const struct ls_member *me = ls_config_find(&p->cluster.config, &p->cluster.self);
    bool yes = me != NULL && !ls_node_is_full(me->state) &&
               atomic_load(&p->state.phase) >= LS_PHASE_JOINED;
    ls_mutex_unlock(&p->lock);
    return yes;
}

static void take_view(struct ls_provider *p, void *recv_ctx, struct ls_item *item)
{
    ls_apply_wait(p, recv_ctx, item->seqno - 1);
    if (item->parting && leaving(p)) {
        /* this view is for the other nodes; here the final view follows */
        p->recv->left_at = item->seqno;
        return;
    }
    if (!atomic_load(&p->state.inconsistent)) {
        end_streams(p, recv_ctx, item);
        p->recv->return_skipped = false;
        if (item->mine) {
            ls_transparent_take(item->config);
        }
        ls_node_binlog_view_begin(p, item->seqno);
        /* last_committed_id answers one below the view's seqno inside (trap 17). */
        show_view(p, recv_ctx, item->config, WSREP_VIEW_PRIMARY, item->seqno, item->mine);
        if (p->recv->no_state) {
            return;
        }
        ls_node_binlog_view_end(p, item->seqno);
        ls_node_storage_sync_for_manager(p); /* it now outranks all former members */
        p->recv->shown_out = false;
        if (item->mine) {
            save_view(p, item->config);
            ls_transparent_follow(p);
        } else {
            save_seqno(p, LS_SEQNO_UNDEFINED); /* as when the server was woken without a view */
        }
    }
    keep_view(p, item->config);
    item->config = NULL;
    ls_monitor_pass(&p->commit_order, item->seqno);
    ls_monitor_pass(&p->apply_order, item->seqno);
    ls_progress_applied(p);
}

void ls_views_primary(struct ls_provider *p, void *recv_ctx, struct ls_item *item)
{
    if (item->seqno <= p->recv->skip_upto) {
        skip_view(p, item);
    } else {
        take_view(p, recv_ctx, item);
    }
    if (item->mine && !p->recv->no_state) {
        ls_outcome_admitted(p, item->seqno);
    }
    /* Also if the SST already contained the view that readmitted this node: the announcement made
     * after the SST did not count, see losses_met. */
    if (item->mine && !p->recv->no_state && (p->recv->rejoin || is_doubted(p))) {
        announce_joined(p);
    }
}

void ls_views_nonprimary(struct ls_provider *p, void *recv_ctx, struct ls_item *item)
{
    ls_apply_wait(p, recv_ctx, item->seqno);
    p->recv->rejoin = true;
    /* A non-primary node ceases to be desynced and returns as Synced. Otherwise the server would
     * wait for synced_cb until a client resyncs it. A donation continues, and ends by itself. */
    ls_mutex_lock(&p->lock);
    p->state.desyncs = 0;
    p->recv->losses_shown++;
    ls_mutex_unlock(&p->lock);
    if (!atomic_load(&p->state.inconsistent)) {
        show_view(p, recv_ctx, item->config, WSREP_VIEW_NON_PRIMARY,
                  ls_monitor_position(&p->apply_order), true);
    }
}

void ls_views_cut_off(struct ls_provider *p, void *recv_ctx)
{
    struct ls_config *c = ls_alloc(sizeof(*c));

    ls_mutex_lock(&p->lock);
    const struct ls_member *me = ls_config_find(&p->cluster.config, &p->cluster.self);
    c->group = p->cluster.group;
    if (me != NULL) {
        c->members[c->count++] = *me;
    }
    ls_mutex_unlock(&p->lock);
    if (c->count > 0) {
        show_view(p, recv_ctx, c, WSREP_VIEW_NON_PRIMARY, ls_monitor_position(&p->apply_order),
                  true);
    }
    free(c);
}

void ls_views_synced(struct ls_provider *p, void *recv_ctx, struct ls_item *item)
{
    ls_apply_wait(p, recv_ctx, item->seqno);
    if (atomic_load(&p->state.inconsistent)) {
        return;
    }
    if (p->recv->return_skipped) {
        ls_views_wake_server(p, recv_ctx);
    }
    ls_transparent_follow(p); /* an SST may have brought all views */
    ls_transparent_steps_follow(p);
    ls_info("Synchronized with group, ready for connections");
    if (p->server.synced(p->server.app_ctx) != WSREP_CB_SUCCESS) {
        ls_fatal_refused(p, "the state Synced");
        return;
    }
    ls_ready_take(&p->recv->ready);
    ls_source_start_synced();
    ls_init_file_note_synced();
}

static void save_final(struct ls_provider *p)
{
    struct ls_grastate s;
    struct ls_error err = {};

    ls_saved_state_get(p->data.saved, &s);
    ls_mutex_lock(&p->lock);
    s.position.uuid = p->cluster.group;
    ls_mutex_unlock(&p->lock);
    s.position.seqno = ls_monitor_position(&p->apply_order);
    if (s.position.seqno >= 0 && !ls_uuid_is_zero(&s.position.uuid)) {
        ls_exit_position_set(ls_saved_state_dir(p->data.saved), &s);
        s.position.seqno = LS_SEQNO_UNDEFINED;
        (void)ls_saved_state_set(p->data.saved, &s, &err);
    }
    (void)ls_gvwstate_remove(p->server.data_dir, &err);
}

static bool ends_by_failure(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool failed = p->link.state == LS_LINK_FAILED;
    ls_mutex_unlock(&p->lock);
    return failed;
}

/* On an inconsistent node an applier may be stuck for good, so the wait is limited (trap 39). */
static void drain_for_final(struct ls_provider *p, void *recv_ctx, int64_t seqno)
{
    int64_t deadline_us = atomic_load(&p->state.inconsistent) ? ls_clock_us() + FINAL_DRAIN_US : -1;

    ls_apply_drain(p, recv_ctx, seqno, deadline_us, "before this server ends");
}

/* Shutdown hangs until the server has seen this view and every receiver has returned (trap 38). */
void ls_views_final(struct ls_provider *p, void *recv_ctx, struct ls_item *item)
{
    struct ls_config none = {.count = 0};
    int64_t position = LS_SEQNO_UNDEFINED;

    if (!p->recv->no_state) {
        drain_for_final(p, recv_ctx, p->recv->left_at > 0 ? p->recv->left_at - 1 : item->seqno);
    }
    ls_source_start_halt();
    ls_inspection_allow(false);
    ls_compare_halt(p);
    ls_surveys_halt(p);
    ls_builds_halt(p);
    ls_event_mutex_drain();
    ls_shared_settings_halt();
    ls_ddl_mark_disconnected(p);
    if (!p->recv->no_state && !atomic_load(&p->state.inconsistent)) {
        /* Without save_final() the next start is as after a crash, and takes the position from the
         * storage engine. Or the file has no position on purpose, and must keep none. */
        bool keeps = atomic_load(&p->data.diverged) || atomic_load(&p->data.ddl_interrupted);
        keeps = keeps || !atomic_load(&p->state.storage_up); /* it is as the start found it */
        if (!ends_by_failure(p) && !ls_votes_left_open(p) && !keeps) {
            ls_node_binlog_close(p);
            save_final(p);
        }
        position = ls_monitor_position(&p->apply_order); /* the server keeps showing its position */
        ls_mutex_lock(&p->lock);
        none.group = p->cluster.group;
        ls_mutex_unlock(&p->lock);
    }
    show_view(p, recv_ctx, &none, WSREP_VIEW_NON_PRIMARY, position, false);
    ls_mutex_lock(&p->lock);
    p->link.connected = false;
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    ls_queue_close(&p->queue);
}
