/* A statement that is skipped has taken a GTID on its origin, and takes one here by being applied
 * as one that does nothing. */
#include "plugin/provider/ddl/applier.h"

#include "plugin/provider/ddl/build/guard.h"
#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/ddl/report.h"
#include "plugin/provider/ddl/session_settings.h"
#include "plugin/provider/ddl/surveys.h"
#include "plugin/provider/mariadb/abilities.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/sql/guard_plugin.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/sql/statement.h"
#include "wsrep/base/logger.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- errors that wsrep_ignore_apply_errors would hide ---- */

/* Shows an applier without patches the errors of DDL that wsrep_ignore_apply_errors would hide.
 * Otherwise it would stay Synced without the statement. Reads and sets the variable by SQL, which
 * needs no patch. */

#define MASK "@@GLOBAL.wsrep_ignore_apply_errors"

static void read_bit(void *is_set, const struct ls_own_row *row)
{
    *(bool *)is_set = row->values[0] != NULL && strcmp(row->values[0], "4") == 0;
}

/* Takes the bit for all DDL out of that variable. Returns whether it has done so. */
static bool reveal_errors(void)
{
    bool is_set = false;

    return ls_local_sql_ask("SELECT " MASK " & 4", LS_PATIENT, read_bit, &is_set) == 0 && is_set &&
           ls_local_sql_ask("SET " MASK " = " MASK " & 3", LS_PATIENT, NULL, NULL) == 0;
}

/* Puts it back, before the statement's seqno passes. After a failure the node only ignores less. */
static void hide_errors(void)
{
    (void)ls_local_sql_ask("SET " MASK " = " MASK " | 4", LS_PATIENT, NULL, NULL);
}

/* ---- the statement ---- */

static struct ls_ddl_turn turn_of(struct ls_provider *p, const struct ls_ddl_run *r)
{
    const struct ls_ddl_files saved = ls_saved_state_ddl_files(p->data.saved);
    struct ls_ddl_turn turn = {.repeat =
                                   (enum ls_ddl_repeat)ls_note_repeat(r->note.ptr, r->note.len),
                               .can_build = atomic_load(&p->state.phase) >= LS_PHASE_JOINED,
                               .again = r->seqno <= ls_ddl_mark_interrupted(p)};
    struct ls_definitions now;

    if (turn.again && turn.repeat == LS_REPEAT_IF_UNCHANGED && saved.seqno == r->seqno) {
        ls_definitions_read(p->server.data_dir, r->note.ptr, r->note.len, &now);
        turn.before = saved.hash;
        turn.now = ls_definitions_fingerprint(&now);
    }
    return turn;
}

static void log_decision(long long seqno, enum ls_ddl_next next, const struct ls_ddl_turn *turn)
{
    if (next == LS_NEXT_SKIP) {
        ls_info("Skipping the DDL statement with seqno %lld: the node that sent it has refused it, "
                "has postponed it, or has not answered in time",
                seqno);
    } else if (next == LS_NEXT_ABANDON) {
        ls_warn("The interrupted DDL statement with seqno %lld is abandoned: it had been running "
                "for a long time, and no client has seen it succeed. Its table is as it was "
                "before. To change a large table while writes go on, use lockstepctl alter",
                seqno);
    } else if (next == LS_NEXT_EXECUTE && turn->again) {
        ls_info("Executing the interrupted DDL statement with seqno %lld again", seqno);
    } else if (next == LS_NEXT_OMIT && turn->before != LS_FINGERPRINT_NONE &&
               turn->now != LS_FINGERPRINT_NONE) {
        ls_info("The interrupted DDL statement with seqno %lld had taken effect, and is not "
                "executed again",
                seqno);
    } else if (next == LS_NEXT_OMIT) {
        ls_warn("The interrupted statement with seqno %lld is not executed again, because it could "
                "take effect twice. It may be incomplete on all nodes: check the tables that it "
                "changes",
                seqno);
    }
}

/* Checks that this server can execute the statement, which its origin may have sent while this node
 * was absent. False: this node has left the cluster before it. */
static bool check_abilities(struct ls_provider *p, const struct ls_ddl_run *r, bool is_repeated)
{
    struct ls_survey premise;
    const bool compares = !is_repeated && ls_note_premise(r->note.ptr, r->note.len, &premise);
    const unsigned needed = ls_abilities_needed((struct ls_piece){r->events.ptr, r->events.len}) |
                            (compares ? LS_CAN_COMPARE_TABLE : 0);
    const unsigned lacking = needed != 0 ? needed & ~ls_abilities_of_server() : 0;

    if (lacking != 0) {
        ls_fatal_unable(p, r->seqno, ls_ability_first(lacking)->lack);
    }
    return lacking == 0;
}

/* False: this node has left the cluster, with the table as it was. */
static bool check_premise(struct ls_provider *p, const struct ls_ddl_run *r)
{
    struct ls_survey premise;
    char why[256];

    if (!ls_note_premise(r->note.ptr, r->note.len, &premise) ||
        ls_surveys_premise_holds(p, &premise)) {
        return true;
    }
    snprintf(why, sizeof(why),
             "the ALTER TABLE with seqno %lld would give a different result here, because this "
             "node's copy of the table has different rows, or a different row order, than on the "
             "nodes that checked it",
             (long long)r->seqno);
    ls_fatal_diverge(p, why);
    return false;
}

/* Puts innodb_strict_mode=OFF into the text of a statement on a table. Returns the new events, for
 * free(). NULL: it is another statement. */
static void *without_strict_mode(wsrep_buf_t events, size_t *size)
{
    struct ls_rewrite_query query;
    void *copy = NULL;

    if (!ls_rewrite_read(events.ptr, events.len, &query)) {
        return NULL;
    }
    const struct ls_statement st = ls_statement_parse(&query.text);
    if ((st.target == LS_ON_TABLE || st.target == LS_ON_INDEX) && st.verb != LS_VERB_DROP) {
        size_t len = 0;
        char *text = ls_clauses_add_settings(&query.text, "innodb_strict_mode=OFF", &len);

        copy = ls_rewrite_text(events.ptr, events.len, (struct ls_piece){text, len}, size);
        free(text);
    }
    free(query.memory);
    return copy;
}

static void replace_events(struct ls_remote_toi *t, void *events, size_t size, wsrep_buf_t *data)
{
    if (events != NULL) {
        free(t->rewritten);
        t->rewritten = events;
        *data = (wsrep_buf_t){events, size};
    }
}

void ls_remote_toi_reword(struct ls_provider *p, struct ls_remote_toi *t, uint32_t flags,
                          const char *text, wsrep_buf_t *data)
{
    bool is_strict;
    size_t size = 0;

    /* A builder has another session, whose zone is not known here. */
    const char *zone = t->builds ? NULL : ls_session_time_zone();
    if (text != NULL || zone != NULL) {
        t->rewritten = text != NULL ? ls_rewrite_statement(data->ptr, data->len, text, &size)
                                    : ls_rewrite_no_time_zone(data->ptr, data->len, zone, &size);
        *data = (wsrep_buf_t){t->rewritten, size};
    }
    void *spelt = ls_session_settings_spell_out(data->ptr, data->len, &size);
    replace_events(t, spelt, size, data);
    if ((flags & LS_WS_STRICT_OFF) != 0 && !ls_innodb_get_strict(&p->innodb, &is_strict)) {
        void *lax = without_strict_mode(*data, &size);
        replace_events(t, lax, size, data);
    }
}

void ls_remote_toi_enter(struct ls_remote_toi *t)
{
    ls_exempt_applier(t->run.events.ptr, t->run.events.len);
    ls_hidden_error_begin(&t->watch);
}

unsigned ls_remote_toi_leave(struct ls_remote_toi *t)
{
    const unsigned error = ls_hidden_error_end(&t->watch);

    ls_exempt_end();
    free(t->rewritten);
    t->rewritten = NULL;
    return error;
}

bool ls_remote_toi_decide(struct ls_provider *p, void *recv_ctx, const struct ls_ws_view *view,
                          struct ls_remote_toi *t, wsrep_buf_t *data)
{
    char drop[LS_DROP_TEXT_SIZE];

    t->run.events = *data;
    t->run.note = (wsrep_buf_t){view->unordered, view->unordered_size};
    const struct ls_ddl_event ev = {.type = LS_DDL_APPLIER_TURN, .turn = turn_of(p, &t->run)};
    enum ls_ddl_next next = ls_ddl_drive(p, t->run.seqno, ev, recv_ctx);
    if (next == LS_NEXT_WAIT) {
        return false;
    }
    if (next == LS_NEXT_DROP && !ls_note_drop_text(view->unordered, view->unordered_size, drop)) {
        ls_fatal_diverge(p, "a DDL statement does not name the table that it has dropped");
        return false;
    }
    if ((next == LS_NEXT_EXECUTE || next == LS_NEXT_BUILD) &&
        !check_abilities(p, &t->run, ev.turn.again)) {
        return false;
    }
    if (next == LS_NEXT_EXECUTE && !ev.turn.again && !check_premise(p, &t->run)) {
        return false;
    }
    log_decision(t->run.seqno, next, &ev.turn);
    t->again = ev.turn.again;
    t->builds = next == LS_NEXT_BUILD;
    t->finishes = next == LS_NEXT_EXECUTE && (view->header.flags & LS_WS_BUILT) != 0;
    t->skipped = next == LS_NEXT_SKIP || t->builds;
    if (next != LS_NEXT_SKIP && !t->finishes) {
        ls_build_guard_yield_to_statement(p, t->run.note, t->run.events);
    }
    const char *text = next == LS_NEXT_EXECUTE || t->builds ? NULL
                       : next == LS_NEXT_DROP               ? drop
                                                            : LS_STATEMENT_NOTHING;
    ls_remote_toi_reword(p, t, view->header.flags, text, data);
    return true;
}

void ls_remote_toi_begin(struct ls_provider *p, struct ls_remote_toi *t)
{
    if (!t->skipped) {
        ls_ddl_run_prepare(p, &t->run, false);
    }
    ls_ddl_run_begin(p, &t->run);
    ls_remote_toi_enter(t);
    if (t->watch.connection == NULL && !t->skipped && ls_server_has_tables()) {
        t->reveals = reveal_errors();
        t->run.foreseen_error = ls_ddl_foresee_missing_table(p, &t->run);
    }
}

bool ls_remote_toi_needs_vote(const struct ls_remote_toi *t, unsigned error)
{
    return ls_ddl_is_incidental(error) && !ls_ddl_has_failed_by_own_rows(&t->run, error) &&
           !ls_summary_is(t->run.events.ptr, t->run.events.len, ls_statement_maintains);
}

/* The server has stored the position by now. */
static struct ls_failure final_failure(const struct ls_provider *p, const struct ls_remote_toi *t,
                                       unsigned error, const wsrep_buf_t *report)
{
    struct ls_failure f = ls_ddl_failure_of(p, &t->run, error, t->watch.text, report);

    f.again = t->again;
    f.own.can_repeat = false;
    return f;
}

enum ls_failure_step ls_remote_toi_settle(struct ls_provider *p, struct ls_remote_toi *t,
                                          const wsrep_buf_t *report)
{
    const unsigned error = t->watch.error != 0 ? t->watch.error : ls_session_error();
    const struct ls_failure f = final_failure(p, t, error, report);

    t->passed_error = error;
    if (t->reveals && error != 0 && f.own.cause != LS_CAUSE_LOCAL &&
        !ls_remote_toi_needs_vote(t, error)) {
        return LS_STEP_PASS; /* it is reported, as on a node that has patches */
    }
    return ls_votes_settle(p, &f);
}

void ls_remote_toi_end(struct ls_provider *p, struct ls_remote_toi *t, bool voted)
{
    const unsigned watched = ls_remote_toi_leave(t);
    struct ls_ddl_ending e = {
        .error = watched != 0 ? watched : t->passed_error, .passed = voted, .unsure = t->skipped};

    if (t->reveals) {
        hide_errors();
    }
    /* The audit interface reports also an error that the server hides. */
    const bool had_no_error = ls_guard_plugin_is_running() && ls_apply_failure_error(0) == NULL;
    t->run.is_blind = t->watch.connection == NULL && !had_no_error && !voted && e.error == 0 &&
                      !t->skipped && ls_server_has_tables();
    e.incidental = ls_remote_toi_needs_vote(t, e.error);
    const enum ls_ddl_next next = ls_ddl_run_end(p, &t->run, &e);
    if (t->run.report == LS_DDL_REPORT_FAILED) {
        ls_outcome_failed_late(p, t->run.seqno, t->run.events.ptr, t->run.events.len);
    } else if (next == LS_NEXT_VOTE && !voted) {
        const struct ls_failure f = final_failure(p, t, e.error, NULL);
        (void)ls_votes_settle(p, &f);
    }
}
