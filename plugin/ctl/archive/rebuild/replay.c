/* See replay.h. The rows of many transactions are sent and committed together, and a large
 * transaction in pieces: nothing reads the database before the replay has ended. */
#include "plugin/ctl/archive/rebuild/replay.h"

#include "plugin/binlog/ctas.h"
#include "plugin/binlog/values.h"
#include "plugin/ctl/archive/history/repair_record.h"
#include "plugin/ctl/archive/log/changes.h"
#include "plugin/ctl/archive/rebuild/accounts.h"
#include "plugin/ctl/archive/rebuild/statement_context.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/binlog_statement.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/schema/sql_words.h"
#include "plugin/records/barrier.h"
#include "plugin/sql/head.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdlib.h>

#define BATCH_BYTES ((size_t)1 << 20)

/* ---- DELETE HISTORY ----
 * Replays DELETE HISTORY on a table that is partitioned by SYSTEM_TIME. With LIMIT, the server
 * looks for the rows of an event in only one partition. The statement removes all versions that
 * ended before some time, so it is executed again with the time that its rows show. */

struct delete_history {
    bool active;        /* the events at hand are of such a statement, and are not to be sent */
    int64_t end_column; /* ROW END, from 1; 0: it is implicit */
    uint64_t rows;
    char newest[LS_VALUE_TEXT_SIZE];
};

/* The event is the annotation of a DELETE HISTORY. */
static bool delete_history_begins(const struct ls_change *c)
{
    if (c->event.type != LS_EVENT_ANNOTATE) {
        return false;
    }
    const struct ls_statement st = ls_statement_of(c->text, c->text_size);
    return ls_lexer_is(&st.at_verb, "DELETE HISTORY FROM");
}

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
    LS_AUTO struct ls_value *values = ls_ctl_alloc((c->map->count + 1) * sizeof(*values));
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
            x->rows++;
        }
    }
    return valid;
}

static enum ls_rc repeat_deletion(const struct delete_history *x, const struct ls_table_map *map,
                                  struct ls_ctl_node *n, struct ls_error *err)
{
    if (!ls_ctl_exec(n,
                     "SET STATEMENT time_zone = '+00:00' FOR DELETE HISTORY FROM `%s`.`%s`"
                     " BEFORE SYSTEM_TIME TIMESTAMP ADDTIME(TIMESTAMP'%s', '0.000001')",
                     map->db, map->name, x->newest)) {
        return ls_error_set(err, LS_E_IO, "cannot delete the history of %s.%s: %.300s", map->db,
                            map->name, n->error);
    }
    uint64_t deleted = mysql_affected_rows(n->mysql);
    if (deleted !=
        x->rows) { /* appliers skip the rows that they do not find, so nodes can differ */
        ls_ctl_warn("DELETE HISTORY on %s.%s up to %s UTC has removed %" PRIu64
                    " versions here, and %" PRIu64 " on the node that ran it",
                    map->db, map->name, x->newest, deleted, x->rows);
    }
    return LS_OK;
}

/* Takes the next event while x->active. It clears that at the statement's end, or at the table map
 * if the table has no such partitions. */
static enum ls_rc delete_history_take(struct delete_history *x, const struct ls_change *c,
                                      struct ls_ctl_node *n, struct ls_error *err)
{
    if (c->event.type == LS_EVENT_TABLE_MAP) {
        return check_partitions(x, &c->event, n, err);
    }
    if (c->map == NULL || !read_rows(x, c)) {
        return ls_error_set(err, LS_E_PROTO, "a DELETE HISTORY has rows of an unknown form");
    }
    x->active = (c->rows.flags & LS_ROWS_STATEMENT_END) == 0;
    return x->active ? LS_OK : repeat_deletion(x, c->map, n, err);
}

/* ---- the replay ---- */

struct replay {
    struct ls_ctl_node *node;
    const struct ls_rulings *rulings;
    int64_t exact_from;
    const struct ls_history *history;
    const struct ls_source *sequel;
    struct ls_history ahead; /* finds the rows of repairs */
    const struct ls_transaction *transaction;
    struct ls_ctl_buf batch;
    int64_t first, last;         /* seqnos in the batch */
    struct ls_ctl_buf maps;      /* the table map events of the statement at hand */
    struct ls_ctl_buf variables; /* for the next statement; see statement_context.h */
    bool has_user_variables;     /* among them */
    struct delete_history expiry;
    bool has_temporary; /* the session has a temporary table for the next statement */
};

static enum ls_rc flush(struct replay *r, struct ls_error *err)
{
    struct ls_ctl_node *n = r->node;

    if (r->batch.size > 0 && (!ls_ctl_exec(n, "START TRANSACTION") ||
                              !ls_send_events(n, &r->batch) || !ls_ctl_exec(n, "COMMIT"))) {
        return ls_error_set(err, LS_E_IO,
                            "the rows of seqnos %" PRId64 " to %" PRId64
                            " do not fit the backup: %.300s",
                            r->first, r->last, n->error);
    }
    return LS_OK;
}

/* A full batch ends the statement early, and its rest begins with the table maps again. */
static enum ls_rc add_rows(struct replay *r, const struct ls_change *c, struct ls_error *err)
{
    uint16_t flags = c->rows.flags & ~LS_ROWS_NO_UNIQUE_CHECKS;
    bool ends = (flags & LS_ROWS_STATEMENT_END) != 0;
    size_t start = r->batch.size;

    ls_ctl_buf_bytes(&r->batch, c->event.bytes, c->event.size);
    r->last = r->transaction->seqno;
    bool full = r->batch.size >= BATCH_BYTES;
    flags |= full ? LS_ROWS_STATEMENT_END : 0;
    memcpy(r->batch.text + start + LS_ROWS_FLAGS_AT, &flags, sizeof(flags));
    enum ls_rc rc = full ? flush(r, err) : LS_OK;
    if (ends) {
        r->maps.size = 0;
    } else if (full) {
        ls_ctl_buf_bytes(&r->batch, r->maps.text, r->maps.size);
    }
    return rc;
}

static bool set_default_collations(struct ls_ctl_node *n, const struct ls_query_session *s)
{
    LS_AUTO_BUF struct ls_ctl_buf ids = {0};

    for (size_t i = 0; i < s->default_count; i++) {
        ls_ctl_buf_add(&ids, ", %u", s->defaults[i]);
    }
    LS_AUTO char *map = ls_ctl_value(
        n,
        "SELECT COALESCE(GROUP_CONCAT(CHARACTER_SET_NAME, '=', FULL_COLLATION_NAME), '')"
        " FROM information_schema.COLLATION_CHARACTER_SET_APPLICABILITY WHERE ID IN (0%s)",
        ls_ctl_buf_text(&ids));
    return map != NULL && ls_ctl_exec(n, "SET character_set_collations = '%s'", map);
}

static bool renew_session(struct ls_ctl_node *n)
{
    ls_ctl_disconnect(n);
    bool connected = ls_ctl_connect(n);
    n->timeout_us = 0;
    return connected && ls_send_format(n);
}

/* BINLOG takes the other settings from the event. */
static bool set_up_session(struct ls_ctl_node *n, uint32_t flags, const struct ls_query_session *s)
{
    const char *strict = (flags & LS_WS_STRICT_ON) != 0    ? "ON"
                         : (flags & LS_WS_STRICT_OFF) != 0 ? "OFF"
                                                           : "DEFAULT";

    return ls_ctl_exec(n, "SET innodb_strict_mode = %s", strict) &&
           (!s->has_defaults || set_default_collations(n, s)) &&
           /* A character set is given by any of its collations, which only a collation variable
              takes. */
           ls_ctl_exec(n, "SET collation_connection = %u", s->client) &&
           ls_ctl_exec(n,
                       "SET character_set_client = @@character_set_connection, "
                       "collation_connection = %u, collation_server = %u",
                       s->connection, s->server);
}

static bool set_variables(struct replay *r)
{
    bool set = true;

    for (size_t at = 0; set && at < r->variables.size; at += strlen(r->variables.text + at) + 1) {
        set = ls_ctl_exec(r->node, "%s", r->variables.text + at);
    }
    r->variables.size = 0;
    return set;
}

static bool send_statement(struct replay *r, const struct ls_binlog_event *e)
{
    const struct ls_transaction *t = r->transaction;
    size_t size = e->size;
    LS_AUTO void *replacing = t->seqno <= r->exact_from && (t->flags & LS_WS_ISOLATION) == 0
                                  ? ls_ctas_replacing(e->bytes, e->size, &size)
                                  : NULL;

    if (!ls_accounts_reword(e, &r->batch)) {
        ls_ctl_buf_bytes(&r->batch, replacing != NULL ? replacing : e->bytes, size);
    }
    r->node->leaves_rows = true;
    bool succeeded = ls_send_events(r->node, &r->batch);
    r->node->leaves_rows = false;
    return succeeded;
}

static bool may_grant(const struct ls_transaction *t, const struct ls_logged_sql *sql)
{
    return (t->flags & LS_WS_ISOLATION) != 0 &&
           (ls_words_has(sql, "GRANT") || ls_words_has(sql, "REVOKE") || ls_words_has(sql, "ROLE"));
}

/* Each statement gets a new session, so that none inherits a setting or a temporary table that was
 * not meant for it. */
static enum ls_rc execute(struct replay *r, const struct ls_change *c, struct ls_error *err)
{
    struct ls_logged_sql sql = {c->text, c->text_size, c->db};
    struct ls_query_session session;
    bool continues = r->has_temporary;
    size_t size;

    LS_TRY(flush(r, err));
    ls_events_session(&c->event, &session);
    bool renewed = continues || renew_session(r->node);
    if (renewed && !r->has_user_variables && ls_variables_are_due(r->transaction, r->rulings) &&
        !ls_words_begin_with(&sql, "CREATE")) {
        LS_TRY(ls_variables_check_programs(r->node, r->transaction, &sql, err));
    }
    r->has_user_variables = false;
    LS_TRY(renewed ? ls_ddl_outcomes_check_premise(r->rulings, r->transaction, r->node, err)
                   : LS_OK);
    if (!renewed || !set_variables(r) ||
        !set_up_session(r->node, r->transaction->flags, &session)) {
        return ls_error_set(err, LS_E_IO, "cannot set the session up for seqno %" PRId64 ": %.400s",
                            r->transaction->seqno, r->node->error);
    }
    bool succeeded = send_statement(r, &c->event), grants = may_grant(r->transaction, &sql);
    /* The server checks the right to grant a role or PROXY before it changes anything. */
    if (!succeeded && grants && r->node->error_number == ER_ACCESS_DENIED_NO_PASSWORD_ERROR) {
        LS_TRY(ls_accounts_borrow_rights(r->node->address, err));
        succeeded = send_statement(r, &c->event);
    }
    /* ANALYZE, OPTIMIZE and REPAIR send a report, whose end BINLOG omits. They change no rows. */
    if (succeeded && mysql_field_count(r->node->mysql) > 0) {
        return ls_check_query(renew_session(r->node), r->node, err);
    }
    r->has_temporary = succeeded && ls_changes_temporary_table(r->transaction, c, &size) != NULL;
    if (r->has_temporary) {
        return LS_OK;
    }
    LS_TRY(ls_ddl_outcomes_compare(r->rulings, r->transaction, &sql, r->node, succeeded, err));
    LS_TRY(ls_check_query(!continues || renew_session(r->node), r->node, err));
    return grants && session.user[0] != '\0'
               ? ls_accounts_name_invoker(r->node->address, &session, err)
               : LS_OK;
}

/* The nodes have written a repair at its barrier, and its rows follow later in the log. */
static enum ls_rc repeat_repair(struct replay *r, const char *id, struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf record = {0};
    LS_AUTO_BY(ls_history_close) struct ls_history sequel = {0};
    const struct ls_log_files *log = &r->history->files;
    int64_t seqno = r->transaction->seqno;

    LS_TRY(flush(r, err));
    enum ls_rc rc =
        ls_repair_record_find(&r->ahead, log->dir, log->key_file, seqno, id, &record, err);
    if (rc == LS_E_NOTFOUND && r->sequel != NULL &&
        ls_repair_record_find(&sequel, r->sequel->dir, r->sequel->key_file, seqno, id, &record,
                              err) == LS_OK) {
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
    } else if (rc == LS_OK && record.size > 0 &&
               !(renew_session(r->node) && ls_repair_record_apply(r->node, &record) &&
                 renew_session(r->node))) {
        rc = ls_error_set(err, LS_E_IO, "cannot repeat the repair at seqno %" PRId64 ": %.400s",
                          seqno, r->node->error);
    }
    return rc;
}

static enum ls_rc replay_change(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct replay *r = ctx;
    struct ls_barrier barrier;

    if (c->event.type == LS_EVENT_QUERY && ls_barrier_read(c->text, c->text_size, &barrier)) {
        return barrier.kind == LS_BARRIER_REPAIR ? repeat_repair(r, barrier.id, err) : LS_OK;
    }
    if (delete_history_begins(c)) {
        LS_TRY(flush(r, err));
        r->expiry = (struct delete_history){.active = true};
        /* The new session has the settings that our quoting needs. */
        return ls_check_query(renew_session(r->node), r->node, err);
    }
    if (r->expiry.active) {
        LS_TRY(delete_history_take(&r->expiry, c, r->node, err));
        if (r->expiry.active || c->map != NULL) {
            return LS_OK;
        }
    }
    r->has_user_variables |= c->event.type == LS_EVENT_USER_VAR;
    r->first = r->batch.size == 0 ? r->transaction->seqno : r->first;
    if (c->event.type == LS_EVENT_TABLE_MAP) {
        ls_ctl_buf_bytes(&r->maps, c->event.bytes, c->event.size);
        ls_ctl_buf_bytes(&r->batch, c->event.bytes, c->event.size);
    } else if (c->map == NULL && c->text == NULL && !ls_variables_add(&r->variables, &c->event)) {
        return ls_error_set(err, LS_E_CLOSED, "the archive has changed since it was checked");
    }
    return c->map != NULL                    ? add_rows(r, c, err)
           : c->event.type == LS_EVENT_QUERY ? execute(r, c, err)
                                             : LS_OK;
}

/* An annotation or a variable that no statement has followed is not for this transaction. */
static enum ls_rc replay_transaction(struct replay *r, struct ls_history *h, struct ls_error *err)
{
    r->expiry.active = false;
    r->variables.size = 0;
    r->has_user_variables = false;
    return ls_changes_each(h, replay_change, r, err);
}

enum ls_rc ls_replay(struct ls_history *h, const struct ls_source *sequel, struct ls_ctl_node *n,
                     const struct ls_rulings *rulings, int64_t exact_from, struct ls_error *err)
{
    struct replay r = {.node = n,
                       .rulings = rulings,
                       .exact_from = exact_from,
                       .history = h,
                       .sequel = sequel,
                       .transaction = &h->transaction};
    enum ls_rc rc = ls_check_query(ls_send_format(n), n, err);
    int64_t start = h->seqno;

    while (rc == LS_OK && (rc = ls_history_next(h, err)) == LS_OK) {
        if (ls_rulings_skip(rulings, r.transaction)) {
            ls_ctl_warn("Seqno %" PRId64 " is skipped", r.transaction->seqno);
        } else {
            rc = replay_transaction(&r, h, err);
        }
        ls_ctl_progress(h->seqno - start, h->upto - start, "seqnos", "Replaying");
    }
    ls_ctl_progress_end();
    if (rc == LS_E_NOTFOUND) {
        rc = h->seqno >= h->upto
                 ? flush(&r, err)
                 : ls_error_set(err, LS_E_CLOSED, "the archive has changed since it was checked");
    }
    ls_history_close(&r.ahead);
    ls_ctl_buf_free(&r.batch);
    ls_ctl_buf_free(&r.maps);
    ls_ctl_buf_free(&r.variables);
    return rc;
}
