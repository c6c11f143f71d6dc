/* See event_faults.h. */
#include "plugin/provider/mariadb/server/checks/event_faults.h"

#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/applier/edited_events.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/shared_limits.h"

#include "plugin/binlog/events.h"
#include "plugin/binlog/row_changes.h"
#include "plugin/binlog/version_ends.h"
#include "plugin/server/constants.h"
#include "plugin/sql/misread.h"
#include "plugin/sql/search.h"
#include "plugin/sql/statement.h"
#include "wsrep/base/alloc.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- row events ---- */

/* Reads the table's indexed columns only for an event that has all other signs. */

#define SINGLE_COLUMNS 63 /* that have a bit of their own in a set */

/* The server does read what it needs for a virtual column that the update changes. */
static uint64_t harmful_columns(const struct ls_row_event *e)
{
    struct ls_frm frm;

    return ls_frm_read_named(e->schema, e->table, 0, &frm) && frm.virtual_indexes == 1 &&
                   (frm.traits & LS_TRAIT_PRIMARY_KEY) != 0
               ? frm.indexed
               : LS_SET_ALL;
}

/* MariaDB 12.3 leaves generated columns out of every row, and an applier computes them from the
 * rest.
 */
static bool lacks_plain_columns(const struct ls_row_event *e)
{
    struct ls_frm frm;

    return ls_new_rows_lack_columns(&e->event, NULL) &&
           (!ls_frm_read_named(e->schema, e->table, 0, &frm) ||
            ls_new_rows_lack_columns(&e->event, frm.generated));
}

/* If an update changes an indexed column, and its event lacks some columns (binlog_row_image), the
 * appliers of MariaDB 11.8 compute an indexed virtual column without these. That includes the
 * hidden column of a key USING HASH. */
static bool corrupts_index(const struct ls_table_traits *table, const struct ls_row_event *e)
{
    return e->updates && (ls_series() == NULL || !ls_series()->completes_virtual_columns) &&
           ls_table_has(table, LS_TRAIT_HASH_KEY | LS_TRAIT_VIRTUAL_INDEX) &&
           lacks_plain_columns(e) && ls_update_may_change(&e->map, &e->event, harmful_columns(e));
}

/* Without a primary key, an applier chooses an index by its node's statistics. It finds no row
 * through a SPATIAL one, which always looks the most selective. */
static bool misses_row(const struct ls_table_traits *table, const struct ls_row_event *e)
{
    return !e->inserts && ls_table_has(table, LS_TRAIT_INNODB) &&
           ls_table_has(table, LS_TRAIT_SPATIAL) && !ls_table_has(table, LS_TRAIT_PRIMARY_KEY);
}

static void note_old_version(void *found, const struct ls_piece *end)
{
    *(bool *)found |= end != NULL && !ls_version_end_is_current(*end);
}

/* Under NOBLOB, the old version of an updated row is inserted without the blobs that have stayed.
 */
static bool drops_old_blobs(const struct ls_table_traits *table, const struct ls_row_event *e)
{
    struct ls_frm frm;
    bool found = false;

    if (e->inserts && ls_table_has(table, LS_TRAIT_VERSIONED) && lacks_plain_columns(e) &&
        ls_frm_read_named(e->schema, e->table, 0, &frm)) {
        const uint16_t column = (uint16_t)frm.row_end;
        ls_row_values_each(&e->map, &e->event,
                           &(struct ls_column_values){&column, 1, true, note_old_version, &found});
    }
    return found;
}

/* An applier looks for an old version only in the partition that takes new ones. */
static bool misses_history(const struct ls_table_traits *table, const struct ls_row_event *e)
{
    struct ls_frm frm;
    bool found = false;

    if (e->deletes && ls_table_has(table, LS_TRAIT_VERSIONED) &&
        ls_frm_read_named(e->schema, e->table, 0, &frm) && frm.has_history_by_size) {
        const uint16_t column = (uint16_t)frm.row_end;
        ls_row_values_each(&e->map, &e->event,
                           &(struct ls_column_values){&column, 1, false, note_old_version, &found});
    }
    return found;
}

struct stamp {
    uint8_t seconds[4]; /* the statement's, as a TIMESTAMP begins */
    bool differs;
};

static void note_other_time(void *ctx, const struct ls_piece *value)
{
    struct stamp *s = ctx;

    s->differs |= value != NULL && (value->len < sizeof(s->seconds) ||
                                    memcmp(value->data, s->seconds, sizeof(s->seconds)) != 0);
}

/* Under secure_timestamp=YES, an applier puts its own time into every TIMESTAMP that has
 * DEFAULT NOW() or ON UPDATE, and makes every version of a row a current one. */
static bool loses_time(const struct ls_table_traits *table, const struct ls_row_event *e)
{
    const uint8_t *at = e->event.bytes;
    struct stamp stamp = {{at[3], at[2], at[1], at[0]}, false};
    struct ls_frm frm;

    if (e->deletes || !ls_session_distrusts_replicated_time()) {
        return false;
    }
    if (e->updates && ls_table_has(table, LS_TRAIT_VERSIONED)) {
        return true;
    }
    if (!ls_frm_read_named(e->schema, e->table, 0, &frm)) {
        return false;
    }
    for (uint16_t i = 0; i < SINGLE_COLUMNS; i++) {
        if ((frm.stamped >> i & 1) != 0) {
            const bool is_new = e->inserts || (frm.restamped >> i & 1) != 0;
            ls_row_values_each(&e->map, &e->event,
                               &(struct ls_column_values){&i, 1, is_new, note_other_time, &stamp});
        }
    }
    return stamp.differs;
}

const char *ls_applier_difference(const struct ls_table_traits *table, const struct ls_row_event *e)
{
    if (drops_old_blobs(table, e)) {
        return "With this binlog_row_image, the other nodes would lack the BLOB and TEXT values in "
               "the old versions of a system-versioned row. Repeat the transaction after SET "
               "SESSION binlog_row_image=FULL";
    }
    if (misses_history(table, e)) {
        return "The other nodes cannot find the old versions in a table with PARTITION BY "
               "SYSTEM_TIME LIMIT. Partition the table by SYSTEM_TIME INTERVAL, and repeat the "
               "DELETE HISTORY";
    }
    if (loses_time(table, e)) {
        return "With secure_timestamp=YES, the other nodes would replace a TIMESTAMP of these rows "
               "by their own time. Restart all nodes with secure_timestamp=SUPER";
    }
    return NULL;
}

const char *ls_applier_fault(const struct ls_table_traits *table, const struct ls_row_event *e)
{
    if (misses_row(table, e)) {
        return "Rolled back, and no node has changed. The other nodes cannot find the rows of a "
               "table that has a SPATIAL index and no primary key. Add a primary key, and repeat "
               "the transaction";
    }
    if (ls_current_versions_are_outdated(table, (struct ls_piece[]){e->schema, e->table})) {
        return "Rolled back, and no node has changed. This server does not see the rows that a "
               "system-versioned table had before the upgrade of MariaDB. Run mariadb-upgrade on "
               "this node, and repeat the transaction";
    }
    if (corrupts_index(table, e)) {
        return "Rolled back, and no node has changed. With this binlog_row_image, an update could "
               "corrupt the table's index on a virtual column or USING HASH on the other nodes. "
               "Repeat the transaction after SET SESSION binlog_row_image=FULL";
    }
    return NULL;
}

/* ---- DML as text ---- */

/* A statement is repeatable if it is ordinary DML on InnoDB tables, and neither its text nor a
 * trigger, a default or a routine adds a value of its own. Its tables are among those that the
 * transaction has locked. */

struct review {
    const struct ls_logged_transaction *t;
    struct ls_table_name *locked; /* NULL: not yet listed */
    size_t locked_count;
    bool has_rows, has_dml, updates_join, drops_temporary;
};

static void add_locked(void *ctx, const char *db, const char *table)
{
    struct review *r = ctx;

    r->locked = ls_resize(r->locked, (r->locked_count + 1) * sizeof(*r->locked));
    struct ls_table_name *n = &r->locked[r->locked_count++];
    snprintf(n->db, sizeof(n->db), "%s", db);
    snprintf(n->table, sizeof(n->table), "%s", table);
}

static bool names_temporary(void *session, const struct ls_sql_text *text, const char *default_db)
{
    char key[2 * LS_TABLE_NAME_SIZE];

    for (struct ls_lexer s = ls_lexer_begin(text); s.size > 0 && ls_symbols.find_temporary != NULL;
         ls_lexer_next(&s)) {
        if (!ls_lexer_is_name(&s) || s.qualified || *s.at == '\'') {
            continue;
        }
        struct ls_lexer ahead = s;
        const struct ls_sql_name name = ls_lexer_take_name(&ahead);
        if (name.db.size > 0) {
            (void)ls_lexer_unquote(&name.db, key, LS_TABLE_NAME_SIZE);
        } else {
            snprintf(key, LS_TABLE_NAME_SIZE, "%s", default_db);
        }
        char *table = key + strlen(key) + 1;
        (void)ls_lexer_unquote(&name.name, table, LS_TABLE_NAME_SIZE);
        if (ls_symbols.find_temporary(session, key, (unsigned)(table + strlen(table) + 1 - key))) {
            return true;
        }
    }
    return false;
}

/* A table without a file is one of the SEQUENCE storage engine. */
static const char *check_table(const struct review *r, const struct ls_table_name *n,
                               const struct ls_logged_sql *sql, bool inserts_values)
{
    const struct ls_piece db = {n->db, strlen(n->db)}, table = {n->table, strlen(n->table)};
    struct ls_table_traits traits;
    struct ls_key_shape shape;
    struct ls_frm frm;

    if (strcmp(n->db, "mysql") == 0 && strcmp(n->table, "proc") == 0) {
        return "a stored function";
    }
    const bool is_table = ls_table_traits_get_index(db, table, 0, &traits, &shape);
    const bool is_written = is_table && r->t->has_written(r->t->ctx, traits.name);
    if (is_written && ls_frm_has_file(n->db, n->table, "TRG")) {
        return "a trigger";
    }
    if (!ls_words_may_name(sql, n->table)) {
        return NULL;
    }
    if (!is_table) {
        return ls_frm_has_file(n->db, n->table, "frm") ? "a view" : NULL;
    }
    if (!ls_table_has(&traits, LS_TRAIT_INNODB)) {
        return "a table outside InnoDB";
    }
    if (is_written && (!ls_frm_read(n->db, n->table, 0, &frm) || frm.has_varying_default)) {
        return "a default such as UUID()";
    }
    if (!inserts_values) {
        r->t->depends_on(r->t->ctx, n->db, n->table);
    }
    return NULL;
}

/* Below REPEATABLE READ, InnoDB does not lock the rows that a statement has only read. */
static const char *check_dml(struct review *r, const struct ls_sql_text *text, const char *db,
                             const struct ls_sql_context *given)
{
    const struct ls_logged_sql sql = {text->at, text->len, db};
    const bool inserts_values = ls_sql_inserts_values(text);
    const char *hazard = ls_sql_find_unrepeatable(text, given);

    r->has_dml = true;
    r->updates_join |= ls_sql_updates_join(text);
    hazard = hazard != NULL ? hazard : ls_shared_limits_find_hazard(r->t->session, text);
    if (hazard != NULL) {
        return hazard;
    }
    if (names_temporary(r->t->session, text, db)) {
        return "a temporary table";
    }
    if (!inserts_values && (ls_symbols.isolation == NULL ||
                            ls_symbols.isolation(r->t->session) < LS_ISO_REPEATABLE_READ)) {
        return "rows that READ COMMITTED does not lock";
    }
    if (!ls_table_locks_known()) {
        return "tables that a node without patches cannot list";
    }
    if (r->locked == NULL) {
        ls_table_locks_each_of(r->t->session, add_locked, r);
    }
    for (size_t i = 0; hazard == NULL && i < r->locked_count; i++) {
        hazard = check_table(r, &r->locked[i], &sql, inserts_values);
    }
    return hazard;
}

/* The server logs a call of a function that writes as a SELECT. */
static const char *check_query(struct review *r, const struct ls_binlog_event *e,
                               const struct ls_query *q, struct ls_sql_context given)
{
    struct ls_query_session session;
    char db[LS_TABLE_NAME_SIZE];

    ls_events_session(e, &session);
    const struct ls_sql_text text = {q->text, q->len, session.sql_mode};
    const struct ls_statement st = ls_statement_parse(&text);

    r->drops_temporary |= st.verb == LS_VERB_DROP && st.temporary;
    if (ls_lexer_is(&st.at_verb, "SELECT")) {
        return "a stored function";
    }
    if (!ls_lexer_is(&st.at_verb, "INSERT|REPLACE|UPDATE|DELETE|ANALYZE|WITH")) {
        return NULL;
    }
    snprintf(db, sizeof(db), "%.*s", (int)q->db_len, q->db);
    given.time = ls_session_shares_time();
    return check_dml(r, &text, db, &given);
}

static void note_context(const struct ls_binlog_event *e, struct ls_sql_context *given)
{
    given->user_variables |= e->type == LS_EVENT_USER_VAR;
    given->seeds |= e->type == LS_EVENT_RAND;
    given->last_insert_id |= e->type == LS_EVENT_INTVAR && e->size > LS_EVENT_HEADER &&
                             e->bytes[LS_EVENT_HEADER] == LS_LAST_INSERT_ID_EVENT;
}

const char *ls_logged_statements_find_hazard(const struct ls_logged_transaction *t)
{
    struct ls_reader events = ls_reader_init(t->events.data, t->events.len);
    struct review r = {.t = t};
    struct ls_sql_context given = {};
    const char *hazard = NULL;
    struct ls_binlog_event e;
    struct ls_query q;

    while (hazard == NULL && t->session != NULL && ls_events_next(&events, &e)) {
        note_context(&e, &given);
        r.has_rows |= ls_event_has_rows(e.type);
        if (e.type == LS_EVENT_EXECUTE_LOAD) {
            hazard = "a file";
        } else if (ls_events_query(&e, &q)) {
            hazard = check_query(&r, &e, &q, given);
            given = (struct ls_sql_context){};
            free(q.inflated);
        }
    }
    free(r.locked);
    if (hazard == NULL && r.has_dml && r.drops_temporary) {
        return "a temporary table";
    }
    /* The server logs the rows of the join's other tables too, and they would change twice. */
    return hazard == NULL && r.updates_join && r.has_rows ? "a join" : hazard;
}
