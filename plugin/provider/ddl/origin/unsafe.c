/* See unsafe.h. */
#include "plugin/provider/ddl/origin/unsafe.h"

#include "plugin/provider/ddl/origin/emptying.h"
#include "plugin/provider/ddl/origin/survey.h"
#include "plugin/provider/ddl/sorted.h"
#include "plugin/provider/ddl/table_facts.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/checks/refuse.h"
#include "plugin/provider/mariadb/server/checks/temporary.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/table_files.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/provider/node/node.h"
#include "plugin/sql/misread.h"
#include "plugin/sql/rewrite.h"

#include "wsrep/base/logger.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The text says what a statement needs (existing_rows.h), and a query whether its table has rows
 * for which that matters (table_facts.h). */

#define TABLE "%.64s.%.64s"
#define NO_KEY                                                                                     \
    "Table " TABLE                                                                                 \
    " has no primary key in InnoDB, and the nodes may read its rows in different orders"

/* ---- the server's own tables ---- */

/* Their rows are not replicated, so a dump of them would leave them empty on the other nodes. */
static bool is_system_table(const struct ls_table_name *n)
{
    static const char *const prefixes[] = {"time_zone", "help_"};
    static const char *const names[] = {
        "column_stats", "columns_priv", "db",           "event",
        "func",         "global_priv",  "index_stats",  "plugin",
        "proc",         "procs_priv",   "proxies_priv", "roles_mapping",
        "servers",      "table_stats",  "tables_priv",  "user"};
    bool found = false;

    for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++) {
        found = found || strncmp(n->table, prefixes[i], strlen(prefixes[i])) == 0;
    }
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        found = found || strcmp(n->table, names[i]) == 0;
    }
    return found;
}

static bool drops_system_tables(const struct ls_sql_text *text, const wsrep_key_t *keys,
                                size_t count)
{
    const struct ls_statement st = ls_statement_parse(text);
    const bool database = st.target == LS_ON_DATABASE;
    struct ls_table_name n;

    for (size_t i = 0; st.verb == LS_VERB_DROP && i < count; i++) {
        bool is_table = ls_refuse_name_of(&keys[i], &n);
        if (strcmp(n.db, "mysql") == 0 && (is_table ? is_system_table(&n) : database)) {
            return true;
        }
    }
    return false;
}

/* ---- columns that are filled ---- */

static void explain_values(const struct ls_table_name *n, const struct ls_needs *needs,
                           char reason[LS_UNSAFE_REASON_SIZE])
{
    if (needs->source == NULL && !needs->seeds) {
        snprintf(reason, LS_UNSAFE_REASON_SIZE,
                 "Each node would number the rows of " TABLE " from its own counter. Add "
                 "AUTO_INCREMENT=N to the statement",
                 n->db, n->table);
        return;
    }
    snprintf(reason, LS_UNSAFE_REASON_SIZE,
             "Each node would fill column %.40s of " TABLE " with other values from %s%s. Make the "
             "change with `lockstepctl alter`; or add the column without a default, UPDATE the "
             "rows, and then set the default",
             needs->column, n->db, n->table, needs->source != NULL ? needs->source : "RAND",
             needs->source_is_time ? " under secure_timestamp" : "");
}

static enum ls_unsafety explain_order(const struct ls_table_facts *t,
                                      char reason[LS_UNSAFE_REASON_SIZE])
{
    const char *rest =
        t->is_versioned
            ? ", and Lockstep sorts no system-versioned table. Make existing columns its key first"
        : ls_statement_session_follows_primary()
            ? ". Skip the statement here, and copy the table from the asynchronous primary"
        : !ls_session_shows_command()
            ? ", which a node without patches cannot sort. Copy the rows into a new table"
            : ", as it was written meanwhile. Repeat the "
              "statement, or make the change with `lockstepctl alter`";

    snprintf(reason, LS_UNSAFE_REASON_SIZE, NO_KEY "%s", t->name.db, t->name.table, rest);
    /* A sort that has run has dropped its column. */
    return t->is_versioned || ls_existing_rows_column(t, LS_EXISTING_ROWS_SORT_COLUMN) != NULL
               ? LS_SAFE_IF_EQUAL
               : LS_SAFE_IF_SORTED;
}

static enum ls_unsafety explain_unread(const struct ls_table_name *n, unsigned error,
                                       char reason[LS_UNSAFE_REASON_SIZE])
{
    const bool stuck = error == LS_ER_LOCK_WAIT_TIMEOUT || error == LS_ER_STATEMENT_TIMEOUT;

    if (stuck && ls_server_is_killed()) {
        snprintf(reason, LS_UNSAFE_REASON_SIZE, "Killed while it waited for table " TABLE, n->db,
                 n->table);
    } else {
        snprintf(reason, LS_UNSAFE_REASON_SIZE,
                 "Whether all nodes would get the same rows depends on table " TABLE ", which %s "
                 "(error %u). Make the change with `lockstepctl alter`",
                 n->db, n->table, stuck ? "is in use whenever it is to be read" : "cannot be read",
                 error);
    }
    return stuck ? LS_UNSAFE_IF_STUCK : LS_UNSAFE;
}

static enum ls_unsafety examine_table(const struct ls_sql_text *text,
                                      const struct ls_table_facts *t, enum ls_patience patience,
                                      struct ls_unsafe_finding *out)
{
    struct ls_needs needs = ls_existing_rows_needs(text, t, ls_session_shares_time());
    const bool own_values = needs.source != NULL || needs.seeds || needs.counter;
    bool has_rows = false;

    out->rests_on_rows = own_values || needs.order || needs.rows;
    if (!out->rests_on_rows || ls_table_facts_lacks_lock()) {
        return LS_SAFE_NOW;
    }
    const unsigned error =
        ls_table_facts_has_rows(t, needs.source != NULL ? "" : needs.gaps, patience, &has_rows);
    if (error != 0) {
        return explain_unread(&t->name, error, out->reason);
    }
    if (has_rows && own_values) {
        explain_values(&t->name, &needs, out->reason);
        return LS_UNSAFE;
    }
    if (!has_rows && !needs.rows) {
        return LS_SAFE_NOW;
    }
    needs.order = needs.order && has_rows;
    out->question = ls_existing_rows_question(t, &needs);
    const enum ls_unsafety of_order = explain_order(t, out->reason);
    return needs.rows ? LS_SAFE_IF_EQUAL : of_order;
}

static enum ls_unsafety examine_alter(const struct ls_sql_text *text, const struct ls_table_name *n,
                                      enum ls_patience patience, struct ls_unsafe_finding *out)
{
    struct ls_sql_text utf8 = *text;
    char *copy = ls_nested_to_utf8(text->at, text->len, &utf8.len);
    struct ls_table_facts t = {};
    enum ls_unsafety result = LS_SAFE;

    utf8.at = copy;
    if (ls_existing_rows_may_need(&utf8, ls_session_shares_time())) {
        const unsigned error = ls_table_facts_read(n, patience, &t);
        result = error != 0 ? explain_unread(n, error, out->reason)
                            : examine_table(&utf8, &t, patience, out);
    }
    free(t.columns);
    free(copy);
    return result;
}

/* Judges the text that the other nodes will get. */
static bool needs_session(const struct ls_sql_text *text)
{
    const struct ls_server_text *sent = ls_session_text();
    struct ls_sql_text event = {.sql_mode = text->sql_mode};
    char *memory = NULL;

    if (sent != NULL) {
        const struct ls_sql_text own = {sent->str, sent->length, text->sql_mode};
        event.at = memory = ls_sql_rewrite_event(text, &own, &event.len);
    }
    const bool needs = ls_sql_needs_session(memory != NULL ? &event : text);
    free(memory);
    return needs;
}

/* Returns why appliers would read the client's text differently, or NULL. */
static const char *find_misreading(uint64_t sql_mode)
{
    const struct ls_server_text *sent = ls_session_text();

    if (sent == NULL || ls_statement_session_lacks_account()) {
        return NULL;
    }
    const struct ls_sql_text own = {sent->str, sent->length, sql_mode};
    if (ls_sql_changes_own_quoting(&own)) {
        return "This node reads double quotes, backslashes and || in the session's sql_mode, and "
               "the other nodes would read them in that of SET STATEMENT. Use SET SESSION sql_mode";
    }
    return ls_sql_joins_words(&own) ? "The server would join the words that only an executable "
                                      "comment separates. Put spaces around the comment"
                                    : NULL;
}

/* The first key of replicated MyISAM or Aria DML is the table that it writes. */
static bool takes_varying_default(const struct ls_sql_text *text, const wsrep_key_t *key)
{
    struct ls_statement st = ls_statement_parse(text);
    struct ls_lexer s = st.body;
    struct ls_table_name n;
    struct ls_frm frm;

    const bool gives_all = ls_lexer_is(&st.body, "VALUES|VALUE|SELECT") &&
                           !ls_lexer_seek(&s, "DEFAULT|VALUES ( )|VALUE ( )");
    return (st.verb == LS_VERB_INSERT || st.verb == LS_VERB_REPLACE) && !gives_all &&
           ls_refuse_name_of(key, &n) && ls_frm_read(n.db, n.table, 0, &frm) &&
           frm.has_varying_default;
}

/* Whether it is CREATE OR REPLACE DATABASE, and would stop here when it has dropped the tables. */
static bool meets_stray_file(const struct ls_sql_text *text, const wsrep_key_t *key,
                             char file[NAME_MAX + 1])
{
    struct ls_table_name n = {};

    (void)ls_refuse_name_of(key, &n);
    return ls_statement_replaces_database(text->at, text->len) && ls_stray_file_find(n.db, file);
}

/* Whether a dump creates a table that it has just dropped. A refusal would leave none. */
static bool reloads_table(const struct ls_sql_text *text, const wsrep_key_t *keys, size_t count)
{
    struct ls_table_name n = {};

    return count > 0 && ls_statement_parse(text).verb == LS_VERB_CREATE &&
           ls_server_skips_unique_checks() && ls_refuse_name_of(&keys[0], &n) &&
           ls_emptying_has_dropped(&n);
}

static enum ls_unsafety examine_text(const struct ls_sql_text *text, const wsrep_key_t *keys,
                                     size_t count, enum ls_patience patience,
                                     struct ls_unsafe_finding *out)
{
    char *reason = out->reason;
    const enum ls_command command = ls_session_command();
    const char *misreading = find_misreading(text->sql_mode);
    struct ls_table_name table;
    char file[NAME_MAX + 1];

    if (ls_sql_identifies_current_user(text)) {
        snprintf(reason, LS_UNSAFE_REASON_SIZE,
                 "The server ignores IDENTIFIED for CURRENT_USER, so only the other nodes would "
                 "change the login. Name the account, or use SET PASSWORD");
        return LS_UNSAFE;
    }
    if (ls_sql_adds_partitions_itself(text) && !reloads_table(text, keys, count)) {
        snprintf(reason, LS_UNSAFE_REASON_SIZE, LS_SQL_AUTOMATIC_PARTITIONS);
        return LS_UNSAFE;
    }
    if (misreading != NULL) {
        snprintf(reason, LS_UNSAFE_REASON_SIZE, "%s", misreading);
        return LS_UNSAFE;
    }
    if (command == LS_COMMAND_ROWS && count > 0 && takes_varying_default(text, keys) &&
        ls_temporary_use_of(keys, count) != LS_TEMPORARY_ONLY) {
        snprintf(reason, LS_UNSAFE_REASON_SIZE,
                 "The table has a default such as UUID(), for which each node would store its own "
                 "value. Give all columns a value, without a list of columns; or use InnoDB");
        return LS_UNSAFE;
    }
    if (command == LS_COMMAND_PLAIN && drops_system_tables(text, keys, count)) {
        snprintf(reason, LS_UNSAFE_REASON_SIZE,
                 "The rows of the mysql schema are not replicated, so restoring it would leave the "
                 "other nodes without accounts. Dump with --ignore-database=mysql, or restore this "
                 "dump without that schema: "
                 "awk '/^(USE|CREATE DATABASE|..!40000 DROP DATABASE) /{m=/`mysql`/} !m' FILE | "
                 "mariadb. "
                 "For accounts, see \"Dump and restore with SQL\" in the manual");
        return LS_UNSAFE;
    }
    if (command == LS_COMMAND_PLAIN && count > 0 && meets_stray_file(text, keys, file)) {
        snprintf(reason, LS_UNSAFE_REASON_SIZE,
                 "This node could not replace the database, because its directory has the file "
                 "%s. Move all such files away, and repeat the statement",
                 file);
        return LS_UNSAFE;
    }
    if (needs_session(text) && ls_temporary_use_of(keys, count) != LS_TEMPORARY_ONLY) {
        const bool loads_zones = count > 0 && ls_refuse_name_of(&keys[0], &table) &&
                                 strcmp(table.db, "mysql") == 0 &&
                                 strstr(table.table, "time_zone") == table.table;
        snprintf(reason, LS_UNSAFE_REASON_SIZE,
                 "The other nodes get only this statement's text, and would have other values for "
                 "a variable, a parameter or a function such as UUID() in it. %s",
                 loads_zones ? "Run mariadb-tzinfo-to-sql with --skip-write-binlog, on each node"
                             : "Write its value into the text");
        return LS_UNSAFE;
    }
    if ((command == LS_COMMAND_CREATE_TABLE || command == LS_COMMAND_ALTER_TABLE) &&
        ls_clauses_have_parameter(text)) {
        snprintf(reason, LS_UNSAFE_REASON_SIZE,
                 "The server replicates this statement without the values of its parameters, so it "
                 "would fail on the other nodes. Write the values into its text");
        return LS_UNSAFE;
    }
    if (command == LS_COMMAND_ALTER_TABLE && count > 0 &&
        ls_refuse_name_of(ls_divergence_table_key(keys, count), &table)) {
        return examine_alter(text, &table, patience, out);
    }
    return LS_SAFE;
}

enum ls_unsafety ls_divergence_examine(const wsrep_key_t *keys, size_t count,
                                       const wsrep_buf_t *events, enum ls_patience patience,
                                       struct ls_unsafe_finding *out)
{
    struct ls_rewrite_query query;

    if (!ls_rewrite_read(events->ptr, events->len, &query)) {
        return LS_SAFE;
    }
    enum ls_unsafety result = examine_text(&query.text, keys, count, patience, out);
    free(query.memory);
    return result;
}

#define REFUSED "Refused, and no node has changed. "
#define REORDERS_MAX 10

static thread_local struct {
    const wsrep_key_t *keys;
    size_t count;
    const wsrep_buf_t *events;
    int64_t safe_at; /* the seqno at which its table was such that it is safe */
    bool is_stale;   /* that is not known of any seqno */
    bool is_reported;
    unsigned reorders;
    const struct ls_survey *premise; /* NULL: it does not rest on a survey */
    struct ls_unsafe_finding finding;
} statement;

static struct ls_last_use last_use(struct ls_provider *p, int64_t after, int64_t upto)
{
    struct ls_table_name n;

    (void)ls_refuse_name_of(ls_divergence_table_key(statement.keys, statement.count), &n);
    const struct ls_hash128 table = ls_sorted_key(n.db, n.table);
    return ls_sorted_last_use(p, &table, after, upto);
}

/* No survey can run at the statement's turn, when all nodes wait. */
static enum ls_unsafety examine_copies(struct ls_provider *p, bool sort_suffices,
                                       enum ls_patience patience)
{
    const struct ls_copies_question *q = &statement.finding.question;

    if (sort_suffices && ls_survey_recall(p, q) == NULL &&
        last_use(p, 0, statement.safe_at).is_sort) {
        return LS_SAFE_NOW;
    }
    if (patience == LS_HURRIED) {
        return LS_UNSAFE_IF_STUCK;
    }
    const struct ls_survey_result *r = ls_survey_run(p, q);
    if (r->verdict.copies == LS_COPIES_EQUAL) {
        statement.premise = &r->premise;
        statement.safe_at =
            r->premise.seqno < statement.safe_at ? r->premise.seqno : statement.safe_at;
        return LS_SAFE_NOW;
    }
    if (!q->is_replicated && r->verdict.copies != LS_COPIES_OTHER_ORDER) {
        snprintf(statement.finding.reason, sizeof(statement.finding.reason),
                 "The rows of %.48s.%.48s are not replicated like InnoDB's, and %s. %s. Then "
                 "repeat the statement",
                 q->table.db, q->table.table, r->verdict.cause, r->verdict.advice);
    }
    return ls_server_is_killed() ? LS_UNSAFE_IF_STUCK : LS_UNSAFE;
}

/* The table may be read in a later state than `applied`. The write-sets that made it are then found
 * at the statement's turn. */
static enum ls_unsafety examine(struct ls_provider *p, int64_t applied, enum ls_patience patience)
{
    enum ls_unsafety result = ls_divergence_examine(statement.keys, statement.count,
                                                    statement.events, patience, &statement.finding);

    statement.safe_at = applied;
    statement.premise = NULL;
    if (result == LS_SAFE_IF_EQUAL || result == LS_SAFE_IF_SORTED) {
        result = examine_copies(p, result == LS_SAFE_IF_SORTED, patience);
        free(statement.finding.question.query);
    }
    statement.is_stale = result == LS_UNSAFE_IF_STUCK;
    return result;
}

static bool refuses(struct ls_provider *p)
{
    char text[LS_UNSAFE_REASON_SIZE + sizeof(REFUSED)];

    ls_mutex_lock(&p->lock);
    const bool reports = p->settings.ddl_reports_unsafe;
    ls_mutex_unlock(&p->lock);
    if (!reports || statement.premise != NULL || (statement.is_stale && ls_server_is_killed())) {
        snprintf(text, sizeof(text), REFUSED "%s", statement.finding.reason);
        return ls_server_fail_statement(text);
    }
    ls_warn(
        "Executing an unsafe statement of connection %lu, because of ddl.unsafe=report. Compare "
        "the nodes with lockstepctl verify. %s",
        ls_server_connection_id(), statement.finding.reason);
    snprintf(text, sizeof(text), "The nodes may differ now. %s", statement.finding.reason);
    ls_server_warn_client(text);
    statement.is_reported = true;
    return false;
}

bool ls_unsafe_refuses(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                       const wsrep_buf_t *events, bool *hold)
{
    statement = (typeof(statement)){.keys = keys, .count = count, .events = events};
    const enum ls_unsafety result = examine(p, ls_monitor_position(&p->apply_order), LS_PATIENT);

    *hold = result == LS_SAFE_NOW;
    return (result > LS_SAFE_NOW && refuses(p)) || ls_emptying_refuses(keys, count, *events);
}

bool ls_unsafe_refuses_now(struct ls_provider *p)
{
    return statement.is_stale && !statement.is_reported &&
           examine(p, ls_monitor_position(&p->apply_order), LS_PATIENT) > LS_SAFE_NOW && refuses(p);
}

const struct ls_survey *ls_unsafe_premise(void)
{
    return statement.premise;
}

bool ls_unsafe_rests_on_rows(void)
{
    return statement.finding.rests_on_rows;
}

void ls_unsafe_end(struct ls_provider *p)
{
    statement.premise = NULL;
    ls_survey_end(p);
}

enum ls_unsafe_turn ls_unsafe_at_turn(struct ls_provider *p, int64_t seqno)
{
    enum ls_unsafety result = LS_SAFE_NOW;

    if (!statement.is_reported && last_use(p, statement.safe_at, seqno - 1).is_found) {
        statement.is_stale = true; /* and so is a premise, which is in the write-set */
        result = statement.premise != NULL ? LS_UNSAFE_IF_STUCK : examine(p, seqno - 1, LS_HURRIED);
    }
    statement.safe_at = seqno; /* if it is withdrawn, it has not changed the table */
    if (result == LS_UNSAFE_IF_STUCK && statement.reorders++ < REORDERS_MAX) {
        return LS_UNSAFE_REORDER;
    }
    return result > LS_SAFE_NOW && refuses(p) ? LS_UNSAFE_REFUSE : LS_UNSAFE_EXECUTE;
}
