/* Orders a local TOI statement, waits for its turn, sends its clearance, and puts its error to the
 * vote. */
#include "plugin/provider/client/toi.h"

#include "plugin/provider/apply/clearance.h"
#include "plugin/provider/apply/progress.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/client/locked.h"
#include "plugin/provider/client/submit.h"
#include "plugin/provider/mariadb/refuse.h"
#include "plugin/provider/mariadb/server.h"
#include "plugin/provider/node/fatal.h"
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

static bool is_held(const struct ls_trx *toi)
{
    return (toi->flags & LS_WS_HELD) != 0;
}

/* What becomes of a statement that was handed over. Under LOCK TABLES it is withdrawn, because the
 * server has not checked it against the session's locks. */
static enum ls_clearance_state clear_handed(struct ls_provider *p, const struct ls_trx *toi)
{
    if (!is_held(toi)) {
        return LS_CLEARANCE_EXECUTE;
    }
    bool withdraws = ls_server_holds_table_locks();
    ls_clearance_send(p, toi->seqno, withdraws);
    return withdraws ? ls_clearance_await(p, toi->seqno) : LS_CLEARANCE_EXECUTE;
}

/* Some statements lock tables before they come here (CREATE VIEW, all beside LOCK TABLES), and what
 * is ordered before them may need those: the server kills who is in its way, and waits until that
 * one lets go. So a killed session does not wait for its turn, nor does one in a deadlock with its
 * LOCK TABLES (locked.h). False: an applier has the statement, and *fate says what it does. */
static bool wait_turn(struct ls_provider *p, const struct ls_trx *toi,
                      enum ls_clearance_state *fate)
{
    static const char *const fates[] = {
        [LS_CLEARANCE_OPEN] = "was already replicated, and may be executed on all nodes",
        [LS_CLEARANCE_EXECUTE] = "was already replicated, and is executed on all nodes",
        [LS_CLEARANCE_REFUSED] = "was withdrawn, and is executed on no node",
    };
    bool handed = false, deadlock = false;
    int64_t waiter = 0;

    ls_server_wait_begin();
    while (!handed &&
           ls_monitor_wait(&p->apply_order, toi->seqno - 1, ls_clock_us() + LS_LOCKED_CHECK_US,
                           NULL, NULL) == LS_E_TIMEOUT) {
        deadlock = ls_locked_is_deadlock(p, toi->seqno, &waiter);
        handed = (deadlock || ls_server_is_killed()) && hand_over(p, toi);
    }
    if (handed) {
        *fate = clear_handed(p, toi);
    }
    ls_server_wait_end();
    if (handed && deadlock) {
        ls_locked_yield(waiter, fates[*fate]);
    }
    return !handed;
}

static void fail_handed(int64_t seqno, enum ls_clearance_state fate)
{
    if (fate == LS_CLEARANCE_REFUSED) {
        ls_server_fail_statement(
            "Killed while it waited for its turn. No node executes the statement");
    } else if (fate == LS_CLEARANCE_OPEN) {
        ls_server_fail_statement("Killed while it waited for its turn. The statement was already "
                                 "replicated: all nodes may execute it");
    } else {
        ls_info(
            "The client of the DDL statement with seqno %lld was killed while it waited for its "
            "turn. The statement was already replicated: an applier executes it, as on all nodes",
            (long long)seqno);
        ls_server_fail_statement("Killed while it waited for its turn. The statement was already "
                                 "replicated: all nodes execute it, this one too");
    }
}

static wsrep_status_t enter(struct ls_provider *p, struct ls_trx *toi, wsrep_trx_meta_t *meta)
{
    enum ls_clearance_state fate = LS_CLEARANCE_EXECUTE;

    if (!wait_turn(p, toi, &fate)) {
        fail_handed(toi->seqno, fate);
        ls_trx_remove(&p->client->tois, toi);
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
    if (is_held(toi)) {
        ls_clearance_running(p, toi->seqno);
    }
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
    bool held = ls_node_format(p) >= LS_FORMAT_CLEARANCES && ls_refuse_is_told();
    if (ls_refuse_statement(keys, keys_num, held)) {
        return WSREP_NOT_ALLOWED;
    }
    struct ls_trx *toi = ls_trx_create(&p->client->tois, conn);
    if (toi == NULL) {
        return WSREP_NODE_FAIL;
    }
    toi->conn = conn;
    enum ls_rc rc = build(p, toi, keys, keys_num, action, count);
    if (rc == LS_OK) {
        flags |= LS_WS_ISOLATION | (held ? LS_WS_HELD : 0);
        rc = ls_submit_and_wait(p, toi, flags, WSREP_UNDEFINED_TRX_ID, false);
    }
    if (rc != LS_OK || toi->state != LS_TRX_CERTIFIED) {
        return give_up(p, toi, rc);
    }
    return enter(p, toi, meta);
}

/* The other nodes execute what this one has refused. The client must not take its error to mean
 * that nothing has happened. */
static void leave_refused(struct ls_provider *p, int64_t seqno)
{
    char why[160];

    snprintf(why, sizeof(why),
             "this node refused the DDL statement with seqno %lld, but could not tell the other "
             "nodes in time, so they may execute it",
             (long long)seqno);
    ls_server_close_connection();
    ls_fatal_diverge(p, why);
}

/* The statement has ended here. True: the server has refused it, and there is nothing to vote on.
 */
static bool clear_ended(struct ls_provider *p, int64_t seqno)
{
    enum ls_refusal refusal = ls_refuse_outcome();

    ls_clearance_send(p, seqno, refusal != LS_REFUSAL_NONE);
    if (refusal == LS_REFUSAL_NONE) {
        return false;
    }
    ls_server_wait_begin();
    bool in_time = ls_clearance_await(p, seqno) == LS_CLEARANCE_REFUSED;
    ls_server_wait_end();
    if (in_time) {
        return true;
    }
    if (refusal == LS_REFUSAL_SESSION) {
        leave_refused(p, seqno);
        return true;
    }
    ls_warn("This node refused the ALTER with seqno %lld, but could not tell the other nodes in "
            "time. If the session's alter_algorithm was the cause, they have executed it: compare "
            "the table's definition on all nodes",
            (long long)seqno);
    return false;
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
    bool refused = is_held(toi) && clear_ended(p, toi->seqno);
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
    if (!refused && error != NULL && error->len > 0) {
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
