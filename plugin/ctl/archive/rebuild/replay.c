/* See replay.h. */
#include "plugin/ctl/archive/rebuild/replay.h"

#include "plugin/binlog/events.h"
#include "plugin/binlog/values.h"
#include "plugin/ctl/archive/history/repair_record.h"
#include "plugin/ctl/archive/log/changes.h"
#include "plugin/ctl/archive/log/history.h"
#include "plugin/ctl/archive/rebuild/ddl_outcomes.h"
#include "plugin/ctl/archive/rebuild/event_status.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/binlog_statement.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/records/barrier.h"
#include "plugin/records/feed.h"
#include "plugin/sql/head.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/error.h"

#include <inttypes.h>
#include <stdlib.h>

constexpr size_t EXCERPT_SIZE = 80;

/* ---- DELETE HISTORY ---- */

/* Completes DELETE HISTORY on a table with PARTITION BY SYSTEM_TIME LIMIT. An applier looks for its
 * rows in only one partition, and keeps the others (docs/reference/server-faults.md). The
 * statement has removed all versions that ended before some time, which its rows show. */

struct delete_history {
    struct ls_ctl_node *node;
    bool active;        /* the events at hand are of such a statement */
    int64_t end_column; /* ROW END, from 1; 0: it is implicit */
    char newest[LS_VALUE_TEXT_SIZE];
};

static enum ls_rc check_partitions(struct delete_history *x, const struct ls_binlog_event *e,
                                   struct ls_ctl_node *n, struct ls_error *err)
{
    struct ls_table_map map;

    if (!ls_table_map_read(e, &map)) {
        return ls_error_set(err, LS_E_PROTO, "a DELETE HISTORY has an invalid table map");
    }
    LS_AUTO char *column = ls_ctl_value(
        n,
        "SELECT COALESCE((SELECT ORDINAL_POSITION FROM information_schema.COLUMNS WHERE "
        "TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s'"
        " AND GENERATION_EXPRESSION = 'ROW END'), 0) FROM information_schema.PARTITIONS"
        " WHERE TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s' AND PARTITION_METHOD = 'SYSTEM_TIME' AND "
        "PARTITION_DESCRIPTION IS NULL",
        map.db, map.name, map.db, map.name);
    x->active = column != NULL;
    x->end_column = column != NULL ? strtoll(column, NULL, 10) : 0;
    return ls_check_query(n->error_number == 0, n, err);
}

/* An implicit ROW END is the last TIMESTAMP. */
static bool read_rows(struct delete_history *x, const struct ls_change *c)
{
    LS_AUTO struct ls_value *values = ls_alloc((c->map->count + 1) * sizeof(*values));
    struct ls_rows rows = c->rows;
    char text[LS_VALUE_TEXT_SIZE];
    bool valid = false;
    uint32_t end = 0;

    for (uint32_t i = 0; i < c->map->count; i++) {
        if (c->map->columns[i].type == LS_TYPE_TIMESTAMP &&
            (x->end_column == 0 || x->end_column == i + 1)) {
            end = i;
            valid = rows.kind == LS_ROW_DELETE;
        }
    }
    while (valid && ls_reader_left(&rows.rest) > 0) {
        valid = ls_rows_next_image(&rows, c->map, 0, values) && values[end].state == LS_VALUE_SET;
        if (valid) {
            ls_value_format(&c->map->columns[end], &values[end], false, text);
            if (strcmp(text, x->newest) > 0) {
                memcpy(x->newest, text, sizeof(text));
            }
        }
    }
    return valid;
}

static enum ls_rc take_event(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct delete_history *x = ctx;
    struct ls_ctl_node *n = x->node;

    if (c->text != NULL) {
        *x = (struct delete_history){.node = n, .active = ls_changes_deletes_history(&c->event)};
        return LS_OK;
    }
    if (x->active && c->event.type == LS_EVENT_TABLE_MAP) {
        return check_partitions(x, &c->event, n, err);
    }
    x->active = x->active && c->map != NULL && read_rows(x, c);
    if (!x->active || (c->rows.flags & LS_ROWS_STATEMENT_END) == 0) {
        return LS_OK;
    }
    x->active = false;
    if (!ls_ctl_exec(n,
                     "SET STATEMENT time_zone = '+00:00' FOR DELETE HISTORY FROM `%s`.`%s`"
                     " BEFORE SYSTEM_TIME TIMESTAMP ADDTIME(TIMESTAMP'%s', '0.000001')",
                     c->map->db, c->map->name, x->newest)) {
        return ls_error_set(err, LS_E_IO, "cannot delete the history of %s.%s: %.300s", c->map->db,
                            c->map->name, n->error);
    }
    return LS_OK;
}

/* n's server has applied h->transaction, and nothing later. */
static enum ls_rc delete_history_complete(struct ls_history *h, struct ls_ctl_node *n,
                                          struct ls_error *err)
{
    return ls_changes_each(h, take_event, &(struct delete_history){.node = n}, err);
}

/* ---- who has run a GRANT ---- */

/* Only the origin of a GRANT stores who has run it; an applier stores its own name. The restored
 * server also replaces the origin, so it gets the statement's invoker. */

#define EARLIER "<before the restore>"

/* NULL stands for an applier's name. */
static enum ls_rc replace(struct ls_ctl_node *n, const char *from, const char *to,
                          struct ls_error *err)
{
    static const struct {
        const char *name, *applier;
    } tables[] = {{"tables_priv", "<wsrep_applier>@"},
                  {"procs_priv", "<wsrep_applier>@"},
                  {"proxies_priv", ""}};

    for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]); i++) {
        if (!ls_ctl_exec(n,
                         "UPDATE mysql.`%s` SET Grantor = '%s', Timestamp = Timestamp"
                         " WHERE Grantor = '%s'",
                         tables[i].name, to != NULL ? to : tables[i].applier,
                         from != NULL ? from : tables[i].applier)) {
            ls_ctl_warn("The grantors in mysql.%s may be wrong: %s", tables[i].name, n->error);
        }
    }
    return ls_check_query(n->mysql != NULL, n, err);
}

/* Around a series of such statements. Rows that had an applier's name before keep that. */
static enum ls_rc grantors_begin(struct ls_ctl_node *n, struct ls_error *err)
{
    return replace(n, NULL, EARLIER, err);
}

/* After each of them. */
static enum ls_rc grantors_name(struct ls_ctl_node *n, const struct ls_query_session *invoker,
                                struct ls_error *err)
{
    LS_AUTO char *grantor = ls_ctl_format("%s@%s", invoker->user, invoker->host);

    return replace(n, NULL, invoker->user[0] != '\0' ? grantor : EARLIER, err);
}

static enum ls_rc grantors_end(struct ls_ctl_node *n, struct ls_error *err)
{
    return replace(n, EARLIER, NULL, err);
}

/* ---- rows outside the data directory ---- */

/* Tables whose rows are not in the data directory, as with FEDERATED. A restore's server has empty
 * stand-ins for them, so an ALTER TABLE that moves one into a local engine would lose its rows. So
 * would one in the other direction, unless the cluster has sent the rows to another server. */

struct outside_tables {
    int64_t all;
    int64_t unplaced; /* their engine may keep the rows on this machine, as CONNECT can */
};

#define OUTSIDE " WHERE ENGINE NOT IN (" LS_FEED_LOCAL_ENGINES ")"
#define REMOTE_ENGINES "'FEDERATED','SPIDER','S3','SPHINX'"

/* Whether it is an ALTER TABLE that may change the table's engine. */
static bool outside_rows_may_move(const struct ls_statement *st)
{
    struct ls_lexer s = st->body;

    return st->verb == LS_VERB_ALTER && st->target == LS_ON_TABLE && ls_lexer_seek(&s, "ENGINE");
}

/* Counts such tables on n's server. The second query reads every definition, which most servers can
 * be spared. */
static enum ls_rc outside_rows_count_tables(struct ls_ctl_node *n, struct outside_tables *count,
                                            struct ls_error *err)
{
    LS_AUTO char *engines =
        ls_ctl_value(n, "SELECT COUNT(*) FROM information_schema.ENGINES" OUTSIDE);

    LS_TRY(ls_check_query(engines != NULL, n, err));
    *count = (struct outside_tables){};
    if (strtoll(engines, NULL, 10) > 0) {
        LS_AUTO_RESULT MYSQL_RES *result = ls_ctl_query(
            n, "SELECT ENGINE IN (" REMOTE_ENGINES ") FROM information_schema.TABLES" OUTSIDE);

        LS_TRY(ls_check_query(result != NULL, n, err));
        for (MYSQL_ROW row; (row = mysql_fetch_row(result)) != NULL; count->all++) {
            count->unplaced += row[0] == NULL || row[0][0] != '1';
        }
    }
    return LS_OK;
}

/* ---- the replay ---- */

struct replay {
    struct ls_scratch *server;
    struct ls_ctl_node *node;
    const struct ls_rulings *rulings;
    struct ls_history *history;
    const struct ls_source *sequel;
    struct ls_history ahead; /* finds the rows of repairs */
    const struct ls_transaction *transaction;
    bool is_granting; /* between grantors_begin() and its end */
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
        s->may_move_rows = outside_rows_may_move(&st);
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
    return grants ? grantors_begin(r->node, err) : grantors_end(r->node, err);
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
    struct outside_tables before, after;

    LS_TRY(outside_rows_count_tables(r->node, &before, err));
    LS_TRY(execute(r, s, err));
    LS_TRY(outside_rows_count_tables(r->node, &after, err));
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
    return s.grants ? grantors_name(r->node, &s.invoker, err) : LS_OK;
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
    return delete_history_complete(r->history, r->node, err);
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
