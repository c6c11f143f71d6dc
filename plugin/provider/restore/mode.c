/* See mode.h. */
#include "plugin/provider/restore/mode.h"

#include "plugin/provider/mariadb/hooks/hooks.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/restore/applier.h"
#include "plugin/provider/restore/context.h"
#include "plugin/records/feed.h"

#include "wsrep/os/clock.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/spill.h"
#include "wsrep/os/unix_socket.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

/* ---- the life cycle ---- */

static wsrep_status_t open_connection(wsrep_t *self, const char *cluster_name, const char *url,
                                      const char *state_donor, wsrep_bool_t bootstrap)
{
    return atomic_load(&ls_node_of(self)->restore->has_first) ? WSREP_NODE_FAIL : WSREP_OK;
}

static wsrep_status_t close_connection(wsrep_t *self)
{
    struct ls_restore_context *c = ls_node_of(self)->restore;

    atomic_store(&c->failed, true);
    ls_listen_break(c->feed);
    ls_mutex_lock(&c->lock);
    c->closing = true;
    ls_cond_broadcast(&c->changed);
    ls_mutex_unlock(&c->lock);
    return WSREP_OK;
}

static void await_closing(struct ls_restore_context *c)
{
    ls_mutex_lock(&c->lock);
    while (!c->closing) {
        ls_cond_wait(&c->changed, &c->lock);
    }
    ls_mutex_unlock(&c->lock);
}

/* The first applier only shows views. Its session is older than the backup's settings, which
 * lockstepctl completes before it has the server start the other appliers. */
static void show_views(struct ls_provider *p, void *recv_ctx)
{
    struct ls_restore_context *c = p->restore;

    if (ls_restore_view_first(p, recv_ctx)) {
        ls_hooks_install(LS_HOOKS_ENGINES_UP);
        (void)ls_restore_confine(p);
    } else {
        atomic_store(&c->failed, true);
        ls_listen_break(c->feed);
    }
    ls_monitor_pass(&p->commit_order, LS_RESTORE_FIRST_VIEW);
    ls_monitor_pass(&p->apply_order, LS_RESTORE_FIRST_VIEW);
    await_closing(c);
    ls_mutex_lock(&c->reading);
    c->ended = true;
    ls_mutex_unlock(&c->reading);
    ls_monitor_await(&p->apply_order, c->taken);
    ls_restore_view_final(p, recv_ctx);
}

static wsrep_status_t receive(wsrep_t *self, void *recv_ctx)
{
    struct ls_provider *p = ls_node_of(self);

    if (!atomic_exchange(&p->restore->has_first, true)) {
        show_views(p, recv_ctx);
        return WSREP_OK;
    }
    ls_restore_apply(p, recv_ctx);
    await_closing(p->restore);
    return WSREP_CONN_FAIL;
}

/* A server that exits on an error does not end its appliers first, so their state stays. */
static void keep(wsrep_t *self)
{
}

/* ---- positions and status ---- */

static wsrep_status_t last_committed(wsrep_t *self, wsrep_gtid_t *gtid)
{
    struct ls_provider *p = ls_node_of(self);

    *gtid =
        (wsrep_gtid_t){ls_uuid_to_wsrep(&p->restore->group), ls_monitor_position(&p->apply_order)};
    return WSREP_OK;
}

/* lockstepctl drains the feed before it reads. */
static wsrep_status_t sync_wait(wsrep_t *self, wsrep_gtid_t *upto, int timeout_s,
                                wsrep_gtid_t *gtid)
{
    return gtid != NULL ? last_committed(self, gtid) : WSREP_OK;
}

static struct wsrep_stats_var *get_stats(wsrep_t *self)
{
    static struct wsrep_stats_var none[1];

    return none;
}

static void free_stats(wsrep_t *self, struct wsrep_stats_var *vars)
{
}

/* ---- clients, which can write only with wsrep_on=OFF ---- */

static wsrep_status_t refuse(wsrep_t *self)
{
    return WSREP_CONN_FAIL;
}

static wsrep_seqno_t refuse_pause(wsrep_t *self)
{
    return WSREP_SEQNO_UNDEFINED;
}

static wsrep_status_t refuse_commit(wsrep_t *self, wsrep_conn_id_t conn, wsrep_ws_handle_t *handle,
                                    uint32_t flags, wsrep_trx_meta_t *meta)
{
    *meta = (wsrep_trx_meta_t){.gtid.seqno = WSREP_SEQNO_UNDEFINED};
    return WSREP_CONN_FAIL;
}

static wsrep_status_t refuse_statement(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_key_t *keys,
                                       size_t keys_num, const wsrep_buf_t *action, size_t count,
                                       uint32_t flags, wsrep_trx_meta_t *meta)
{
    return refuse_commit(self, conn, NULL, flags, meta);
}

static wsrep_status_t refuse_key(wsrep_t *self, wsrep_ws_handle_t *handle, const wsrep_key_t *keys,
                                 size_t count, wsrep_key_type_t type, wsrep_bool_t copy)
{
    return WSREP_CONN_FAIL;
}

static wsrep_status_t refuse_data(wsrep_t *self, wsrep_ws_handle_t *handle, const wsrep_buf_t *data,
                                  size_t count, wsrep_data_type_t type, wsrep_bool_t copy)
{
    return WSREP_CONN_FAIL;
}

static wsrep_status_t refuse_rollback(wsrep_t *self, wsrep_trx_id_t trx, const wsrep_buf_t *data)
{
    return WSREP_CONN_FAIL;
}

static wsrep_status_t release(wsrep_t *self, wsrep_ws_handle_t *handle)
{
    return WSREP_OK;
}

static wsrep_status_t grant_abort(wsrep_t *self, wsrep_seqno_t bf_seqno, wsrep_trx_id_t victim,
                                  wsrep_seqno_t *victim_seqno)
{
    *victim_seqno = WSREP_SEQNO_UNDEFINED;
    return WSREP_OK;
}

/* Replays, the end of a TOI statement and SSTs can follow only what is refused here. */
static void replace_functions(wsrep_t *self)
{
    self->connect = open_connection;
    self->disconnect = close_connection;
    self->recv = receive;
    self->free = self->stats_reset = keep;
    self->commit_order_enter = ls_restore_order_enter;
    self->commit_order_leave = ls_restore_order_leave;
    self->last_committed_id = last_committed;
    self->sync_wait = sync_wait;
    self->stats_get = get_stats;
    self->stats_free = free_stats;
    self->desync = self->resync = self->resume = refuse;
    self->pause = refuse_pause;
    self->certify = refuse_commit;
    self->to_execute_start = refuse_statement;
    self->append_key = refuse_key;
    self->append_data = refuse_data;
    self->rollback = refuse_rollback;
    self->release = release;
    self->abort_certification = grant_abort;
}

static struct ls_uuid random_uuid(void)
{
    const uint64_t bits[2] = {ls_os_random(), ls_os_random()};
    struct ls_uuid id;

    memcpy(&id, bits, sizeof(id));
    return id;
}

bool ls_restore_is_asked(const char *options)
{
    return options != NULL && strcmp(options, LS_FEED_OPTION) == 0;
}

enum ls_rc ls_restore_open(wsrep_t *self, struct ls_error *err)
{
    static struct ls_restore_context c; /* the provider is loaded once (trap 3) */
    struct ls_provider *p = ls_node_of(self);
    char path[PATH_MAX];

    snprintf(path, sizeof(path), "%s/" LS_FEED_SOCKET, p->server.data_dir);
    if (ls_unix_connect(path, &c.feed, err) != LS_OK) {
        return ls_error_wrap(err, LS_E_INVAL,
                             "remove " LS_FEED_OPTION
                             ", which only lockstepctl may set for a server of its own");
    }
    ls_spill_set_place(p->server.data_dir, true); /* the archive may be encrypted */
    c.self = random_uuid();
    c.origin = random_uuid();
    c.group = random_uuid();
    c.taken = LS_RESTORE_FIRST_VIEW;
    ls_mutex_init(&c.reading);
    ls_mutex_init(&c.lock);
    ls_cond_init(&c.changed);
    ls_monitor_init(&p->commit_order, LS_RESTORE_FIRST_VIEW - 1);
    ls_monitor_init(&p->apply_order, LS_RESTORE_FIRST_VIEW - 1);
    p->restore = &c;
    replace_functions(self);
    return LS_OK;
}
