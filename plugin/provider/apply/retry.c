/* Judges the errors that the server has raised on this thread, pauses between attempts, and gives
 * their cause to node/stall.h. */
#include "plugin/provider/apply/retry.h"

#include "plugin/binlog/ctas.h"
#include "plugin/provider/apply/cache_space.h"
#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/leftovers.h"
#include "plugin/provider/apply/open_creations.h"
#include "plugin/provider/apply/other_engines.h"
#include "plugin/provider/ddl/applier.h"
#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/hooks/stored_position.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/schema/definitions.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/stall.h"
#include "plugin/server/constants.h"
#include "plugin/sql/statement.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <stdlib.h>

constexpr int64_t FIRST_PAUSE_US = 100'000;
#define DOUBLINGS 5 /* the server logs each failure, and dumps the write-set to a file */
constexpr int64_t POLL_US = 50'000;
constexpr size_t SHORTAGE_SIZE = 320;

static thread_local struct ls_retry *current;

/* Returns the raised error that decides, and its cause; NULL: there is none. */
static const struct ls_raised_error *deciding_error(enum ls_error_cause *cause)
{
    const struct ls_raised_error *found = NULL, *e;

    for (size_t i = 0; (e = ls_apply_failure_error(i)) != NULL; i++) {
        if (ls_open_creations_may_cause(e->code, e->message)) {
            *cause = LS_CAUSE_LOCAL;
            return e;
        }
        const enum ls_error_cause own = ls_error_cause_of(e->code, e->message);
        if (found == NULL || own > *cause) {
            found = e;
            *cause = own;
        }
    }
    return found;
}

/* A replay leaves out its rows outside InnoDB. The table of a CREATE TABLE ... SELECT is replaced
 * by the next attempt, or dropped. */
static enum ls_trace trace_of(const struct ls_retry *r)
{
    if (r->is_replay) {
        return LS_TRACE_NONE;
    }
    if (!ls_other_engines_can_overwrite(r->rows)) {
        return LS_TRACE_LEFT;
    }
    return ls_ctas_is_in(r->rows.data, r->rows.len) || !ls_other_engines_are_in(r->rows)
               ? LS_TRACE_NONE
               : LS_TRACE_COVERED;
}

/* The server rolls the earlier fragments of a stream back with a failed one. */
static struct ls_failure failure_of_rows(const struct ls_retry *r)
{
    enum ls_error_cause cause = LS_CAUSE_LOCAL;
    const struct ls_raised_error *e = deciding_error(&cause);

    return (struct ls_failure){
        .seqno = r->seqno,
        .error = e != NULL ? e->code : 0,
        .origin = r->origin,
        .incarnation = r->incarnation,
        .own = {.cause = cause,
                .trace = trace_of(r),
                .can_repeat = (r->flags & LS_WS_TRX_START) != 0 &&
                              (ls_stored_position_is_hooked() || !r->after_crash),
                .has_client = r->is_replay}};
}

/* The server may have cleared a raised error, and gone on. */
static bool has_failed(const struct ls_retry *r)
{
    return r->is_replay ? ls_session_error() != 0 : ls_apply_failure_is_seen(false);
}

/* Returns the message of the error for which the attempt is repeated. */
static const char *message_of(const struct ls_retry *r)
{
    enum ls_error_cause cause = LS_CAUSE_LOCAL;
    const struct ls_raised_error *e = deciding_error(&cause);

    return r->statement != NULL ? r->statement->watch.text : e != NULL ? e->message : "";
}

/* Asks the rule about r->failure, which may take as long as the other nodes do. */
static bool withholds(struct ls_retry *r)
{
    const unsigned code = r->failure.error;
    const char *message = message_of(r);

    if (!ls_failure_is_curable(&r->failure.own)) {
        return false;
    }
    /* Any other message may quote a row, which the status must not show. */
    ls_stall_note_error(r->provider, r->seqno, code,
                        r->statement != NULL || ls_error_is_shortage(code, message)
                            ? message
                            : "see the error log");
    if (ls_error_is_of_system(code, message) || ls_open_creations_may_cause(code, message)) {
        ls_cache_space_begin_wait(r->provider, r->seqno);
    }
    r->is_withheld = ls_votes_settle_early(r->provider, &r->failure);
    return r->is_withheld;
}

static bool withholds_statement(void)
{
    const struct ls_remote_toi *t = current->statement;

    if (!ls_remote_toi_needs_vote(t, t->watch.error)) {
        return false;
    }
    current->failure =
        ls_ddl_failure_of(current->provider, &t->run, t->watch.error, t->watch.text, NULL);
    return withholds(current);
}

void ls_retry_begin(struct ls_retry *r)
{
    current =
        (r->flags & (LS_WS_ISOLATION | LS_WS_ROLLBACK)) == 0 || r->statement != NULL ? r : NULL;
    if (r->statement != NULL) {
        r->statement->watch.error = 0;
        ls_stored_position_discard_if(withholds_statement);
    }
    r->is_withheld = r->has_failed = false;
    ls_apply_failure_reset();
    ls_open_creations_watch();
}

/* Without the hook the server stores the position of the failed attempt. So no start may trust the
 * database until another attempt has succeeded. */
static void distrust_position(struct ls_retry *r)
{
    struct ls_error err = {};

    if (!r->is_marked) {
        r->is_marked = true;
        ls_unrecorded_await_state(r->provider,
                                  ls_saved_state_mark_unsafe(r->provider->data.saved, &err),
                                  "that a write-set must be applied again", &err);
    }
}

bool ls_retry_withholds_position(void)
{
    enum ls_error_cause cause = LS_CAUSE_DATA;
    const struct ls_raised_error *e = current != NULL ? deciding_error(&cause) : NULL;

    if (e == NULL || current->statement != NULL || cause != LS_CAUSE_LOCAL ||
        (current->after_crash && !ls_error_is_shortage(e->code, e->message)) ||
        !has_failed(current)) {
        return false;
    }
    current->failure = failure_of_rows(current);
    if (!withholds(current)) {
        return false;
    }
    ls_stored_position_discard(true);
    if (!ls_stored_position_is_hooked()) {
        distrust_position(current);
    }
    return true;
}

bool ls_retry_takes_error(const wsrep_buf_t *error)
{
    /* The server hides most errors of a statement. */
    if (current == NULL || !current->is_withheld ||
        (current->statement == NULL && (error == NULL || error->len == 0))) {
        return false;
    }
    current->has_failed = true;
    return true;
}

bool ls_retry_bars_commit(struct ls_provider *p, int64_t seqno)
{
    const int64_t unapplied = atomic_load_explicit(&p->apply->unapplied, memory_order_acquire);

    if (unapplied == 0 || seqno <= unapplied) {
        return false;
    }
    ls_stored_position_discard(true);
    return true;
}

static bool is_ending(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    const bool closing = ls_link_is_closing(p->link.state);
    ls_mutex_unlock(&p->lock);
    return closing || atomic_load(&p->state.inconsistent) || ls_server_is_shutting_down();
}

/* After an error of the data, the table may be one that was there before. Returns false if the node
 * has left. */
static bool drop_leftover(struct ls_provider *p, const struct ls_retry *r)
{
    const bool is_gone = !ls_votes_voided(p, r->seqno) || ls_leftover_table_drop(r->rows);

    if (!is_gone) {
        ls_fatal_diverge(p, "CREATE TABLE ... SELECT has failed on all nodes, and this node cannot "
                            "drop its table");
    }
    return is_gone;
}

bool ls_retry_gives_up(const struct ls_retry *r)
{
    const bool gives_up = r->failures > 0 ? ls_votes_release(r->provider, &r->failure)
                                          : r->statement != NULL && !r->statement->finishes &&
                                                ls_votes_voided(r->provider, r->seqno);

    if (gives_up) {
        ls_info("Seqno %lld has failed cluster-wide, so this node skips it and does not retry it",
                (long long)r->seqno);
        ls_votes_skip(r->provider, r->seqno);
        (void)drop_leftover(r->provider, r);
    }
    return gives_up;
}

/* Returns false if the node ends first. */
static bool pause_after(struct ls_provider *p, unsigned failures)
{
    const int64_t until_us =
        ls_clock_us() + (FIRST_PAUSE_US << (failures < DOUBLINGS ? failures : DOUBLINGS));

    while (!is_ending(p)) {
        if (ls_clock_us() >= until_us) {
            return true;
        }
        ls_thread_sleep(POLL_US);
    }
    return false;
}

/* A node that is ending makes the attempt all the same. Without patches it could not keep later
 * commits from storing their positions. */
void ls_retry_await_space(struct ls_provider *p, const struct ls_retry *r)
{
    char text[SHORTAGE_SIZE];

    if (ls_stored_position_is_hooked() || (r->flags & (LS_WS_ISOLATION | LS_WS_ROLLBACK)) != 0 ||
        !ls_cache_space_is_short(r->rows.len, r->is_replay, text, sizeof(text))) {
        return;
    }
    ls_warn("Seqno %lld cannot be applied yet (%s). Later commits on this node wait for it. Free "
            "that space; if the node stops first, it needs an SST",
            (long long)r->seqno, text);
    ls_cache_space_begin_wait(p, r->seqno);
    ls_server_wait_begin();
    do {
        ls_stall_note_error(p, r->seqno, LS_ER_ERROR_ON_WRITE, text);
    } while (pause_after(p, 0) &&
             ls_cache_space_is_short(r->rows.len, r->is_replay, text, sizeof(text)));
    ls_server_wait_end();
}

/* Gets the database of a statement on a view, which the server's keys do not name; or else "". */
static void find_view_schema(wsrep_buf_t events, char out[LS_TABLE_NAME_SIZE])
{
    struct ls_query_session session;
    struct ls_query q;

    out[0] = '\0';
    if (!ls_summary_statement(events.ptr, events.len, &q, &session)) {
        return;
    }
    const struct ls_statement st = ls_statement_of(q.text, q.len);
    if (st.target == LS_ON_VIEW && st.object.db.size > 0) {
        (void)ls_lexer_unquote(&st.object.db, out, LS_TABLE_NAME_SIZE);
    } else if (st.target == LS_ON_VIEW) {
        snprintf(out, LS_TABLE_NAME_SIZE, "%.*s", (int)q.db_len, q.db);
    }
    free(q.inflated);
}

bool ls_retry_lacks_files(struct ls_provider *p, const struct ls_ddl_run *r, struct ls_error *err)
{
    char schema[LS_TABLE_NAME_SIZE];

    if (ls_stored_position_is_hooked() || !ls_server_has_tables()) {
        return false;
    }
    find_view_schema(r->events, schema);
    return ls_definitions_can_change(p->server.data_dir, r->note.ptr, r->note.len, schema, err) !=
           LS_OK;
}

void ls_retry_await_files(struct ls_provider *p, const struct ls_ddl_run *r)
{
    const int64_t seqno = r->seqno;
    struct ls_error err = {};

    if (!ls_retry_lacks_files(p, r, &err)) {
        return;
    }
    ls_warn("Seqno %lld cannot be applied yet (%s). Later commits on this node wait for it. Remove "
            "the cause; if the node stops first, it needs an SST",
            (long long)seqno, err.text);
    do {
        ls_stall_note_error(p, seqno, LS_ER_CANT_OPEN_FILE, err.text);
    } while (pause_after(p, 0) && ls_retry_lacks_files(p, r, &err));
}

static void report_failure(const struct ls_retry *r)
{
    if (r->failures == 0) {
        ls_warn("Seqno %lld has failed on this node with error %u (%s), which does not depend on "
                "the data. It is applied again until it succeeds, and later commits on this node "
                "wait for it. Remove the cause if it lasts%s",
                (long long)r->seqno, r->failure.error, message_of(r),
                r->is_marked ? ". If the node stops first, it needs an SST" : "");
    }
}

/* The server aborts if commits wait. A statement that can be repeated must not look
 * interrupted then. */
static void stop_applying(struct ls_provider *p, const struct ls_retry *r)
{
    ls_cache_space_end_wait(r->seqno);
    if (r->is_marked) {
        ls_fatal_diverge(p, "this node has stopped before it could apply a write-set, but the "
                            "server has already recorded that seqno as applied");
        return;
    }
    if (r->statement != NULL && r->statement->run.marked) {
        r->statement->run.marked = false;
        ls_ddl_mark_end(p);
        ls_saved_state_sync(p->data.saved);
    }
    atomic_store(&p->apply->unapplied, r->seqno);
    ls_fatal_halt_unapplied(p, r->seqno, r->is_replay);
}

bool ls_retry_end(struct ls_provider *p, struct ls_retry *r)
{
    current = NULL;
    ls_stored_position_discard_if(NULL);
    if (r->is_withheld || atomic_load_explicit(&p->apply->unapplied, memory_order_relaxed) != 0) {
        ls_stored_position_discard(false);
    }
    if (!r->has_failed) {
        ls_cache_space_end_wait(r->seqno);
        if (r->is_marked && !atomic_load(&p->state.inconsistent)) {
            ls_ddl_mark_end(p);
        }
        if (r->failures > 0 && !atomic_load(&p->state.inconsistent)) {
            ls_info("Seqno %lld no longer stalls this node, after %u failed attempts",
                    (long long)r->seqno, r->failures);
        }
        return false;
    }
    if (r->statement != NULL) {
        ls_gtid_counter_restore(&r->statement->run.gtids);
    }
    report_failure(r);
    ls_server_wait_begin();
    const bool goes_on = pause_after(p, r->failures++);
    ls_server_wait_end();
    if (!goes_on) {
        stop_applying(p, r);
        return false;
    }
    /* The node may have been unable to read its tables' definitions until now. */
    if (r->statement == NULL && trace_of(r) == LS_TRACE_LEFT) {
        ls_fatal_diverge(p, "a write-set has failed, and may have changed rows outside InnoDB");
        return false;
    }
    (void)ls_server_forget_kill();
    return true;
}

enum ls_failure_step ls_retry_settle(struct ls_provider *p, struct ls_failure f)
{
    enum ls_error_cause cause = LS_CAUSE_LOCAL;
    const struct ls_raised_error *e = deciding_error(&cause);

    f.error = e != NULL ? e->code : 0;
    f.own.cause = e != NULL ? cause : ls_error_cause_of_report(f.report->ptr, f.report->len);
    f.own.trace = current != NULL ? trace_of(current) : LS_TRACE_LEFT;
    const enum ls_failure_step step = ls_votes_settle(p, &f);
    if (step == LS_STEP_ACCEPT && f.own.cause != LS_CAUSE_DATA && current != NULL &&
        !drop_leftover(p, current)) {
        return LS_STEP_LEAVE;
    }
    return step;
}
