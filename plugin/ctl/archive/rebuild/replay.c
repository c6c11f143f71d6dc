/* See replay.h. */
#include "plugin/ctl/archive/rebuild/replay.h"

#include "plugin/ctl/archive/history/repair_record.h"
#include "plugin/ctl/archive/log/changes.h"
#include "plugin/ctl/archive/rebuild/delete_history.h"
#include "plugin/ctl/archive/rebuild/event_status.h"
#include "plugin/ctl/archive/rebuild/grantors.h"
#include "plugin/ctl/archive/rebuild/outside_rows.h"
#include "plugin/ctl/archive/rebuild/user_variables.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/binlog_statement.h"
#include "plugin/records/barrier.h"

#include <inttypes.h>

#define EXCERPT_SIZE 80

struct replay {
    struct ls_scratch *server;
    struct ls_ctl_node *node;
    const struct ls_rulings *rulings;
    struct ls_history *history;
    const struct ls_source *sequel;
    struct ls_history ahead; /* finds the rows of repairs */
    const struct ls_transaction *transaction;
    bool is_granting; /* between ls_grantors_begin() and its end */
    size_t failed_alike;
};

/* What is needed of a TOI statement's text. */
struct statement {
    bool is_barrier, grants, changes_event, may_move_rows;
    struct ls_event_change event;
    struct ls_barrier barrier; /* without its digits */
    struct ls_query_session invoker;
    struct ls_ctl_buf *excerpt;
};

/* The nodes have written a repair at its barrier, and its rows follow later in the log. */
static enum ls_rc repeat_repair(struct replay *r, const char *id, struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf record = {};
    LS_AUTO_BY(ls_history_close) struct ls_history sequel = {};
    const struct ls_log_files *log = &r->history->files;
    int64_t seqno = r->transaction->seqno;

    LS_TRY(ls_feeder_drain(r->server->feeder, err));
    enum ls_rc rc = ls_repair_record_find(&r->ahead, log, seqno, id, &record, err);
    if (rc == LS_E_NOTFOUND && r->sequel != NULL &&
        ls_repair_record_find(
            &sequel, &(struct ls_log_files){.dir = r->sequel->dir, .key_file = r->sequel->key_file},
            seqno, id, &record, err) == LS_OK) {
        rc = LS_OK; /* the archive ends between the two */
    }
    if (rc == LS_E_NOTFOUND) {
        rc = ls_rulings_accept(r->rulings, r->transaction)
                 ? LS_OK
                 : ls_error_set(
                       err, LS_E_PROTO,
                       "the log lacks the rows of the 'lockstepctl repair' at seqno %" PRId64
                       ". Use a later backup, or restore with --accept %" PRId64
                       " to keep the rows of this one",
                       seqno, seqno);
        return rc;
    }
    if (rc != LS_OK || record.size == 0) {
        return rc;
    }
    if (!ls_send_format(r->node) || !ls_repair_record_apply(r->node, &record)) {
        return ls_error_set(err, LS_E_IO, "cannot repeat the repair at seqno %" PRId64 ": %.400s",
                            seqno, r->node->error);
    }
    return ls_scratch_log_in(r->server, err); /* it has changed the session */
}

/* The last query counts. */
static enum ls_rc read_statement(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct statement *s = ctx;
    const struct ls_logged_sql sql = {c->text, c->text_size, c->db};

    if (c->event.type == LS_EVENT_QUERY) {
        s->is_barrier = ls_barrier_read(c->text, c->text_size, &s->barrier);
        ls_events_session(&c->event, &s->invoker);
        const struct ls_statement st =
            ls_statement_parse(&(struct ls_sql_text){c->text, c->text_size, s->invoker.sql_mode});
        s->grants = st.verb == LS_VERB_GRANT || st.verb == LS_VERB_REVOKE;
        s->changes_event = ls_scheduled_read(&st, &s->event);
        s->excerpt->size = 0;
        ls_words_add_excerpt(s->excerpt, &sql, EXCERPT_SIZE);
        s->may_move_rows = ls_outside_rows_may_move(&st);
    }
    return LS_OK;
}

/* No other statement may see what a series of grants keeps in the tables meanwhile. */
static enum ls_rc set_granting(struct replay *r, bool grants, struct ls_error *err)
{
    if (grants == r->is_granting) {
        return LS_OK;
    }
    r->is_granting = grants;
    return grants ? ls_grantors_begin(r->node, err) : ls_grantors_end(r->node, err);
}

static enum ls_rc execute(struct replay *r, const struct statement *s, struct ls_error *err)
{
    const struct ls_transaction *t = r->transaction;
    struct ls_feed_answer answer;

    LS_TRY(ls_feeder_execute(r->server->feeder, r->history,
                             ls_ddl_outcomes_must_fail(r->rulings, t), &answer, err));
    return ls_ddl_outcomes_compare(r->rulings, t, ls_ctl_buf_text(s->excerpt), &answer,
                                   &r->failed_alike, err);
}

static enum ls_rc execute_conversion(struct replay *r, const struct statement *s,
                                     struct ls_error *err)
{
    static const char why[] =
        "has copied a table's rows from outside the database, where a restore does not read. That "
        "table would be empty. A later backup has its rows";
    static const char why_not_there[] =
        "has moved a table's rows into a storage engine that a restore does not write to. That "
        "table would be empty, unless the engine has the rows elsewhere. Without the statement it "
        "keeps them";
    struct ls_outside_tables before, after;

    LS_TRY(ls_outside_rows_count_tables(r->node, &before, err));
    LS_TRY(execute(r, s, err));
    LS_TRY(ls_outside_rows_count_tables(r->node, &after, err));
    if (after.unplaced > before.unplaced) {
        return ls_ddl_outcomes_doubt(r->rulings, r->transaction, why_not_there, err);
    }
    return after.all < before.all ? ls_ddl_outcomes_doubt(r->rulings, r->transaction, why, err)
                                  : LS_OK;
}

static enum ls_rc apply_statement(struct replay *r, struct ls_error *err)
{
    const struct ls_transaction *t = r->transaction;
    LS_AUTO_BUF struct ls_ctl_buf excerpt = {};
    struct statement s = {.excerpt = &excerpt};

    LS_TRY(ls_changes_each(r->history, read_statement, &s, err));
    LS_TRY(set_granting(r, s.grants, err));
    if (s.is_barrier) {
        return s.barrier.kind == LS_BARRIER_REPAIR ? repeat_repair(r, s.barrier.id, err) : LS_OK;
    }
    if (t->premise_query != NULL) {
        LS_TRY(ls_feeder_drain(r->server->feeder, err));
        LS_TRY(ls_ddl_outcomes_check_premise(r->rulings, t, r->node, err));
    }
    LS_TRY(s.changes_event ? ls_scheduled_begin(&s.event, t->time_s, r->node, err) : LS_OK);
    LS_TRY(s.may_move_rows ? execute_conversion(r, &s, err) : execute(r, &s, err));
    LS_TRY(s.changes_event ? ls_scheduled_end(&s.event, t->time_s, r->node, err) : LS_OK);
    return s.grants ? ls_grantors_name(r->node, &s.invoker, err) : LS_OK;
}

static enum ls_rc apply_rows(struct replay *r, struct ls_error *err)
{
    const struct ls_transaction *t = r->transaction;
    struct ls_feeder *feeder = r->server->feeder;

    LS_TRY(ls_variables_check(r->history, r->rulings, r->node, err));
    LS_TRY(ls_feeder_send_rows(feeder, r->history, t->seqno <= r->server->backup->exact_from, err));
    if (!t->deletes_history) {
        return LS_OK;
    }
    LS_TRY(ls_feeder_drain(feeder, err));
    return ls_delete_history_complete(r->history, r->node, err);
}

enum ls_rc ls_replay(struct ls_history *h, const struct ls_source *sequel,
                     struct ls_scratch *server, const struct ls_rulings *rulings,
                     struct ls_error *err)
{
    const struct ls_transaction *t = &h->transaction;
    struct replay r = {.server = server,
                       .node = server->node,
                       .rulings = rulings,
                       .history = h,
                       .sequel = sequel,
                       .transaction = t};
    int64_t start = h->seqno;
    enum ls_rc rc = LS_OK;

    while (rc == LS_OK && (rc = ls_history_next(h, err)) == LS_OK) {
        if (ls_rulings_skip(rulings, t)) {
            ls_ctl_warn("Seqno %" PRId64 " is skipped", t->seqno);
        } else {
            rc = (t->flags & LS_WS_ISOLATION) != 0 ? apply_statement(&r, err) : apply_rows(&r, err);
        }
        server->reached_s = t->time_s > server->reached_s ? t->time_s : server->reached_s;
        ls_ctl_progress(h->seqno - start, h->upto - start, "seqnos", "Replaying");
    }
    if (rc == LS_E_NOTFOUND) {
        rc = h->seqno >= h->upto && t->seqno == 0
                 ? ls_feeder_drain(server->feeder, err)
                 : ls_error_set(err, LS_E_CLOSED, "the archive has changed since it was checked");
    }
    ls_ctl_progress_end();
    ls_ddl_outcomes_sum_up(r.failed_alike);
    ls_history_close(&r.ahead);
    if (rc == LS_E_UNKNOWN) {
        ls_store_show_output(server->output);
    }
    return rc != LS_OK ? rc : set_granting(&r, false, err);
}
