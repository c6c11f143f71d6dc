/* See table_facts.h. */
#include "plugin/provider/ddl/table_facts.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/server/constants.h"
#include "plugin/sql/edit.h"
#include "plugin/sql/rewrite.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define QUERY_SIZE (4 * LS_TABLE_NAME_SIZE + 256)

enum { FIELD, TYPE, NULLABLE, KEY, DEFAULT_VALUE, EXTRA }; /* of SHOW COLUMNS */
enum { ENGINE, TABLE_TYPE, COUNTER };

static const char *value(const struct ls_own_row *row, size_t i)
{
    return i < row->count && row->values[i] != NULL ? row->values[i] : "";
}

static void note_column(void *ctx, const struct ls_own_row *row)
{
    struct ls_table_facts *t = ctx;
    const char *type = value(row, TYPE);

    if (ls_existing_rows_column(t, value(row, FIELD)) != NULL) { /* the query was repeated */
        return;
    }
    t->columns = ls_resize(t->columns, (t->column_count + 1) * sizeof(*t->columns));
    struct ls_column_facts *c = &t->columns[t->column_count++];
    ls_text_copy(c->name, sizeof(c->name), value(row, FIELD));
    snprintf(c->type, sizeof(c->type), "%.*s", (int)strcspn(type, "( "), type);
    c->generated = strstr(value(row, EXTRA), "GENERATED") != NULL;
    c->counts = strstr(value(row, EXTRA), "auto_increment") != NULL;
    t->has_key = t->has_key || strcmp(value(row, KEY), "PRI") == 0;
}

struct reading {
    struct ls_table_facts *table;
    bool unopened;
};

/* information_schema gives no error for a table that it cannot open, but a row without an engine.
 */
static void note_table(void *ctx, const struct ls_own_row *row)
{
    struct reading *r = ctx;

    r->unopened = value(row, ENGINE)[0] == '\0' && strcmp(value(row, TABLE_TYPE), "VIEW") != 0;
    r->table->is_innodb = strcmp(value(row, ENGINE), "InnoDB") == 0;
    r->table->is_local = !r->table->is_innodb && value(row, ENGINE)[0] != '\0';
    r->table->is_versioned = strcmp(value(row, TABLE_TYPE), "SYSTEM VERSIONED") == 0;
    r->table->counter = strtoull(value(row, COUNTER), NULL, 10);
}

static void note_row(void *has, const struct ls_own_row *row)
{
    *(bool *)has = true;
}

static char *put_hex(char *at, const char *text)
{
    for (; *text != '\0'; text++) {
        at += snprintf(at, sizeof("ff"), "%02x", (unsigned char)*text);
    }
    return at;
}

/* Ends a query on information_schema with the condition for this table, under any sql_mode. */
static const char *about(const struct ls_table_name *n, const char *head, char out[QUERY_SIZE])
{
    char *at = put_hex(stpcpy(stpcpy(out, head), " TABLE_SCHEMA = _utf8mb3 x'"), n->db);

    (void)stpcpy(put_hex(stpcpy(at, "' AND TABLE_NAME = _utf8mb3 x'"), n->table), "'");
    return out;
}

static unsigned read_once(const struct ls_table_name *name, enum ls_patience patience,
                          struct ls_table_facts *out)
{
    static const char table[] =
        "SELECT ENGINE, TABLE_TYPE, AUTO_INCREMENT FROM information_schema.TABLES WHERE";
    static const char period[] = "SELECT COLUMN_NAME FROM information_schema.COLUMNS"
                                 " WHERE GENERATION_EXPRESSION = 'ROW END' AND";
    char *columns = ls_existing_rows_columns_query(name), query[QUERY_SIZE];
    struct reading r = {.table = out};
    bool shows_period = false;

    *out = (struct ls_table_facts){.name = *name, .enforces_innodb = ls_session_enforces_innodb()};
    unsigned error = ls_local_sql_ask(columns, patience, note_column, out);
    free(columns);
    if (error != 0 || out->column_count == 0) {
        return error;
    }
    error = ls_local_sql_ask(about(name, table, query), patience, note_table, &r);
    if (error == 0 && out->is_versioned) {
        error = ls_local_sql_ask(about(name, period, query), patience, note_row, &shows_period);
        out->hides_period = !shows_period;
    }
    return error == 0 && r.unopened ? LS_ER_LOCK_WAIT_TIMEOUT : error;
}

static void note_engine(void *engine, const struct ls_own_row *row)
{
    ls_text_copy(engine, LS_ENGINE_NAME_SIZE, value(row, ENGINE));
}

void ls_table_facts_engine(const struct ls_table_name *name, char out[LS_ENGINE_NAME_SIZE])
{
    char query[QUERY_SIZE];

    out[0] = '\0';
    (void)ls_local_sql_ask(about(name, "SELECT ENGINE FROM information_schema.TABLES WHERE", query),
                           LS_PATIENT, note_engine, out);
}

static void append_name(struct ls_edit *list, const char *before, const char *name)
{
    char quoted[2 * LS_TABLE_NAME_SIZE + 3];

    ls_edit_append(list, before, strlen(before));
    ls_edit_append(
        list, quoted,
        (size_t)(ls_sql_quote(quoted, name, strnlen(name, LS_TABLE_NAME_SIZE)) - quoted));
}

static void note_index_part(void *list, const struct ls_own_row *row)
{
    enum { INDEX_NAME, POSITION, COLUMN_NAME, PREFIX };
    const bool is_first = strcmp(value(row, POSITION), "1") == 0;

    if (is_first) {
        append_name(list, ((struct ls_edit *)list)->len > 0 ? "), " : "", value(row, INDEX_NAME));
    }
    append_name(list, is_first ? " (" : ", ", value(row, COLUMN_NAME));
    if (value(row, PREFIX)[0] != '\0') {
        ls_edit_append(list, "(1)", strlen("(1)"));
    }
}

/* The server lists each index's columns together, and in their order. */
char *ls_table_facts_indexes(const struct ls_table_name *name)
{
    static const char head[] = "SELECT INDEX_NAME, SEQ_IN_INDEX, COLUMN_NAME, SUB_PART"
                               " FROM information_schema.STATISTICS WHERE";
    char query[QUERY_SIZE];
    struct ls_edit list = {};

    (void)ls_local_sql_ask(about(name, head, query), LS_PATIENT, note_index_part, &list);
    if (list.len > 0) {
        ls_edit_append(&list, ")", 1);
    }
    return list.text;
}

bool ls_table_facts_is_visible(const struct ls_table_name *name)
{
    static const char head[] = "SELECT MAX(1) FROM information_schema.TABLES WHERE";
    char query[QUERY_SIZE], one[2];

    return ls_nested_select(LS_EXISTING_ROWS_SETTINGS, about(name, head, query), one,
                            sizeof(one)) != 0 ||
           one[0] != '\0';
}

unsigned ls_table_facts_read(const struct ls_table_name *name, enum ls_patience patience,
                             struct ls_table_facts *out)
{
    unsigned error = read_once(name, patience, out);

    while (error == LS_ER_LOCK_WAIT_TIMEOUT && patience == LS_PATIENT && !ls_server_is_killed()) {
        free(out->columns);
        error = read_once(name, patience, out);
    }
    return error;
}

/* ---- rows ---- */

/* The statement fails by itself on a table that the session has not locked. */
static struct ls_locked_rows read_locked(const struct ls_table_facts *t, const char *gaps)
{
    struct ls_locked_rows l = {.is_read = true};
    char *query = ls_existing_rows_rows_query(t, gaps), one[2];

    l.error = ls_nested_select(LS_EXISTING_ROWS_SETTINGS, query, one, sizeof(one));
    l.has = one[0] != '\0';
    l.lacks_lock = l.error == LS_ER_TABLE_NOT_LOCKED || l.error == LS_ER_NO_SUCH_TABLE;
    l.error = l.lacks_lock ? 0 : l.error;
    free(query);
    return l;
}

void ls_table_facts_read_locked(const struct ls_table_facts *t, const struct ls_needs *needs,
                                struct ls_locked_readings *out)
{
    out->rows = read_locked(t, "");
    out->gaps = needs->gaps[0] != '\0' ? read_locked(t, needs->gaps) : out->rows;
    const struct ls_needs asked = {.rows = needs->rows, .order = needs->order && out->gaps.has};
    if (needs->rows || needs->order) {
        char *query = ls_existing_rows_question(t, &asked).query;
        out->has_copy = true;
        out->copy.error =
            ls_nested_select(LS_EXISTING_ROWS_SETTINGS, query + strlen(LS_EXISTING_ROWS_SETTINGS),
                             out->copy.value, sizeof(out->copy.value));
        free(query);
    }
}

const struct ls_survey_reading *ls_table_facts_locked_copy(const struct ls_locked_readings *locked)
{
    static const struct ls_survey_reading unread = {.error = LS_ER_NOT_SUPPORTED_YET};

    return locked->has_copy ? &locked->copy : &unread;
}

unsigned ls_table_facts_has_rows(const struct ls_table_facts *t, const char *gaps,
                                 const struct ls_locked_readings *locked, enum ls_patience patience,
                                 bool *has)
{
    const struct ls_locked_rows *l = gaps[0] != '\0' ? &locked->gaps : &locked->rows;

    *has = l->has;
    if (l->is_read) {
        return l->error;
    }
    char *query = ls_existing_rows_rows_query(t, gaps);
    unsigned error = ls_local_sql_ask(query, ls_server_holds_table_locks() ? LS_HURRIED : patience,
                                      note_row, has);
    free(query);
    return error;
}
