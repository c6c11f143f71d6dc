/* The text says what a statement needs (existing_rows.h), and a query whether its table has rows
 * for which that matters (table_facts.h). */
#include "plugin/provider/ddl/origin/unsafe.h"

#include "plugin/provider/ddl/origin/emptying.h"
#include "plugin/provider/ddl/origin/survey.h"
#include "plugin/provider/ddl/origin/writes.h"
#include "plugin/provider/ddl/sorted.h"
#include "plugin/provider/ddl/table_facts.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/table_files.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/node/node.h"
#include "plugin/sql/misread.h"
#include "plugin/sql/rewrite.h"

#include "wsrep/base/assert.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TABLE "%.64s.%.64s"
#define NO_KEY                                                                                     \
    "Table " TABLE                                                                                 \
    " has no primary key in InnoDB, and the nodes may read its rows in different orders"

enum unsafety {
    SAFE,
    SAFE_NOW,        /* by its table as it is at the moment */
    SAFE_IF_EQUAL,   /* if the nodes' copies of its table are */
    SAFE_IF_SORTED,  /* likewise, or if the last write-set on its table has sorted that */
    UNSAFE_IF_STUCK, /* its table was locked or slow to read */
    UNSAFE,
};

/* ---- the server's own tables ---- */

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

/* A dump drops each of them before it sends the rows. */
static void examine_drop(struct ls_provider *p, const struct ls_ddl_request *r,
                         struct ls_ddl_hazards *h)
{
    const struct ls_statement *st = &r->sent.head;
    const bool drops = r->command == LS_COMMAND_PLAIN && st->verb == LS_VERB_DROP;

    for (size_t i = 0; drops && i < r->in.key_count; i++) {
        const struct ls_table_name *n = &r->tables[i];
        const bool is_whole = n->table[0] == '\0' && st->target == LS_ON_DATABASE;

        if (strcmp(n->db, "mysql") == 0 && (is_whole || is_system_table(n))) {
            h->cannot_reload = ls_writes_obstacle_to_reload(p, r);
            h->drops_system_schema |= is_whole;
        }
    }
}

/* ---- the text ---- */

/* Judges the text that the other nodes will get. */
static bool needs_session(const struct ls_ddl_request *r)
{
    struct ls_sql_text event = {.sql_mode = r->sent.text.sql_mode};
    char *memory =
        r->own.is_known ? ls_sql_rewrite_event(&r->sent.text, &r->own.text, &event.len) : NULL;

    event.at = memory;
    const bool needs = ls_sql_needs_session(memory != NULL ? &event : &r->sent.text);
    free(memory);
    return needs;
}

/* The first key of replicated MyISAM or Aria DML is the table that it writes. */
static bool takes_varying_default(const struct ls_statement *st, const struct ls_table_name *n)
{
    struct ls_lexer s = st->body;
    struct ls_frm frm;

    const bool gives_all = ls_lexer_is(&st->body, "VALUES|VALUE|SELECT") &&
                           !ls_lexer_seek(&s, "DEFAULT|VALUES ( )|VALUE ( )");
    return (st->verb == LS_VERB_INSERT || st->verb == LS_VERB_REPLACE) && !gives_all && n != NULL &&
           ls_frm_read(n->db, n->table, 0, &frm) && frm.has_varying_default;
}

/* With a LIMIT, a node starts the next partition by its own estimate of the rows, which counts
 * those of its open transactions. So the nodes have the same old versions, but in other partitions.
 */
static bool removes_own_history(const struct ls_sql_text *text, const struct ls_table_name *n)
{
    struct ls_frm frm;

    return n != NULL && ls_sql_removes_partition_rows(text) &&
           ls_frm_read(n->db, n->table, 0, &frm) && frm.has_history_by_size;
}

/* Whether a dump creates a table that it has just dropped. A refusal would leave none. */
static bool reloads_table(const struct ls_statement *st, const struct ls_table_name *n)
{
    return st->verb == LS_VERB_CREATE && ls_server_skips_unique_checks() && n != NULL &&
           ls_emptying_has_dropped(n);
}

static void examine_text(const struct ls_ddl_request *r, struct ls_ddl_hazards *h)
{
    const struct ls_sql_text *text = &r->sent.text;
    const struct ls_table_name *first = ls_ddl_request_table(r, 0);
    const bool is_shared = r->temporary != LS_TEMPORARY_ONLY;
    char file[NAME_MAX + 1];

    h->identifies_current_user = ls_sql_identifies_current_user(text);
    h->adds_partitions_itself =
        ls_sql_adds_partitions_itself(text) && !reloads_table(&r->sent.head, first);
    /* The first key of EXCHANGE PARTITION is its table, and that of CONVERT the new one. */
    h->removes_own_history =
        removes_own_history(text, first) || removes_own_history(text, ls_ddl_request_altered(r));
    if (r->own.is_known && !ls_statement_session_lacks_account()) {
        h->changes_own_quoting = ls_sql_changes_own_quoting(&r->own.text);
        h->joins_words = ls_sql_joins_words(&r->own.text);
    }
    h->takes_varying_default =
        r->command == LS_COMMAND_ROWS && is_shared && takes_varying_default(&r->sent.head, first);
    /* CREATE OR REPLACE DATABASE would stop at such a file when it has dropped the tables. */
    if (r->command == LS_COMMAND_PLAIN && r->in.key_count > 0 &&
        ls_statement_replaces_database(text->at, text->len) &&
        ls_stray_file_find(r->tables[0].db, file)) {
        snprintf(h->stray_file, sizeof(h->stray_file), "%s", file);
    }
    h->needs_session = is_shared && needs_session(r);
    h->has_parameter =
        (r->command == LS_COMMAND_CREATE_TABLE || r->command == LS_COMMAND_ALTER_TABLE) &&
        ls_clauses_have_parameter(text);
}

/* ---- columns that are filled ---- */

static void explain_values(const struct ls_table_name *n, const struct ls_needs *needs,
                           char reason[LS_DDL_TEXT_SIZE])
{
    if (needs->source == NULL && !needs->seeds) {
        snprintf(reason, LS_DDL_TEXT_SIZE,
                 "Each node would number the rows of " TABLE " from its own counter. Add "
                 "AUTO_INCREMENT=N to the statement",
                 n->db, n->table);
        return;
    }
    snprintf(reason, LS_DDL_TEXT_SIZE,
             "Each node would fill column %.40s of " TABLE " with other values from %s%s. Make the "
             "change with `lockstepctl alter`; or add the column without a default, UPDATE the "
             "rows, and then set the default",
             needs->column, n->db, n->table, needs->source != NULL ? needs->source : "RAND",
             needs->source_is_time ? " under secure_timestamp" : "");
}

static enum unsafety explain_order(const struct ls_table_facts *t, char reason[LS_DDL_TEXT_SIZE])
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

    snprintf(reason, LS_DDL_TEXT_SIZE, NO_KEY "%s", t->name.db, t->name.table, rest);
    /* A sort that has run has dropped its column. */
    return t->is_versioned || ls_existing_rows_column(t, LS_EXISTING_ROWS_SORT_COLUMN) != NULL
               ? SAFE_IF_EQUAL
               : SAFE_IF_SORTED;
}

static enum unsafety explain_unread(const struct ls_table_name *n, unsigned error,
                                    char reason[LS_DDL_TEXT_SIZE])
{
    const bool stuck = error == LS_ER_LOCK_WAIT_TIMEOUT || error == LS_ER_STATEMENT_TIMEOUT;

    if (stuck && ls_server_is_killed()) {
        snprintf(reason, LS_DDL_TEXT_SIZE, "Killed while it waited for table " TABLE, n->db,
                 n->table);
    } else {
        snprintf(reason, LS_DDL_TEXT_SIZE,
                 "Whether all nodes would get the same rows depends on table " TABLE ", which %s "
                 "(error %u). Make the change with `lockstepctl alter`",
                 n->db, n->table,
                 stuck ? "was in use at each attempt to read it" : "cannot be read", error);
    }
    return stuck ? UNSAFE_IF_STUCK : UNSAFE;
}

/* Sets *question for the two results that depend on the copies. The caller frees its query. */
static enum unsafety examine_rows(struct ls_ddl_request *r, const struct ls_table_facts *t,
                                  enum ls_patience patience, struct ls_copies_question *question)
{
    struct ls_needs needs =
        ls_existing_rows_needs(&ls_ddl_parse_utf8(&r->sent)->text, t, ls_session_shares_time());
    const bool own_values = needs.source != NULL || needs.seeds || needs.counter;
    char *reason = r->safety.reason;
    bool has_rows = false;

    r->toi.rests_on_rows = own_values || needs.order || needs.rows;
    if (!r->toi.rests_on_rows || r->outer.locked.rows.lacks_lock) {
        return SAFE_NOW;
    }
    const unsigned error = ls_table_facts_has_rows(t, needs.source != NULL ? "" : needs.gaps,
                                                   &r->outer.locked, patience, &has_rows);
    if (error != 0) {
        return explain_unread(&t->name, error, reason);
    }
    if (has_rows && own_values) {
        explain_values(&t->name, &needs, reason);
        return UNSAFE;
    }
    if (!has_rows && !needs.rows) {
        return SAFE_NOW;
    }
    needs.order = needs.order && has_rows;
    *question = ls_existing_rows_question(t, &needs);
    const enum unsafety of_order = explain_order(t, reason);
    return needs.rows ? SAFE_IF_EQUAL : of_order;
}

/* ---- the nodes' copies of the table ---- */

/* Only an ALTER TABLE that has a table gets here. */
static struct ls_last_use last_use(struct ls_provider *p, const struct ls_ddl_request *r,
                                   int64_t after, int64_t upto)
{
    const struct ls_table_name *n = ls_ddl_request_altered(r);

    LS_ASSERT(n != NULL);
    const struct ls_hash128 table = ls_sorted_key(n->db, n->table);
    return ls_sorted_last_use(p, &table, after, upto);
}

/* No survey can run at the statement's turn, when all nodes wait. */
static enum unsafety examine_copies(struct ls_provider *p, struct ls_ddl_request *r,
                                    const struct ls_copies_question *q, bool sort_suffices,
                                    enum ls_patience patience)
{
    struct ls_ddl_safety *s = &r->safety;

    if (sort_suffices && ls_survey_recall(p, q) == NULL && last_use(p, r, 0, s->safe_at).is_sort) {
        return SAFE_NOW;
    }
    if (patience == LS_HURRIED) {
        return UNSAFE_IF_STUCK;
    }
    const struct ls_survey_result *result = ls_survey_run(p, q);
    if (result->verdict.copies == LS_COPIES_EQUAL) {
        s->premise = &result->premise;
        s->safe_at = result->premise.seqno < s->safe_at ? result->premise.seqno : s->safe_at;
        return SAFE_NOW;
    }
    if (!q->is_replicated && result->verdict.copies != LS_COPIES_OTHER_ORDER) {
        snprintf(s->reason, sizeof(s->reason),
                 "The rows of %.48s.%.48s are not replicated like InnoDB's, and %s. %s. Then "
                 "repeat the statement",
                 q->table.db, q->table.table, result->verdict.cause, result->verdict.advice);
    }
    return ls_server_is_killed() ? UNSAFE_IF_STUCK : UNSAFE;
}

/* The table may be read in a later state than `applied`. The write-sets that made it are then found
 * at the statement's turn. */
static enum unsafety examine_table(struct ls_provider *p, struct ls_ddl_request *r, int64_t applied,
                                   enum ls_patience patience)
{
    const struct ls_table_name *n = ls_ddl_request_altered(r);
    struct ls_copies_question question = {};
    struct ls_table_facts t = {};

    r->safety.safe_at = applied;
    r->safety.premise = NULL;
    r->safety.is_stale = false;
    if (r->command != LS_COMMAND_ALTER_TABLE || n == NULL ||
        !ls_existing_rows_may_need(&ls_ddl_parse_utf8(&r->sent)->text, ls_session_shares_time())) {
        return SAFE;
    }
    const unsigned error = ls_table_facts_read(n, patience, &t);
    enum unsafety result = error != 0 ? explain_unread(n, error, r->safety.reason)
                                      : examine_rows(r, &t, patience, &question);
    free(t.columns);
    if (result == SAFE_IF_EQUAL || result == SAFE_IF_SORTED) {
        result = examine_copies(p, r, &question, result == SAFE_IF_SORTED, patience);
        free(question.query);
    }
    r->safety.is_stale = result == UNSAFE_IF_STUCK;
    return result;
}

/* ---- the three occasions ---- */

static void object(struct ls_provider *p, const struct ls_ddl_request *r, enum unsafety of_table,
                   struct ls_ddl_objections *o)
{
    o->unsafe.of_rows = of_table > SAFE_NOW ? r->safety.reason : NULL;
    o->cannot_pass = r->safety.premise != NULL || (r->safety.is_stale && ls_server_is_killed());
    ls_mutex_lock(&p->lock);
    o->reports_unsafe = p->settings.ddl_reports_unsafe;
    ls_mutex_unlock(&p->lock);
}

void ls_unsafe_examine(struct ls_provider *p, struct ls_ddl_request *r, struct ls_ddl_objections *o)
{
    if (!r->sent.is_known) {
        return;
    }
    ls_writes_examine(p, r, o);
    examine_drop(p, r, &o->unsafe);
    examine_text(r, &o->unsafe);
    const enum unsafety result =
        ls_ddl_is_unsafe(&o->unsafe)
            ? SAFE
            : examine_table(p, r, ls_monitor_position(&p->apply_order), LS_PATIENT);

    r->toi.facts.may_become_unsafe = result == SAFE_NOW;
    object(p, r, result, o);
}

void ls_unsafe_examine_again(struct ls_provider *p, struct ls_ddl_request *r,
                             struct ls_ddl_objections *o)
{
    if (r->toi.facts.may_become_unsafe && r->safety.is_stale && !r->safety.is_reported) {
        object(p, r, examine_table(p, r, ls_monitor_position(&p->apply_order), LS_PATIENT), o);
    }
}

void ls_unsafe_examine_at_turn(struct ls_provider *p, struct ls_ddl_request *r, int64_t seqno,
                               struct ls_ddl_objections *o)
{
    struct ls_ddl_safety *s = &r->safety;
    enum unsafety result = SAFE_NOW;

    if (!r->toi.facts.may_become_unsafe) {
        return;
    }
    LS_ASSERT((r->toi.flags & LS_WS_HELD) != 0); /* or the other nodes could not skip it */
    if (!s->is_reported && last_use(p, r, s->safe_at, seqno - 1).is_found) {
        s->is_stale = true; /* and so is a premise, which is in the write-set */
        result = s->premise != NULL ? UNSAFE_IF_STUCK : examine_table(p, r, seqno - 1, LS_HURRIED);
    }
    s->safe_at = seqno; /* if it is withdrawn, it has not changed the table */
    if (result == UNSAFE_IF_STUCK) {
        o->has_stale_table = true;
        o->reorders = s->reorders++;
    }
    object(p, r, result, o);
}
