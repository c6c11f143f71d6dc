/* Orders a local TOI statement, waits for its turn, and lets the server execute it. */
#include "plugin/provider/ddl/origin/statement.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/progress.h"
#include "plugin/provider/apply/retry.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/client/answer.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/client/locked.h"
#include "plugin/provider/client/submit.h"
#include "plugin/provider/ddl/build/guard.h"
#include "plugin/provider/ddl/failure.h"
#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/ddl/origin/build.h"
#include "plugin/provider/ddl/origin/evidence.h"
#include "plugin/provider/ddl/origin/examine.h"
#include "plugin/provider/ddl/origin/passwords.h"
#include "plugin/provider/ddl/origin/table_fence.h"
#include "plugin/provider/ddl/origin/unsafe.h"
#include "plugin/provider/ddl/report.h"
#include "plugin/provider/ddl/session_settings.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/hooks/read_session.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/accounts.h"
#include "plugin/provider/mariadb/server/checks/refuse.h"
#include "plugin/provider/mariadb/server/checks/routine_grants.h"
#include "plugin/provider/mariadb/server/locks/backup_lock.h"
#include "plugin/provider/mariadb/server/locks/lock_holders.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/node/backup_hold.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/gate.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/recovery/binlog.h"
#include "plugin/provider/source/position.h"

#include "gcomm/log/segment.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

/* What the server has passed to to_execute_start. */
struct request {
    wsrep_conn_id_t conn;
    const wsrep_key_t *keys;
    size_t key_count;
    const wsrep_buf_t *action;
    size_t action_count;
    uint32_t flags;
    int64_t first;       /* the build that it finishes; 0: none */
    wsrep_buf_t *events; /* the one action of a new statement, which examine() may replace */
    const uint64_t *mode_in_force; /* NULL: that action has it */
};

/* The server calls start and end on one thread, with no other TOI statement between them. */
static thread_local struct ls_local_toi local;
static thread_local unsigned withdrawals; /* of that statement */
static thread_local bool delays_pause;
static thread_local unsigned long ordered_count;

unsigned long ls_toi_count_ordered(void)
{
    return ordered_count;
}

/* An applier keeps a statement's time zone until another one names its own. */
static enum ls_rc add_with_session(struct ls_provider *p, struct ls_trx *toi,
                                   const wsrep_buf_t *action, const uint64_t *mode_in_force)
{
    const char *zone = ls_session_time_zone();
    char *path = ls_stored_path_to_send();
    size_t size = 0;

    void *events =
        ls_session_settings_attach(action->ptr, action->len, zone, path, mode_in_force, &size);
    free(path);
    enum ls_rc rc = ls_ws_add_data(toi->builder, events, size, true);
    free(events);
    return rc;
}

static enum ls_rc add_action(struct ls_provider *p, struct ls_trx *toi, const wsrep_buf_t *action,
                             const uint64_t *mode_in_force)
{
    size_t size = 0;

    if (local.shared_text == NULL) {
        return add_with_session(p, toi, action, mode_in_force);
    }
    void *events = ls_rewrite_statement(action->ptr, action->len, local.shared_text, &size);
    enum ls_rc rc = add_with_session(p, toi, &(wsrep_buf_t){events, size}, mode_in_force);
    free(events);
    return rc;
}

static enum ls_rc add_premise(struct ls_trx *toi, const struct ls_survey *premise)
{
    size_t size = 0;
    void *bytes = ls_survey_encode(premise, &size);
    enum ls_rc rc = ls_ws_add_data(toi->builder, "", 1, false); /* ends the note's names */

    rc = rc == LS_OK ? ls_ws_add_data(toi->builder, bytes, size, false) : rc;
    free(bytes);
    return rc;
}

static enum ls_rc build(struct ls_provider *p, struct ls_trx *toi, const struct request *r)
{
    ls_ws_set_max_size(toi->builder, atomic_load(&p->client->max_ws_size));
    enum ls_rc rc = ls_submit_add_keys(toi->builder, r->keys, r->key_count, LS_KEY_EXCLUSIVE);
    for (size_t i = 0; i < r->action_count && rc == LS_OK; i++) {
        rc = r->first != 0 ? ls_ws_add_data(toi->builder, r->action[i].ptr, r->action[i].len, true)
                           : add_action(p, toi, &r->action[i], r->mode_in_force);
    }
    if (rc == LS_OK && local.note != NULL) {
        rc = ls_ws_add_data(toi->builder, local.note, local.note_size, false);
    }
    return rc == LS_OK && ls_unsafe_premise() != NULL ? add_premise(toi, ls_unsafe_premise()) : rc;
}

static void pass(struct ls_provider *p, int64_t seqno)
{
    ls_monitor_pass(&p->commit_order, seqno);
    ls_monitor_pass(&p->apply_order, seqno);
}

/* The server does not call to_execute_end for it: its seqno passes here. */
static wsrep_status_t fail_start(struct ls_provider *p, struct ls_trx *toi, enum ls_rc why)
{
    if (toi->state == LS_TRX_FAILED) {
        atomic_fetch_add(&p->counters.local_cert_failures, 1);
        pass(p, toi->seqno);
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

/* The same if this thread cannot keep it. False: the connection has ended, and its seqno has
 * passed. */
static bool leave_to_applier(struct ls_provider *p, const struct ls_trx *toi)
{
    bool handed = hand_over(p, toi);

    if (!handed) {
        pass(p, toi->seqno);
    }
    return handed;
}

int64_t ls_toi_order_for_appliers(struct ls_provider *p, const wsrep_key_t *key,
                                  const wsrep_buf_t *event, const wsrep_buf_t *note, bool locked)
{
    const wsrep_conn_id_t conn = ls_server_connection_id();
    bool may_write = ls_state_accepts_commits(p) && !ls_replica_is(p);
    struct ls_trx *toi = may_write ? ls_trx_create(&p->client->tois, conn) : NULL;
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
    } else if (leave_to_applier(p, toi)) {
        seqno = toi->seqno;
    }
    ls_trx_remove(&p->client->tois, toi);
    return seqno;
}

static bool is_held(void)
{
    return (local.flags & LS_WS_HELD) != 0;
}

static enum ls_ddl_next drive(struct ls_provider *p, int64_t seqno, struct ls_ddl_event ev)
{
    ls_server_wait_begin();
    enum ls_ddl_next next = ls_ddl_drive(p, seqno, ev, NULL);
    ls_server_wait_end();
    return next;
}

/* The client has cancelled its statement. waiter: the seqno with which it was in a deadlock, or 0.
 */
static void fail_waiting(enum ls_ddl_next fate, int64_t waiter)
{
    if (waiter != 0) {
        ls_locked_yield(waiter, fate == LS_NEXT_SKIP ? "was withdrawn, and is executed on no node"
                                : fate == LS_NEXT_EXECUTE
                                    ? "was already replicated, and is executed on all nodes"
                                    : "was already replicated, and may be executed on all nodes");
    }
    ls_server_fail_statement(
        fate == LS_NEXT_SKIP ? "Killed while it waited for its turn. No node executes the statement"
        : fate == LS_NEXT_EXECUTE
            ? "Killed while it waited for its turn. The statement was already "
              "replicated: all nodes execute it, this one too"
            : "Killed while it waited for its turn. The statement was already "
              "replicated: all nodes may execute it");
}

/* The server kills a lock's holder only when an applier asks for the lock. It misses a session that
 * was then waiting too, and got the lock first. */
static bool blocks_earlier(struct ls_provider *p, int64_t seqno)
{
    unsigned long holder;
    int64_t waiter;

    return !ls_server_holds_table_locks() && ls_running_waits_for_me(&p->running, seqno, &waiter) &&
           (ls_running_waits_for_lock(&p->running, waiter, &holder) ||
            ls_lock_holder_blocks_replication());
}

/* Waits until this node has applied `upto`. Some statements lock tables before they come here
 * (CREATE VIEW, FLUSH TABLES, all beside LOCK TABLES), and an earlier seqno may need those. So a
 * session does not wait if it is killed, blocks an earlier seqno, or is in a deadlock with its LOCK
 * TABLES (locked.h). False: the client's error is set, and an applier has toi, unless that is NULL
 * because nothing is ordered yet. */
static bool await_earlier(struct ls_provider *p, int64_t upto, const struct ls_trx *toi)
{
    const int64_t seqno = toi != NULL ? toi->seqno : LS_LOCKED_UNORDERED;
    bool yields = false, deadlock = false;
    int64_t waiter = 0;

    ls_server_wait_begin();
    while (!yields && (toi != NULL || atomic_load(&p->state.phase) >= LS_PHASE_PRIMARY) &&
           ls_monitor_wait(&p->apply_order, upto, ls_clock_us() + LS_LOCKED_CHECK_US, NULL, NULL) ==
               LS_E_TIMEOUT) {
        deadlock = ls_locked_is_deadlock(p, seqno, &waiter);
        yields = (deadlock || ls_server_is_killed() || blocks_earlier(p, seqno)) &&
                 (toi == NULL || hand_over(p, toi));
    }
    ls_server_wait_end();
    if (!yields) {
        return true;
    }
    enum ls_ddl_next fate = toi != NULL
                                ? drive(p, toi->seqno, (struct ls_ddl_event){.type = LS_DDL_YIELD})
                                : LS_NEXT_SKIP;
    if (fate == LS_NEXT_EXECUTE) {
        ls_info(
            "The client of the DDL statement with seqno %lld was killed while it waited for its "
            "turn. The statement was already replicated: an applier executes it, as on all nodes",
            (long long)toi->seqno);
    }
    if (ls_origin_build_returning() != NULL && fate == LS_NEXT_SKIP) {
        if (ls_origin_build_may_finish(false)) { /* else it has set the error */
            ls_server_fail_statement(
                "Replication was waiting for this table, probably behind another session's LOCK "
                "TABLES. No node has changed; repeat the statement");
        }
        return false;
    }
    fail_waiting(fate, deadlock ? waiter : 0);
    return false;
}

/* A build may have begun since the statement was sent. A held one can still wait for that. */
static enum ls_unsafe_turn examine_at_turn(struct ls_provider *p, const struct request *r,
                                           int64_t seqno)
{
    if (r->first != 0) {
        return ls_origin_build_may_finish(true) ? LS_UNSAFE_EXECUTE : LS_UNSAFE_REFUSE;
    }
    if (!ls_origin_passwords_still_fit()) {
        return LS_UNSAFE_REFUSE;
    }
    if (is_held() && ls_build_guard_holds(p, r->keys, r->key_count, local.run.events)) {
        return LS_UNSAFE_REORDER;
    }
    if (is_held() && ls_premises_refuse(r->keys, r->key_count, local.run.events)) {
        return LS_UNSAFE_REFUSE;
    }
    return local.facts.may_become_unsafe ? ls_unsafe_at_turn(p, seqno) : LS_UNSAFE_EXECUTE;
}

static void count_withdrawal(void)
{
    if (++withdrawals == LS_DDL_ATTEMPTS) {
        ls_info("The DDL statement of connection %llu cannot begin while this node lags so far "
                "behind the others. It keeps trying",
                (unsigned long long)ls_server_connection_id());
    }
}

/* WSREP_WARNING: it was withdrawn, and is to be ordered again. */
static wsrep_status_t enter(struct ls_provider *p, struct ls_trx *toi, const struct request *r,
                            int64_t sent_us, wsrep_trx_meta_t *meta)
{
    struct ls_ddl_turn turn = {.repeat = ls_ddl_repeat_of(&local.facts),
                               .sent_us = sent_us,
                               .ends_first = ls_unknown_session_may_fail_late() ||
                                             ls_origin_passwords_may_be_rejected()};

    ordered_count++;
    if (withdrawals > 0) {
        drive(p, toi->seqno, (struct ls_ddl_event){.type = LS_DDL_RETRY, .attempts = withdrawals});
    }
    if (!await_earlier(p, toi->seqno - 1, toi)) {
        return WSREP_NOT_ALLOWED;
    }
    const enum ls_unsafe_turn safety = examine_at_turn(p, r, toi->seqno);
    if (safety != LS_UNSAFE_EXECUTE) {
        drive(p, toi->seqno, (struct ls_ddl_event){.type = LS_DDL_YIELD});
        return leave_to_applier(p, toi) && safety == LS_UNSAFE_REORDER ? WSREP_WARNING
                                                                       : WSREP_NOT_ALLOWED;
    }
    local.run.seqno = toi->seqno;
    turn.can_build = r->first == 0 && ls_origin_build_consider(p, &local);
    ls_ddl_run_prepare(p, &local.run, is_held());
    enum ls_ddl_next next =
        drive(p, toi->seqno, (struct ls_ddl_event){.type = LS_DDL_ORIGIN_TURN, .turn = turn});
    if (next != LS_NEXT_EXECUTE) {
        ls_ddl_mark_end(p);
        if (leave_to_applier(p, toi) && next == LS_NEXT_SKIP) {
            count_withdrawal();
            return WSREP_WARNING;
        }
        ls_server_fail_statement("This node has lost quorum. No node executes the statement");
        return WSREP_CONN_FAIL;
    }
    ls_mutex_lock(&toi->lock);
    ls_trx_move(toi, LS_TRX_COMMITTING);
    ls_mutex_unlock(&toi->lock);
    if (r->first == 0) {
        ls_build_guard_yield_to_statement(p, local.run.note, local.run.events);
        ls_origin_build_begin(p, &local, r->keys, r->key_count);
    }
    ls_ddl_run_begin(p, &local.run);
    ls_accounts_begin_statement(local.run.events.ptr, local.run.events.len);
    ls_running_local_begin(&p->running, toi->seqno);
    ls_running_set_statement(true);
    ls_submit_fill_meta(p, toi, WSREP_UNDEFINED_TRX_ID, meta);
    ls_exempt_origin(&p->innodb);
    /* The other nodes execute it even if it was killed here. The server protects a statement from
     * KILL from now on, but would abort one that was killed earlier, and ignore its error
     * (wsrep_ignore_apply_errors). The last step of a build can still retreat. */
    if (r->first == 0 && ls_server_forget_kill()) {
        ls_info("Ignoring KILL for the DDL statement with seqno %lld: it was already replicated, "
                "so this node executes it like all others",
                (long long)toi->seqno);
    }
    return WSREP_OK;
}

static wsrep_status_t order(struct ls_provider *p, const struct request *r, wsrep_trx_meta_t *meta)
{
    if (r->first != 0 ? !ls_origin_build_may_finish(false)
                      : !ls_build_guard_await(p, r->keys, r->key_count, local.run.events)) {
        return WSREP_NOT_ALLOWED;
    }
    /* The other nodes would wait for that too. */
    if (is_held() && !await_earlier(p, atomic_load(&p->delivered_seqno), NULL)) {
        return WSREP_NOT_ALLOWED;
    }
    if (local.facts.may_become_unsafe && ls_unsafe_refuses_now(p)) {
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
    const int64_t sent_us = ls_clock_us();
    enum ls_rc rc = build(p, toi, r);
    if (rc == LS_OK && ((r->first == 0 && ls_unable_refuses(p, r->keys, r->key_count,
                                                            ls_ws_ordered_data(toi->builder))) ||
                        !ls_source_position_attach(toi->builder))) {
        ls_trx_remove(&p->client->tois, toi);
        return WSREP_NOT_ALLOWED;
    }
    if (r->first == 0) {
        ls_origin_build_keep_events(ls_ws_ordered_data(toi->builder));
    }
    if (rc == LS_OK) {
        rc = ls_submit_and_wait(p, toi, r->flags | LS_WS_ISOLATION | local.flags,
                                r->first != 0 ? (uint64_t)r->first : WSREP_UNDEFINED_TRX_ID,
                                LS_SUBMIT_UNTIL_SENT);
    }
    wsrep_status_t status = rc == LS_OK && toi->state == LS_TRX_CERTIFIED
                                ? enter(p, toi, r, sent_us, meta)
                                : fail_start(p, toi, rc);
    if (status != WSREP_OK) {
        ls_trx_remove(&p->client->tois, toi);
    }
    return status;
}

static void forget_local(struct ls_provider *p)
{
    ls_unsafe_end(p);
    ls_public_session_end();
    ls_origin_passwords_end();
    free(local.note);
    free(local.shared_text);
    local = (struct ls_local_toi){};
    withdrawals = 0;
    if (delays_pause) {
        delays_pause = false;
        ls_gate_statement_end(p);
    }
}

/* On a donor a statement waits for the backup (rule 37). Elsewhere a backup pauses the node, and
 * waits for a statement that has its lock. False: the client's error is set. */
static bool await_backup(struct ls_provider *p)
{
    if (ls_backup_lock_is_held()) {
        delays_pause = ls_gate_statement_begin(p);
        if (!delays_pause) {
            ls_server_fail_statement("This node is being paused. No node executes the statement");
            return false;
        }
    }
    if (!ls_backup_hold_unordered(p)) {
        ls_server_fail_statement(
            "Killed while it waited for the backup of an SST. No node executes the statement");
        return false;
    }
    return true;
}

static wsrep_buf_t events_of(const struct request *r)
{
    return r->action_count > 0 ? r->action[0] : (wsrep_buf_t){"", 0};
}

/* The statement would fail on this node alone, which would then have to leave. */
static bool refuses_for_files(struct ls_provider *p)
{
    struct ls_error err = {};

    if (!ls_retry_lacks_files(p, &local.run, &err)) {
        return false;
    }
    (void)ls_error_wrap(&err, LS_E_IO,
                        "Not executed on any node. Use another node, or remove the cause");
    return ls_server_fail_statement(err.text);
}

/* Fills `local` for a new statement. Returns false, with the client's error set, if it is refused.
 */
static bool examine(struct ls_provider *p, const struct request *r)
{
    bool again = false;

    if (!ls_session_shows_command()) {
        ls_public_session_begin(r->keys, r->key_count, events_of(r));
    }
    if (ls_unknown_session_refuses(r->keys, r->key_count, events_of(r)) ||
        !ls_origin_passwords_hash(r->events)) {
        return false;
    }
    if (r->action_count > 0 && ls_unsafe_refuses(p, r->keys, r->key_count, r->action, &again)) {
        return false;
    }
    if (ls_stored_path_refuses() || ls_session_settings_refuse()) {
        return false;
    }
    ls_evidence_before(p, r->keys, r->key_count, again, &local);
    local.run.note = (wsrep_buf_t){local.note, local.note_size};
    local.run.events = events_of(r);
    if (refuses_for_files(p)) {
        return false;
    }
    if (ls_origin_build_consider(p, &local)) {
        local.flags = LS_DDL_FLAGS_HELD;
    }
    return !ls_refuse_statement(r->keys, r->key_count, local.run.events, is_held());
}

/* Fills `local` for one that has built its table. The server has changed its session meanwhile. */
static void recall(const struct ls_origin_build_statement *s)
{
    local = (struct ls_local_toi){.facts = s->facts,
                                  .flags = s->flags,
                                  .note = ls_alloc_raw(s->note.len),
                                  .note_size = s->note.len};
    local.run.note = (wsrep_buf_t){memcpy(local.note, s->note.ptr, s->note.len), s->note.len};
    local.run.events = s->events;
}

static wsrep_status_t start(struct ls_provider *p, const struct request *r, wsrep_trx_meta_t *meta)
{
    if (ls_replica_refuses_write(p) ||
        (r->first == 0 && !ls_build_guard_await(p, r->keys, r->key_count, events_of(r))) ||
        !await_backup(p)) {
        return WSREP_NOT_ALLOWED;
    }
    if (atomic_load(&p->state.inconsistent)) {
        return WSREP_NODE_FAIL;
    }
    if (!ls_state_accepts_commits(p)) {
        return WSREP_CONN_FAIL;
    }
    if (r->first != 0) {
        recall(ls_origin_build_returning());
    }
    wsrep_status_t status = r->first != 0 || examine(p, r) ? WSREP_WARNING : WSREP_NOT_ALLOWED;
    while (status == WSREP_WARNING) {
        status = order(p, r, meta);
    }
    return status;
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
    if (ls_trx_find(&p->client->tois, conn) != NULL) {
        return WSREP_NOT_ALLOWED; /* one connection runs one statement at a time */
    }
    const struct ls_origin_build_statement *built = ls_origin_build_returning();
    wsrep_buf_t events = count == 1 ? action[0] : (wsrep_buf_t){"", 0};
    struct ls_parse_mode parse = {};
    const bool is_refused = built == NULL && !ls_parse_mode_restore(&events, &parse);
    if (built == NULL) {
        ls_origin_passwords_begin(events);
    }
    const struct request r =
        built != NULL
            ? (struct request){.conn = conn,
                               .keys = built->keys,
                               .key_count = built->key_count,
                               .action = &built->events,
                               .action_count = 1,
                               .flags = flags,
                               .first = built->first}
            : (struct request){.conn = conn,
                               .keys = keys,
                               .key_count = keys_num,
                               .action = count == 1 ? &events : action,
                               .action_count = count,
                               .flags = flags,
                               .events = &events,
                               .mode_in_force = parse.events != NULL ? &parse.mode_in_force : NULL};
    wsrep_status_t status = is_refused ? WSREP_NOT_ALLOWED : start(p, &r, meta);
    ls_routine_grants_begin(status == WSREP_OK ? events_of(&r) : (wsrep_buf_t){"", 0});
    local.run.events = (wsrep_buf_t){"", 0}; /* the server frees them */
    free(parse.events);
    if (status == WSREP_OK) { /* the node may have become a donor meanwhile */
        ls_backup_hold_ordered(p, meta->gtid.seqno);
        ls_node_binlog_statement_begin(p);
        ls_origin_passwords_show_hashes();
    } else {
        if (status != WSREP_TRX_FAIL) { /* else the server replicates its text again */
            ls_origin_passwords_hide_text();
        }
        ls_backup_hold_end();
        forget_local(p);
        if (built == NULL) {
            ls_origin_build_end(p);
        }
    }
    return status;
}

/* Puts the error to the vote, also one that the server hides. A lost vote is logged. Returns true
 * if this node has stayed all the same, and must execute the statement again. */
static bool vote(struct ls_provider *p, const struct ls_ddl_ending *e, const wsrep_buf_t *error)
{
    struct ls_failure f = ls_ddl_failure_of(p, &local.run, e->error, "", e->passed ? error : NULL);

    f.own.has_client = true;
    if (e->refused && is_held() && f.own.trace == LS_TRACE_COVERED) {
        f.own.trace = LS_TRACE_LEFT; /* an applier would skip it, and cover nothing */
    }
    const bool must_repeat = ls_votes_settle(p, &f) == LS_STEP_REPEAT;
    if (must_repeat) {
        ls_warn("The DDL statement with seqno %lld has failed on this node for a local reason, and "
                "has come further on other nodes. This node executes it again, and closes its "
                "client's connection",
                (long long)f.seqno);
    }
    if (must_repeat ||
        ((((e->refused || e->killed) && is_held()) || (e->incidental && !e->passed)) &&
         atomic_load(&p->state.inconsistent))) {
        ls_server_close_connection(); /* its error would say that no node has changed */
    }
    return must_repeat;
}

/* Leaves the statement, with its seqno and its mark, to an applier. */
static void repeat_on_applier(struct ls_provider *p, const struct ls_trx *toi)
{
    ls_gtid_counter_restore(&local.run.gtids);
    atomic_store(&p->apply->left_by_origin, toi->seqno);
    if (!hand_over(p, toi)) {
        ls_fatal_diverge(
            p,
            "a DDL statement has failed on this node only, and cannot be read from its log again");
        pass(p, toi->seqno);
    }
}

/* The other nodes begin a held statement only at its end. And a client whose reads wait expects any
 * statement on them, although SHOW and writes do not wait. Of the two that a dump has around each
 * table's rows, nothing can be seen. */
static bool awaits_appliers(void)
{
    return !local.run.is_ignored && (is_held() || ls_read_session_waits());
}

/* They are asked first, so that their answers take no round trip of their own. */
static void follow_appliers(struct ls_provider *p, struct ls_engine *e, int64_t seqno)
{
    ls_server_wait_begin();
    ls_engine_await_applied_once(e, seqno);
    ls_server_wait_end();
    ls_node_drop_engine(p);
}

static void finish(struct ls_provider *p, int64_t seqno, bool is_logged)
{
    pass(p, seqno);
    ls_votes_applied(p);
    if (is_logged) {
        ls_source_position_executed();
    }
    if (local.run.marked) {
        ls_ddl_mark_end(p); /* syncs that no other commit has to wait for */
    }
    ls_progress_committed(p, seqno);
}

wsrep_status_t ls_toi_end(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_buf_t *error)
{
    struct ls_provider *p = ls_node_of(self);
    struct ls_trx *toi = ls_trx_find(&p->client->tois, conn);

    ls_backup_hold_end(); /* the server has stored the position */
    if (toi == NULL) {
        return WSREP_NOT_ALLOWED;
    }
    ls_exempt_end();
    ls_running_set_statement(false);
    ls_running_local_end(&p->running);
    struct ls_ddl_ending ending = ls_evidence_after(p, &local, error);
    const bool goes_on = ls_origin_build_is_leaving() || ls_origin_build_is_retreating();
    if (goes_on) {
        ending = (struct ls_ddl_ending){
            .builds = ls_origin_build_is_leaving(), .refused = true, .change = LS_CHANGE_NOTHING};
    }
    const bool unlogged = ending.error != 0 || ending.refused || local.is_private;
    if (unlogged && !ls_statement_session_follows_primary()) { /* a replica may retry it */
        ls_binlog_drop_gtid();
    }
    struct ls_engine *e =
        awaits_appliers() && ending.error == 0 && !goes_on ? ls_node_use_engine(p) : NULL;
    if (e != NULL) {
        ls_engine_ask_applied_once(e, toi->seqno);
    }
    if (is_held()) {
        ls_ddl_mark_hold(p, toi->seqno);
    }
    ls_server_wait_begin();
    enum ls_ddl_next next = ls_ddl_run_end(p, &local.run, &ending);
    ls_server_wait_end();
    if (next == LS_NEXT_SUCCEEDED) {
        ls_outcome_acknowledged(p, toi->seqno);
    }
    const bool must_repeat = next == LS_NEXT_VOTE && vote(p, &ending, error);
    const bool was_voted_down = ls_votes_failed(p, toi->seqno);
    ls_mutex_lock(&toi->lock);
    ls_trx_move(toi, LS_TRX_COMMITTED);
    ls_mutex_unlock(&toi->lock);
    if (must_repeat) {
        repeat_on_applier(p, toi);
    } else {
        finish(p, toi->seqno, !unlogged);
    }
    if (e != NULL) {
        follow_appliers(p, e, toi->seqno);
    }
    if (next == LS_NEXT_SUCCEEDED) {
        ls_voted_down_refuse_ok(p, was_voted_down);
    }
    ls_trx_remove(&p->client->tois, toi);
    forget_local(p);
    if (!goes_on) {
        ls_origin_build_end(p);
    }
    ls_routine_grants_end(ending.error == 0 && !ending.refused && !must_repeat);
    return WSREP_OK;
}
