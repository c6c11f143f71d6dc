/* Orders a local TOI statement, waits for its turn, and puts its error to the vote. */
#include "plugin/provider/client/toi.h"

#include "plugin/provider/apply/progress.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/client/locked.h"
#include "plugin/provider/client/submit.h"
#include "plugin/provider/mariadb/refuse.h"
#include "plugin/provider/mariadb/server.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"

#include "gcomm/log/segment.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>

static enum ls_rc build(struct ls_provider *p, struct ls_trx *toi, const wsrep_key_t *keys,
                        size_t keys_num, const wsrep_buf_t *action, size_t count)
{
    ls_ws_set_max_size(toi->builder, atomic_load(&p->client->max_ws_size));
    enum ls_rc rc = ls_submit_add_keys(toi->builder, keys, keys_num, LS_KEY_EXCLUSIVE);
    for (size_t i = 0; i < count && rc == LS_OK; i++) {
        rc = ls_ws_add_data(toi->builder, action[i].ptr, action[i].len, true);
    }
    return rc;
}

/* The server does not call to_execute_end for it: its seqno passes here. */
static wsrep_status_t give_up(struct ls_provider *p, struct ls_trx *toi, enum ls_rc why)
{
    wsrep_status_t rc = why == LS_E_TOOBIG ? WSREP_SIZE_EXCEEDED : WSREP_CONN_FAIL;

    if (toi->state == LS_TRX_FAILED) {
        atomic_fetch_add(&p->counters.local_cert_failures, 1);
        ls_monitor_pass(&p->commit_order, toi->seqno);
        ls_monitor_pass(&p->apply_order, toi->seqno);
        ls_progress_applied(p);
        rc = WSREP_TRX_FAIL;
    }
    ls_trx_remove(&p->client->tois, toi);
    return rc;
}

/* An applier executes it then, as on the other nodes. */
static bool hand_over(struct ls_provider *p, const struct ls_trx *toi)
{
    struct ls_engine *e = ls_node_use_engine(p);
    struct ls_log_pin *pin;
    struct ls_entry entry;
    bool ok = false;

    if (e == NULL) {
        return false;
    }
    if (ls_log_get(ls_engine_log(e), toi->index, &entry, &pin)) {
        struct ls_item item = ls_item_of_entry(&entry, pin, true, toi->seqno - 1);
        ok = ls_log_payload_is_whole(ls_engine_log(e), &entry) && ls_queue_hand(&p->queue, &item);
        if (!ok) {
            ls_log_unpin(pin);
        }
    }
    ls_node_drop_engine(p);
    if (ok) {
        ls_monitor_kick_all(&p->apply_order);
    }
    return ok;
}

/* Some statements lock tables before they come here (CREATE VIEW, all beside LOCK TABLES), and what
 * is ordered before them may need those: the server kills who is in its way, and waits until that
 * one lets go. So a killed session does not wait for its turn, nor does one in a deadlock with its
 * LOCK TABLES (locked.h). False: an applier executes the statement. */
static bool wait_turn(struct ls_provider *p, const struct ls_trx *toi)
{
    bool handed = false, deadlock = false;
    int64_t waiter = 0;

    ls_server_wait_begin();
    while (!handed &&
           ls_monitor_wait(&p->apply_order, toi->seqno - 1, ls_clock_us() + LS_LOCKED_CHECK_US,
                           NULL, NULL) == LS_E_TIMEOUT) {
        deadlock = ls_locked_is_deadlock(p, toi->seqno, &waiter);
        handed = (deadlock || ls_server_is_killed()) && hand_over(p, toi);
    }
    ls_server_wait_end();
    if (handed && deadlock) {
        ls_locked_yield(waiter, "was already replicated, and is executed on all nodes");
    }
    return !handed;
}

static wsrep_status_t enter(struct ls_provider *p, struct ls_trx *toi, wsrep_trx_meta_t *meta)
{
    if (!wait_turn(p, toi)) {
        ls_info(
            "The client of the DDL statement with seqno %lld was killed while it waited for its "
            "turn. The statement was already replicated: an applier executes it, as on all nodes",
            (long long)toi->seqno);
        ls_trx_remove(&p->client->tois, toi);
        ls_server_fail_statement("Killed while it waited for its turn. The statement was already "
                                 "replicated: all nodes execute it, this one too");
        return WSREP_NOT_ALLOWED;
    }
    ls_mutex_lock(&toi->lock);
    ls_trx_move(toi, LS_TRX_COMMITTING);
    ls_mutex_unlock(&toi->lock);
    ls_running_local_begin(&p->running, toi->seqno);
    ls_running_set_statement(true);
    ls_submit_fill_meta(p, toi, WSREP_UNDEFINED_TRX_ID, meta);
    struct ls_gtid ddl = {ls_uuid_from_wsrep(&meta->gtid.uuid), toi->seqno};
    ls_saved_state_mark_ddl(p->data.saved, &ddl, NULL);
    /* The others execute it, whatever was killed here: the server, which protects a statement from
     * KILL from now on, would end one that was killed before, and take its error for one to ignore
     * (wsrep_ignore_apply_errors). */
    if (ls_server_forget_kill()) {
        ls_info("Ignoring KILL for the DDL statement with seqno %lld: it was already replicated, "
                "so this node executes it like all others",
                (long long)toi->seqno);
    }
    return WSREP_OK;
}

wsrep_status_t ls_toi_start(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_key_t *keys,
                            size_t keys_num, const wsrep_buf_t *action, size_t count,
                            uint32_t flags, wsrep_trx_meta_t *meta)
{
    struct ls_provider *p = ls_node_of(self);

    ls_submit_clear_meta(meta);
    if ((flags & LS_WS_TRX_START) == 0 || (flags & LS_WS_TRX_END) == 0) {
        ls_error_log("Non-blocking DDL (wsrep_OSU_method=NBO) is not supported. The statement was "
                     "not executed. Use wsrep_OSU_method=TOI or RSU");
        return WSREP_NOT_IMPLEMENTED;
    }
    if (atomic_load(&p->state.inconsistent)) {
        return WSREP_NODE_FAIL;
    }
    if (!ls_state_accepts_commits(p)) {
        return WSREP_CONN_FAIL;
    }
    if (ls_trx_find(&p->client->tois, conn) != NULL) {
        return WSREP_NOT_ALLOWED; /* one connection runs one statement at a time */
    }
    if (ls_refuse_statement(keys, keys_num)) {
        return WSREP_NOT_ALLOWED;
    }
    struct ls_trx *toi = ls_trx_create(&p->client->tois, conn);
    if (toi == NULL) {
        return WSREP_NODE_FAIL;
    }
    toi->conn = conn;
    enum ls_rc rc = build(p, toi, keys, keys_num, action, count);
    if (rc == LS_OK) {
        rc = ls_submit_and_wait(p, toi, flags | LS_WS_ISOLATION, WSREP_UNDEFINED_TRX_ID, false);
    }
    if (rc != LS_OK || toi->state != LS_TRX_CERTIFIED) {
        return give_up(p, toi, rc);
    }
    return enter(p, toi, meta);
}

wsrep_status_t ls_toi_end(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_buf_t *error)
{
    struct ls_provider *p = ls_node_of(self);
    struct ls_trx *toi = ls_trx_find(&p->client->tois, conn);

    if (toi == NULL) {
        return WSREP_NOT_ALLOWED;
    }
    ls_running_set_statement(false);
    ls_running_local_end(&p->running);
    /* A lost vote is told in the log, and not to the client: it gets the statement's error. One
     * that has come to its end by a time-out or an administrator is none that the others have, and
     * none that the server tells. */
    char killed[40];
    wsrep_buf_t own = {killed, 0};
    unsigned code = error == NULL || error->len == 0 ? ls_server_kill_error() : 0;
    if (code != 0) {
        own.len = (size_t)snprintf(killed, sizeof(killed), "Killed, Error_code: %u;", code);
        error = &own;
    }
    if (error != NULL && error->len > 0) {
        ls_votes_accept(
            p, &(struct ls_failure){.seqno = toi->seqno, .error = error, .statement = true});
    }
    ls_mutex_lock(&toi->lock);
    ls_trx_move(toi, LS_TRX_COMMITTED);
    ls_mutex_unlock(&toi->lock);
    ls_monitor_pass(&p->commit_order, toi->seqno);
    ls_monitor_pass(&p->apply_order, toi->seqno);
    ls_saved_state_mark_safe(p->data.saved, NULL); /* a sync that nobody else has to wait for */
    ls_progress_committed(p, toi->seqno);
    ls_trx_remove(&p->client->tois, toi);
    return WSREP_OK;
}
