/* Orders a local TOI statement, waits for its turn, and has its outcome compared. */
#include "plugin/provider/ddl/origin/statement.h"

#include "plugin/provider/apply/progress.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/client/locked.h"
#include "plugin/provider/client/submit.h"
#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/ddl/driver.h"
#include "plugin/provider/ddl/dropped_tables.h"
#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/ddl/origin/held.h"
#include "plugin/provider/ddl/origin/table_fence.h"
#include "plugin/provider/ddl/origin/unsafe.h"
#include "plugin/provider/ddl/report.h"
#include "plugin/provider/mariadb/accounts.h"
#include "plugin/provider/mariadb/carried.h"
#include "plugin/provider/mariadb/refusals.h"
#include "plugin/provider/mariadb/refuse.h"
#include "plugin/provider/mariadb/rewrite.h"
#include "plugin/provider/mariadb/server.h"
#include "plugin/provider/mariadb/table_cache.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/order/ballot.h"

#include "gcomm/log/segment.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>

/* What the server has passed to to_execute_start. */
struct request {
    wsrep_conn_id_t conn;
    const wsrep_key_t *keys;
    size_t key_count;
    const wsrep_buf_t *action;
    size_t action_count;
    uint32_t flags;
};

/* The server calls start and end on one thread, with no other TOI statement between them. */
static _Thread_local struct ls_local_toi local;

/* An applier keeps a statement's time zone until another one names its own. Older releases name
 * none, so while they may be members, a session's zone would leak into their statements. */
static enum ls_rc add_with_session(struct ls_provider *p, struct ls_trx *toi,
                                   const wsrep_buf_t *action)
{
    const char *zone = ls_session_time_zone(ls_node_format(p) >= LS_FORMAT_OUTCOMES);
    size_t size = 0;

    void *events = ls_carried_attach(action->ptr, action->len, zone, &size);
    enum ls_rc rc = ls_ws_add_data(toi->builder, events, size, true);
    free(events);
    return rc;
}

static enum ls_rc add_action(struct ls_provider *p, struct ls_trx *toi, const wsrep_buf_t *action)
{
    size_t size = 0;

    if (local.shared_text == NULL) {
        return add_with_session(p, toi, action);
    }
    void *events = ls_rewrite_statement(action->ptr, action->len, local.shared_text, &size);
    enum ls_rc rc = add_with_session(p, toi, &(wsrep_buf_t){events, size});
    free(events);
    return rc;
}

static enum ls_rc build(struct ls_provider *p, struct ls_trx *toi, const struct request *r)
{
    ls_ws_set_max_size(toi->builder, atomic_load(&p->client->max_ws_size));
    enum ls_rc rc = ls_submit_add_keys(toi->builder, r->keys, r->key_count, LS_KEY_EXCLUSIVE);
    for (size_t i = 0; i < r->action_count && rc == LS_OK; i++) {
        rc = add_action(p, toi, &r->action[i]);
    }
    if (rc == LS_OK && local.note != NULL) {
        rc = ls_ws_add_data(toi->builder, local.note, local.note_size, false);
    }
    return rc;
}

/* The server does not call to_execute_end for it: its seqno passes here. */
static wsrep_status_t fail_start(struct ls_provider *p, struct ls_trx *toi, enum ls_rc why)
{
    if (toi->state == LS_TRX_FAILED) {
        atomic_fetch_add(&p->counters.local_cert_failures, 1);
        ls_monitor_pass(&p->commit_order, toi->seqno);
        ls_monitor_pass(&p->apply_order, toi->seqno);
        ls_progress_applied(p);
        return WSREP_TRX_FAIL;
    }
    return why == LS_E_TOOBIG ? WSREP_SIZE_EXCEEDED : WSREP_CONN_FAIL;
}

/* Hands the statement to an applier, which treats it as on the other nodes. */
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

int64_t ls_toi_order_for_appliers(struct ls_provider *p, const wsrep_key_t *key,
                                  const wsrep_buf_t *event, const wsrep_buf_t *note, bool locked)
{
    const wsrep_conn_id_t conn = ls_server_connection_id();
    struct ls_trx *toi = ls_state_accepts_commits(p) ? ls_trx_create(&p->client->tois, conn) : NULL;
    int64_t seqno = LS_SEQNO_UNDEFINED;

    if (toi == NULL) {
        return seqno;
    }
    if (ls_table_fence_refuses_own_statement(p, toi, key)) {
        ls_trx_remove(&p->client->tois, toi);
        return seqno;
    }
    toi->conn = conn;
    enum ls_rc rc = ls_submit_add_keys(toi->builder, key, 1, LS_KEY_EXCLUSIVE);
    rc = rc == LS_OK ? ls_ws_add_data(toi->builder, event->ptr, event->len, true) : rc;
    rc = rc == LS_OK ? ls_ws_add_data(toi->builder, note->ptr, note->len, false) : rc;
    if (rc == LS_OK) {
        rc = ls_submit_and_wait(p, toi, LS_WS_TRX_START | LS_WS_TRX_END | LS_WS_ISOLATION,
                                WSREP_UNDEFINED_TRX_ID,
                                locked ? LS_SUBMIT_AT_ONCE : LS_SUBMIT_UNTIL_SENT);
    }
    if (rc != LS_OK || toi->state != LS_TRX_CERTIFIED) {
        (void)fail_start(p, toi, rc);
    } else if (hand_over(p, toi)) {
        seqno = toi->seqno;
    } else { /* the connection has ended */
        ls_monitor_pass(&p->commit_order, toi->seqno);
        ls_monitor_pass(&p->apply_order, toi->seqno);
    }
    ls_trx_remove(&p->client->tois, toi);
    return seqno;
}

static bool is_held(void)
{
    return (local.flags & LS_WS_HELD) != 0;
}

/* What becomes of a statement that was handed over. A held one is skipped, because the server has
 * not checked it. With claims no other node can have it executed. */
static enum ls_clearance_state clear_handed(struct ls_provider *p, const struct ls_trx *toi)
{
    if (!is_held()) {
        return LS_CLEARANCE_EXECUTE;
    }
    ls_clearance_say(p, toi->seqno, LS_WORD_SKIP, 0);
    return (local.flags & LS_WS_CLAIMS) != 0
               ? LS_CLEARANCE_SKIP
               : ls_clearance_await(p, toi->seqno, LS_CLEARANCE_EXECUTE);
}

static void fail_handed(int64_t seqno, enum ls_clearance_state fate)
{
    if (fate == LS_CLEARANCE_SKIP) {
        ls_server_fail_statement(
            "Killed while it waited for its turn. No node executes the statement");
    } else if (fate != LS_CLEARANCE_EXECUTE) {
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

/* Some statements lock tables before they come here (CREATE VIEW, all beside LOCK TABLES), and an
 * earlier seqno may need those: the server then kills this session, and waits for its locks. So a
 * killed session does not wait for its turn, nor does one in a deadlock with its LOCK TABLES
 * (locked.h). False: an applier has the statement, and the client's error is set. */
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
    if (!handed) {
        return true;
    }
    enum ls_clearance_state fate = clear_handed(p, toi);
    if (deadlock) {
        ls_locked_yield(waiter, fate == LS_CLEARANCE_SKIP
                                    ? "was withdrawn, and is executed on no node"
                                : fate == LS_CLEARANCE_EXECUTE
                                    ? "was already replicated, and is executed on all nodes"
                                    : "was already replicated, and may be executed on all nodes");
    }
    fail_handed(toi->seqno, fate);
    return false;
}

/* The other nodes have withdrawn it, or this node was cut off before its claim counted. An applier
 * skips it, which takes its GTID. WSREP_WARNING: it is to be ordered again. */
static wsrep_status_t skip_unclaimed(struct ls_provider *p, const struct ls_trx *toi,
                                     enum ls_clearance_state state)
{
    ls_ddl_mark_end(p);
    if (!hand_over(p, toi)) { /* the connection has ended, and no node can execute it */
        ls_monitor_pass(&p->commit_order, toi->seqno);
        ls_monitor_pass(&p->apply_order, toi->seqno);
    } else if (state == LS_CLEARANCE_SKIP) {
        return WSREP_WARNING;
    }
    ls_server_fail_statement("This node has lost quorum. No node executes the statement");
    return WSREP_CONN_FAIL;
}

/* A held statement that this node has not claimed. An applier skips it, which takes its GTID. */
static wsrep_status_t withdraw(struct ls_provider *p, const struct ls_trx *toi)
{
    ls_clearance_say(p, toi->seqno, LS_WORD_SKIP, 0);
    if (!hand_over(p, toi)) {
        ls_monitor_pass(&p->commit_order, toi->seqno);
        ls_monitor_pass(&p->apply_order, toi->seqno);
    }
    return WSREP_NOT_ALLOWED;
}

static wsrep_status_t enter(struct ls_provider *p, struct ls_trx *toi, const struct request *r,
                            wsrep_trx_meta_t *meta)
{
    enum ls_clearance_state state = LS_CLEARANCE_OPEN;

    if (!wait_turn(p, toi)) {
        return WSREP_NOT_ALLOWED;
    }
    if (local.may_become_unsafe && ls_unsafe_refuses(p, r->keys, r->key_count, r->action, NULL)) {
        return withdraw(p, toi);
    }
    if (is_held() || local.repeat == LS_REPEAT_IF_UNCHANGED) {
        ls_definitions_read(p->server.data_dir, local.note, local.note_size, &local.before);
    }
    ls_ddl_mark_begin(p, toi->seqno, ls_definitions_fingerprint(&local.before));
    if (is_held() && !ls_held_begin(p, &local, toi->seqno, &state)) {
        return skip_unclaimed(p, toi, state);
    }
    ls_mutex_lock(&toi->lock);
    ls_trx_move(toi, LS_TRX_COMMITTING);
    ls_mutex_unlock(&toi->lock);
    if (!ls_refuse_drops_tables()) {
        ls_replacements_meet(p, toi->seqno, local.note, local.note_size, false);
    }
    ls_running_local_begin(&p->running, toi->seqno);
    ls_running_set_statement(true);
    ls_submit_fill_meta(p, toi, WSREP_UNDEFINED_TRX_ID, meta);
    /* The other nodes execute it even if it was killed here. The server protects a statement from
     * KILL from now on, but would abort one that was killed earlier, and ignore its error
     * (wsrep_ignore_apply_errors). */
    if (ls_server_forget_kill()) {
        ls_info("Ignoring KILL for the DDL statement with seqno %lld: it was already replicated, "
                "so this node executes it like all others",
                (long long)toi->seqno);
    }
    return WSREP_OK;
}

static wsrep_status_t order(struct ls_provider *p, const struct request *r, wsrep_trx_meta_t *meta)
{
    if (is_held() && !ls_held_catch_up(p)) {
        return WSREP_NOT_ALLOWED;
    }
    struct ls_trx *toi = ls_trx_create(&p->client->tois, r->conn);
    if (toi == NULL) {
        return WSREP_NODE_FAIL;
    }
    if (ls_table_fence_refuses_statement(p, toi, r->keys, r->key_count)) {
        ls_trx_remove(&p->client->tois, toi);
        return WSREP_NOT_ALLOWED;
    }
    toi->conn = r->conn;
    enum ls_rc rc = build(p, toi, r);
    if (rc == LS_OK) {
        rc = ls_submit_and_wait(p, toi, r->flags | LS_WS_ISOLATION | local.flags,
                                WSREP_UNDEFINED_TRX_ID, LS_SUBMIT_UNTIL_SENT);
    }
    wsrep_status_t status = rc == LS_OK && toi->state == LS_TRX_CERTIFIED ? enter(p, toi, r, meta)
                                                                          : fail_start(p, toi, rc);
    if (status != WSREP_OK) {
        ls_trx_remove(&p->client->tois, toi);
    }
    return status;
}

static void forget_local(void)
{
    free(local.note);
    local.note = NULL;
    free(local.shared_text);
    local.shared_text = NULL;
}

wsrep_status_t ls_toi_start(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_key_t *keys,
                            size_t keys_num, const wsrep_buf_t *action, size_t count,
                            uint32_t flags, wsrep_trx_meta_t *meta)
{
    struct ls_provider *p = ls_node_of(self);
    const struct request r = {conn, keys, keys_num, action, count, flags};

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
    bool again = false;
    if (count > 0 && ls_unsafe_refuses(p, keys, keys_num, action,
                                       ls_node_format(p) >= LS_FORMAT_OUTCOMES ? &again : NULL)) {
        return WSREP_NOT_ALLOWED;
    }
    ls_held_examine(p, keys, keys_num, &local);
    if (again) {
        local.may_become_unsafe = true;
        local.flags = LS_WS_HELD | LS_WS_CLAIMS;
    }
    wsrep_status_t status =
        ls_refuse_statement(keys, keys_num, is_held()) ? WSREP_NOT_ALLOWED : WSREP_WARNING;
    while (status == WSREP_WARNING) {
        status = order(p, &r, meta);
    }
    if (status != WSREP_OK) {
        forget_local();
    } else if (count > 0) {
        ls_table_cache_begin_statement(action[0].ptr, action[0].len, local.note, local.note_size);
        ls_accounts_begin_statement(action[0].ptr, action[0].len);
        ls_compare_statement(p, meta->gtid.seqno, action[0].ptr, action[0].len, local.note,
                             local.note_size);
    }
    return status;
}

/* An error that the server hides is still put to the vote if no applier can be expected to have it:
 * then this node alone has changed, or has not. */
static void compare_outcome(struct ls_provider *p, int64_t seqno, unsigned code,
                            const wsrep_buf_t *error)
{
    enum ls_refusal refusal = ls_refusal_of(code);
    bool passed = error != NULL && error->len > 0;
    bool own = refusal == LS_REFUSAL_SESSION || (refusal == LS_REFUSAL_METHOD && is_held()) ||
               ls_server_kill_error() != 0;
    char text[LS_VOTE_HIDDEN_SIZE];
    wsrep_buf_t hidden = {text, ls_vote_hidden_text(code, text)};

    if (code != 0) {
        ls_outcome_failed(p, seqno, code, !passed && !own);
    } else if (ls_held_may_have_cleared_error(p, &local)) {
        ls_outcome_unknown(p, seqno);
    } else if (!passed) {
        ls_outcome_acknowledged(p, seqno);
        ls_streams_statement_succeeded(&p->streams, seqno);
    }
    if (passed || own) {
        /* A lost vote is logged. The client gets the statement's error. */
        ls_votes_accept(p, &(struct ls_failure){.seqno = seqno,
                                                .error = passed ? error : &hidden,
                                                .statement = true});
    }
    if (own && is_held() && atomic_load(&p->state.inconsistent)) {
        ls_server_close_connection(); /* its error would say that no node has changed */
    }
}

/* The other nodes begin a held statement only now. A client that turns to one of them next finds it
 * there, as it would any other statement. */
static void await_appliers(struct ls_provider *p, int64_t seqno)
{
    struct ls_engine *e = ls_node_use_engine(p);

    if (e != NULL) {
        ls_server_wait_begin();
        ls_engine_await_applied_once(e, seqno);
        ls_server_wait_end();
        ls_node_drop_engine(p);
    }
}

wsrep_status_t ls_toi_end(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_buf_t *error)
{
    struct ls_provider *p = ls_node_of(self);
    struct ls_trx *toi = ls_trx_find(&p->client->tois, conn);
    unsigned code = ls_session_error();

    if (toi == NULL) {
        return WSREP_NOT_ALLOWED;
    }
    code = ls_accounts_end_statement(code);
    ls_table_cache_end_statement();
    ls_running_set_statement(false);
    ls_running_local_end(&p->running);
    if (!ls_refuse_drops_tables()) {
        ls_replacements_meet(p, toi->seqno, local.note, local.note_size,
                             ls_refusal_misses_table(code));
    }
    bool compares = !is_held() || ls_held_end(p, &local, toi->seqno, code);
    if (compares) {
        compare_outcome(p, toi->seqno, code, error);
    } else {
        ls_outcome_unknown(p, toi->seqno);
    }
    ls_mutex_lock(&toi->lock);
    ls_trx_move(toi, LS_TRX_COMMITTED);
    ls_mutex_unlock(&toi->lock);
    ls_monitor_pass(&p->commit_order, toi->seqno);
    ls_monitor_pass(&p->apply_order, toi->seqno);
    ls_votes_applied(p);
    ls_ddl_mark_end(p); /* syncs that no other commit has to wait for */
    ls_progress_committed(p, toi->seqno);
    if (compares && is_held()) {
        await_appliers(p, toi->seqno);
    }
    ls_trx_remove(&p->client->tois, toi);
    forget_local();
    return WSREP_OK;
}
