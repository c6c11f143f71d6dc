/* Orders a local TOI statement, waits for its turn, and lets the server execute it. */
#include "plugin/provider/ddl/origin/statement.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/progress.h"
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
#include "plugin/provider/ddl/origin/unsafe.h"
#include "plugin/provider/ddl/origin/writes.h"
#include "plugin/provider/ddl/report.h"
#include "plugin/provider/ddl/session_settings.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/hooks/read_session.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/accounts.h"
#include "plugin/provider/mariadb/server/checks/routine_grants.h"
#include "plugin/provider/mariadb/server/locks/lock_holders.h"
#include "plugin/provider/mariadb/server/session/routine_cache.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/node/backup_hold.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/recovery/binlog.h"
#include "plugin/provider/source/position.h"

#include "gcomm/log/segment.h"
#include "plugin/provider/ddl/origin/request.h"
#include "plugin/provider/ddl/origin/survey.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

/* An applier keeps a statement's time zone until another one names its own. */
static enum ls_rc add_with_session(const struct ls_ddl_request *r, struct ls_trx *toi,
                                   wsrep_buf_t action)
{
    const char *zone = ls_session_time_zone();
    char *path = ls_examine_path_to_send(r);
    size_t size = 0;

    void *events = ls_session_settings_attach(action.ptr, action.len, zone, path,
                                              r->restores_mode ? &r->mode_in_force : NULL, &size);
    free(path);
    enum ls_rc rc = ls_ws_add_data(toi->builder, events, size, true);
    free(events);
    return rc;
}

/* The events of a statement that is back from its build are complete. */
static enum ls_rc add_action(const struct ls_ddl_request *r, struct ls_trx *toi, wsrep_buf_t action)
{
    size_t size = 0;

    if (r->in.first != 0) {
        return ls_ws_add_data(toi->builder, action.ptr, action.len, true);
    }
    if (r->toi.shared_text == NULL) {
        return add_with_session(r, toi, action);
    }
    void *events = ls_rewrite_statement(action.ptr, action.len, r->toi.shared_text, &size);
    enum ls_rc rc = add_with_session(r, toi, (wsrep_buf_t){events, size});
    free(events);
    return rc;
}

static enum ls_rc add_premise(struct ls_trx *toi, const struct ls_survey *premise)
{
    size_t size = 0;

    LS_TRY(ls_ws_add_data(toi->builder, "", 1, false)); /* ends the note's names */
    void *bytes = ls_survey_encode(premise, &size);
    const enum ls_rc rc = ls_ws_add_data(toi->builder, bytes, size, false);
    free(bytes);
    return rc;
}

static enum ls_rc build(struct ls_provider *p, const struct ls_ddl_request *r, struct ls_trx *toi)
{
    ls_ws_set_max_size(toi->builder, atomic_load(&p->client->max_ws_size));
    LS_TRY(ls_submit_add_keys(toi->builder, r->in.keys, r->in.key_count, LS_KEY_EXCLUSIVE));
    for (size_t i = 0; i < r->in.action_count; i++) {
        LS_TRY(add_action(r, toi, i == 0 ? r->events : r->in.actions[i]));
    }
    if (r->toi.note != NULL) {
        LS_TRY(ls_ws_add_data(toi->builder, r->toi.note, r->toi.note_size, false));
    }
    /* A premise borrows the query of a survey that still holds the writers of its table. */
    LS_ASSERT(r->safety.premise == NULL ||
              r->safety.premise->query == r->outer.survey.question.query);
    return r->safety.premise != NULL ? add_premise(toi, r->safety.premise) : LS_OK;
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
    if (why == LS_E_INTERRUPTED && ls_server_is_killed()) {
        ls_ddl_fail("Killed while it waited for flow control. No node executes the statement");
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

static enum ls_rc submit_own(struct ls_provider *p, struct ls_trx *toi, const wsrep_key_t *key,
                             const wsrep_buf_t *event, const wsrep_buf_t *note, bool locked)
{
    LS_TRY(ls_submit_add_keys(toi->builder, key, 1, LS_KEY_EXCLUSIVE));
    LS_TRY(ls_ws_add_data(toi->builder, event->ptr, event->len, true));
    LS_TRY(ls_ws_add_data(toi->builder, note->ptr, note->len, false));
    return ls_submit_and_wait(p, toi, LS_WS_TRX_START | LS_WS_TRX_END | LS_WS_ISOLATION,
                              WSREP_UNDEFINED_TRX_ID,
                              locked ? LS_SUBMIT_AT_ONCE : LS_SUBMIT_UNTIL_SENT);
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
    toi->conn = conn;
    const enum ls_rc rc = submit_own(p, toi, key, event, note, locked);
    if (rc != LS_OK || toi->state != LS_TRX_CERTIFIED) {
        (void)fail_start(p, toi, rc);
    } else if (leave_to_applier(p, toi)) {
        seqno = toi->seqno;
    }
    ls_trx_remove(&p->client->tois, toi);
    return seqno;
}

static bool is_held(const struct ls_ddl_request *r)
{
    return (r->toi.flags & LS_WS_HELD) != 0;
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
    ls_ddl_fail(
        fate == LS_NEXT_SKIP
            ? "Killed while it waited for earlier write-sets. No node executes the statement"
        : fate == LS_NEXT_EXECUTE ? "Killed while it waited for earlier write-sets. The statement "
                                    "was already replicated: all nodes execute it, this one too"
                                  : "Killed while it waited for earlier write-sets. The statement "
                                    "was already replicated: all nodes may execute it");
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
        yields = (deadlock || ls_client_stops_waiting() || blocks_earlier(p, seqno)) &&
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
        ls_info("The client of the DDL statement with seqno %lld was killed while the statement "
                "waited for earlier write-sets. The statement was already replicated: an applier "
                "executes it, as on all nodes",
                (long long)toi->seqno);
    }
    if (ls_origin_build_returning() != NULL && fate == LS_NEXT_SKIP) {
        if (ls_origin_build_may_finish(false)) { /* else it has set the error */
            ls_ddl_fail(
                "Replication was waiting for this table, probably behind another session's LOCK "
                "TABLES. No node has changed; repeat the statement");
        }
        return false;
    }
    fail_waiting(fate, deadlock ? waiter : 0);
    return false;
}

/* Returns WSREP_OK if the statement may run, and WSREP_WARNING if it is to be ordered again. */
static wsrep_status_t judge_turn(struct ls_provider *p, struct ls_ddl_request *r, int64_t seqno)
{
    if (r->in.first != 0) {
        return ls_origin_build_may_finish(true) ? WSREP_OK : WSREP_NOT_ALLOWED;
    }
    const struct ls_ddl_objections objections = ls_examine_turn(p, r, seqno);
    const wsrep_status_t status = ls_ddl_decide(&objections);

    LS_ASSERT(status == WSREP_OK || is_held(r)); /* the other nodes skip no other statement */
    return status;
}

static void count_withdrawal(struct ls_ddl_request *r)
{
    if (++r->withdrawals == LS_DDL_ATTEMPTS) {
        ls_info("The DDL statement of connection %llu cannot begin while this node lags so far "
                "behind the other nodes. This node keeps retrying it",
                (unsigned long long)ls_server_connection_id());
    }
}

/* WSREP_WARNING: it was withdrawn, and is to be ordered again. */
static wsrep_status_t enter(struct ls_provider *p, struct ls_ddl_request *r, struct ls_trx *toi,
                            int64_t sent_us, wsrep_trx_meta_t *meta)
{
    struct ls_ddl_turn turn = {.repeat = ls_ddl_repeat_of(&r->toi.facts),
                               .sent_us = sent_us,
                               .ends_first = ls_examine_may_fail_late(r),
                               .is_certain = ls_ddl_is_certain_at_turn(&r->toi.facts)};

    r->outer.ordered++;
    if (r->withdrawals > 0) {
        drive(p, toi->seqno,
              (struct ls_ddl_event){.type = LS_DDL_RETRY, .attempts = r->withdrawals});
    }
    if (!await_earlier(p, toi->seqno - 1, toi)) {
        return WSREP_NOT_ALLOWED;
    }
    const wsrep_status_t status = judge_turn(p, r, toi->seqno);
    if (status != WSREP_OK) {
        drive(p, toi->seqno, (struct ls_ddl_event){.type = LS_DDL_YIELD});
        return leave_to_applier(p, toi) ? status : WSREP_NOT_ALLOWED;
    }
    r->toi.run.seqno = toi->seqno;
    turn.can_build = r->in.first == 0 && ls_origin_build_consider(p, &r->toi);
    ls_ddl_run_prepare(p, &r->toi.run, is_held(r));
    enum ls_ddl_next next =
        drive(p, toi->seqno, (struct ls_ddl_event){.type = LS_DDL_ORIGIN_TURN, .turn = turn});
    if (next != LS_NEXT_EXECUTE) {
        ls_ddl_mark_end(p);
        if (leave_to_applier(p, toi) && next == LS_NEXT_SKIP) {
            count_withdrawal(r);
            return WSREP_WARNING;
        }
        ls_ddl_fail("This node has lost quorum. No node executes the statement");
        return WSREP_CONN_FAIL;
    }
    ls_mutex_lock(&toi->lock);
    ls_trx_move(toi, LS_TRX_COMMITTING);
    ls_mutex_unlock(&toi->lock);
    if (r->in.first == 0) {
        ls_build_guard_yield_to_statement(p, r->toi.run.note, r->toi.run.events);
        ls_origin_build_begin(p, &r->toi, r->in.keys, r->in.key_count);
    }
    ls_ddl_run_begin(p, &r->toi.run);
    if (!turn.is_certain) {
        ls_accounts_begin_statement(r->toi.run.events.ptr, r->toi.run.events.len);
    }
    ls_running_local_begin(&p->running, toi->seqno);
    ls_running_set_statement(true);
    ls_submit_fill_meta(p, toi, WSREP_UNDEFINED_TRX_ID, meta);
    ls_exempt_origin(&p->innodb);
    /* The other nodes execute it even if it was killed here. The server protects a statement from
     * KILL from now on, but would abort one that was killed earlier, and ignore its error
     * (wsrep_ignore_apply_errors). The last step of a build can still retreat. */
    if (r->in.first == 0 && ls_server_forget_kill()) {
        ls_info("Ignoring KILL for the DDL statement with seqno %lld: it was already replicated, "
                "so this node executes it, as all other nodes do",
                (long long)toi->seqno);
    }
    return WSREP_OK;
}

/* Builds the write-set, sends it and waits for its turn. */
static wsrep_status_t submit(struct ls_provider *p, struct ls_ddl_request *r, struct ls_trx *toi,
                             wsrep_trx_meta_t *meta)
{
    const int64_t sent_us = ls_clock_us();
    enum ls_rc rc = build(p, r, toi);

    if (rc != LS_OK) {
        return fail_start(p, toi, rc);
    }
    if (r->in.first == 0) {
        const struct ls_piece events = ls_ws_ordered_data(toi->builder);
        const struct ls_ddl_objections objections = ls_examine_abilities(p, r, events);

        LS_TRY(ls_ddl_decide(&objections));
    }
    if (!ls_source_position_attach(toi->builder)) {
        return WSREP_NOT_ALLOWED;
    }
    if (r->in.first == 0) {
        ls_origin_build_keep_events(ls_ws_ordered_data(toi->builder));
    }
    rc = ls_submit_and_wait(p, toi, r->in.flags | LS_WS_ISOLATION | r->toi.flags,
                            r->in.first != 0 ? (uint64_t)r->in.first : WSREP_UNDEFINED_TRX_ID,
                            LS_SUBMIT_UNTIL_KILLED);
    return rc == LS_OK && toi->state == LS_TRX_CERTIFIED ? enter(p, r, toi, sent_us, meta)
                                                         : fail_start(p, toi, rc);
}

/* Makes one attempt. WSREP_WARNING: all nodes have skipped it, and another one is due. */
static wsrep_status_t order(struct ls_provider *p, struct ls_ddl_request *r, wsrep_trx_meta_t *meta)
{
    struct ls_ddl_objections objections = {};

    if (r->in.first != 0 ? !ls_origin_build_may_finish(false)
                         : !ls_build_guard_await(p, r->in.keys, r->in.key_count, r->events)) {
        return WSREP_NOT_ALLOWED;
    }
    /* The other nodes would wait for that too. */
    if (is_held(r) && !await_earlier(p, atomic_load(&p->delivered_seqno), NULL)) {
        return WSREP_NOT_ALLOWED;
    }
    ls_unsafe_examine_again(p, r, &objections);
    LS_TRY(ls_ddl_decide(&objections));
    struct ls_trx *toi = ls_trx_create(&p->client->tois, r->in.conn);
    if (toi == NULL) {
        return WSREP_NODE_FAIL;
    }
    toi->conn = r->in.conn;
    const wsrep_status_t status = submit(p, r, toi, meta);
    if (status != WSREP_OK) {
        ls_trx_remove(&p->client->tois, toi);
    }
    return status;
}

static void end_request(struct ls_provider *p, struct ls_ddl_request *r)
{
    ls_survey_end(p);
    ls_origin_passwords_end(&r->passwords);
    ls_ddl_request_end(r);
}

/* On a donor a statement waits for the backup (rule 37). False: the client's error is set. */
static bool await_backup(struct ls_provider *p)
{
    if (ls_ddl_decide(&(struct ls_ddl_objections){
            .holds_up_backup = ls_backup_hold_may_deadlock(p)}) != WSREP_OK) {
        return false;
    }
    if (!ls_backup_hold_unordered(p)) {
        ls_ddl_fail(
            "Killed while it waited for the backup of an SST. No node executes the statement");
        return false;
    }
    return true;
}

/* Reads a statement that has built its table. The server has changed its session meanwhile, and
 * passes another statement's keys and events. */
static struct ls_ddl_request *recall(const struct ls_origin_build_statement *s,
                                     wsrep_conn_id_t conn, uint32_t flags)
{
    struct ls_ddl_request *r = ls_ddl_request_read(
        &(struct ls_ddl_input){conn, flags, s->keys, s->key_count, &s->events, 1, s->first});

    LS_ASSERT(s->first > 0 && (s->flags & LS_WS_HELD) != 0);
    r->toi = (struct ls_local_toi){.facts = s->facts,
                                   .flags = s->flags,
                                   .note = ls_alloc_raw(s->note.len),
                                   .note_size = s->note.len};
    r->toi.run.note = (wsrep_buf_t){memcpy(r->toi.note, s->note.ptr, s->note.len), s->note.len};
    r->toi.run.events = s->events;
    return r;
}

static wsrep_status_t start(struct ls_provider *p, struct ls_ddl_request *r, wsrep_trx_meta_t *meta)
{
    struct ls_ddl_objections objections = ls_examine_arrival(p, r);

    LS_TRY(ls_ddl_decide(&objections));
    if ((r->in.first == 0 && !ls_build_guard_await(p, r->in.keys, r->in.key_count, r->events)) ||
        !await_backup(p)) {
        return WSREP_NOT_ALLOWED;
    }
    objections = ls_examine_statement(p, r);
    LS_TRY(ls_ddl_decide(&objections));

    wsrep_status_t status;
    do {
        status = order(p, r, meta);
    } while (status == WSREP_WARNING);
    return status;
}

/* Any other statement may have loaded routines already, or be part of one. */
static void forget_routines(void)
{
    void *connection = ls_server_connection();
    const struct ls_parsed *parsed = connection != NULL ? ls_parsed_find(connection) : NULL;

    if (parsed == NULL || !ls_parsed_is_outermost(parsed, connection) ||
        !ls_statement_session_is_known()) {
        return;
    }
    const struct ls_sql_text text = ls_statement_session_text();
    const struct ls_lexer first = ls_lexer_begin(&text);

    if (!first.passed_executable && ls_lexer_is(&first, "GRANT|REVOKE")) {
        ls_routine_cache_clear();
    }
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
    struct ls_ddl_request *r = built != NULL ? recall(built, conn, flags)
                                             : ls_ddl_request_read(&(struct ls_ddl_input){
                                                   conn, flags, keys, keys_num, action, count, 0});
    const wsrep_status_t status = start(p, r, meta);

    /* An administrator has the rights on a new routine already, and is given none. */
    ls_routine_grants_begin(
        status == WSREP_OK && !r->toi.facts.is_administrator ? r->events : (wsrep_buf_t){"", 0});
    ls_ddl_request_forget_input(r);
    if (status == WSREP_OK) { /* the node may have become a donor meanwhile */
        ls_backup_hold_ordered(p, meta->gtid.seqno);
        ls_node_binlog_statement_begin(p);
        ls_origin_passwords_show_hashes(&r->passwords);
        forget_routines();
    } else {
        if (status != WSREP_TRX_FAIL) { /* else the server replicates its text again */
            ls_origin_passwords_hide_text(&r->passwords);
        }
        ls_backup_hold_end();
        end_request(p, r);
        if (built == NULL) {
            ls_origin_build_end(p);
        }
    }
    return status;
}

/* Puts the error to the vote, also one that the server hides. A lost vote is logged. Returns true
 * if this node has stayed all the same, and must execute the statement again. */
static bool vote(struct ls_provider *p, const struct ls_ddl_request *r,
                 const struct ls_ddl_ending *e, const wsrep_buf_t *error)
{
    struct ls_failure f = ls_ddl_failure_of(p, &r->toi.run, e->error, "", e->passed ? error : NULL);

    f.own.has_client = true;
    if (e->refused && is_held(r) && f.own.trace == LS_TRACE_COVERED) {
        f.own.trace = LS_TRACE_LEFT; /* an applier would skip it, and cover nothing */
    }
    const bool must_repeat = ls_votes_settle(p, &f) == LS_STEP_REPEAT;
    if (must_repeat) {
        ls_warn("The DDL statement with seqno %lld has failed on this node for a local reason, but "
                "other nodes have executed more of it. This node executes it again, and closes its "
                "client's connection",
                (long long)f.seqno);
    }
    if (must_repeat ||
        ((((e->refused || e->killed) && is_held(r)) || (e->incidental && !e->passed)) &&
         atomic_load(&p->state.inconsistent))) {
        ls_server_close_connection(); /* its error would say that no node has changed */
    }
    return must_repeat;
}

/* Leaves the statement, with its seqno and its mark, to an applier. */
static void repeat_on_applier(struct ls_provider *p, const struct ls_ddl_request *r,
                              const struct ls_trx *toi)
{
    ls_gtid_counter_restore(&r->toi.run.gtids);
    atomic_store(&p->apply->left_by_origin, toi->seqno);
    if (!hand_over(p, toi)) {
        ls_fatal_diverge(
            p,
            "a DDL statement has failed on this node only, and cannot be read from its log again");
        pass(p, toi->seqno);
    }
}

/* The other nodes begin a held statement only at its end, and no login waits for an account. A
 * client whose reads wait expects any statement on them, although SHOW and writes do not wait. Of
 * the two that a dump has around each table's rows, nothing can be seen. */
static bool awaits_appliers(const struct ls_ddl_request *r)
{
    return !r->toi.run.is_ignored &&
           (is_held(r) || r->command == LS_COMMAND_OTHER || ls_read_session_waits());
}

/* They are asked first, so that their answers take no round trip of their own. */
static void follow_appliers(struct ls_provider *p, struct ls_engine *e, int64_t seqno)
{
    ls_server_wait_begin();
    ls_engine_await_applied_once(e, seqno);
    ls_server_wait_end();
    ls_node_drop_engine(p);
}

static void finish(struct ls_provider *p, const struct ls_ddl_request *r, int64_t seqno,
                   bool is_logged)
{
    pass(p, seqno);
    ls_votes_applied(p);
    if (is_logged) {
        ls_source_position_executed();
    }
    if (r->toi.run.marked) {
        ls_ddl_mark_end(p); /* syncs that no other commit has to wait for */
    }
    ls_progress_committed(p, seqno);
}

wsrep_status_t ls_toi_end(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_buf_t *error)
{
    struct ls_provider *p = ls_node_of(self);
    struct ls_ddl_request *r = ls_ddl_request();
    struct ls_trx *toi = ls_trx_find(&p->client->tois, conn);

    ls_backup_hold_end(); /* the server has stored the position */
    if (toi == NULL) {
        return WSREP_NOT_ALLOWED;
    }
    ls_writes_end(r);
    ls_exempt_end();
    ls_running_set_statement(false);
    ls_running_local_end(&p->running);
    struct ls_ddl_ending ending = ls_evidence_after(p, r, error);
    const bool goes_on = ls_origin_build_is_leaving() || ls_origin_build_is_retreating();
    if (goes_on) {
        ending = (struct ls_ddl_ending){
            .builds = ls_origin_build_is_leaving(), .refused = true, .change = LS_EFFECT_NOTHING};
    }
    const bool unlogged = ending.error != 0 || ending.refused || r->toi.is_private;
    if (unlogged && !ls_statement_session_follows_primary()) { /* a replica may retry it */
        ls_binlog_drop_gtid();
    }
    struct ls_engine *e =
        awaits_appliers(r) && ending.error == 0 && !goes_on ? ls_node_use_engine(p) : NULL;
    if (e != NULL) {
        ls_engine_ask_applied_once(e, toi->seqno);
    }
    if (is_held(r)) {
        ls_ddl_mark_hold(p, toi->seqno);
    }
    ls_server_wait_begin();
    enum ls_ddl_next next = ls_ddl_run_end(p, &r->toi.run, &ending);
    ls_server_wait_end();
    if (next == LS_NEXT_SUCCEEDED) {
        ls_outcome_acknowledged(p, toi->seqno);
    }
    const bool must_repeat = next == LS_NEXT_VOTE && vote(p, r, &ending, error);
    const bool was_voted_down = ls_votes_failed(p, toi->seqno);
    ls_mutex_lock(&toi->lock);
    ls_trx_move(toi, LS_TRX_COMMITTED);
    ls_mutex_unlock(&toi->lock);
    if (must_repeat) {
        repeat_on_applier(p, r, toi);
    } else {
        finish(p, r, toi->seqno, !unlogged);
    }
    if (e != NULL) {
        follow_appliers(p, e, toi->seqno);
    }
    if (next == LS_NEXT_SUCCEEDED) {
        ls_voted_down_refuse_ok(p, was_voted_down);
    }
    ls_trx_remove(&p->client->tois, toi);
    end_request(p, r);
    if (!goes_on) {
        ls_origin_build_end(p);
    }
    ls_routine_grants_end(ending.error == 0 && !ending.refused && !must_repeat);
    return WSREP_OK;
}
