/* See table_facts.h. */
#include "plugin/provider/mariadb/table_facts.h"

#include "plugin/provider/mariadb/nested.h"
#include "plugin/provider/mariadb/server.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ER_TABLE_NOT_LOCKED 1100
#define ER_NO_SUCH_TABLE 1146
#define LITERAL_SIZE (2 * LS_TABLE_NAME_SIZE)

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

    if (ls_fills_column(t, value(row, FIELD)) != NULL) { /* the query was repeated */
        return;
    }
    t->columns = realloc(t->columns, (t->column_count + 1) * sizeof(*t->columns));
    LS_ASSERT(t->columns != NULL);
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
    r->table->is_versioned = strcmp(value(row, TABLE_TYPE), "SYSTEM VERSIONED") == 0;
    r->table->counter = strtoull(value(row, COUNTER), NULL, 10);
}

/* For sql_mode=''. */
static const char *escaped(const char *name, char out[LITERAL_SIZE])
{
    size_t len = 0;

    for (; *name != '\0'; name++) {
        if (*name == '\'' || *name == '\\') {
            out[len++] = *name;
        }
        out[len++] = *name;
    }
    out[len] = '\0';
    return out;
}

static unsigned read_once(const struct ls_table_name *name, enum ls_patience patience,
                          struct ls_table_facts *out)
{
    char db[LITERAL_SIZE], table[LITERAL_SIZE], query[3 * LITERAL_SIZE];
    char *columns = ls_fills_columns_query(name);
    struct reading r = {.table = out};

    *out = (struct ls_table_facts){.name = *name};
    unsigned error = ls_local_sql_ask(columns, patience, note_column, out);
    free(columns);
    if (error != 0 || out->column_count == 0) {
        return error;
    }
    snprintf(query, sizeof(query),
             "SELECT ENGINE, TABLE_TYPE, AUTO_INCREMENT FROM information_schema.TABLES"
             " WHERE TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s'",
             escaped(name->db, db), escaped(name->table, table));
    error = ls_local_sql_ask(query, patience, note_table, &r);
    return error == 0 && r.unopened ? LS_ER_LOCK_WAIT_TIMEOUT : error;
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

static _Thread_local struct locked {
    bool is_read, has;
    unsigned error;
} locked_rows, locked_gaps;

/* The statement fails by itself on a table that the session has not locked. */
static struct locked read_locked(const struct ls_table_facts *t, const char *gaps)
{
    struct locked l = {.is_read = true};
    char *query = ls_fills_rows_query(t, gaps);

    l.error = ls_nested_has_row(query, &l.has);
    l.error = l.error == ER_TABLE_NOT_LOCKED || l.error == ER_NO_SUCH_TABLE ? 0 : l.error;
    free(query);
    return l;
}

void ls_table_facts_read_locked(const struct ls_table_facts *t, const char *gaps)
{
    locked_rows = read_locked(t, "");
    locked_gaps = gaps[0] != '\0' ? read_locked(t, gaps) : locked_rows;
}

void ls_table_facts_forget_locked(void)
{
    locked_rows = locked_gaps = (struct locked){0};
}

static void note_row(void *has, const struct ls_own_row *row)
{
    *(bool *)has = true;
}

unsigned ls_table_facts_has_rows(const struct ls_table_facts *t, const char *gaps,
                                 enum ls_patience patience, bool *has)
{
    const struct locked *l = gaps[0] != '\0' ? &locked_gaps : &locked_rows;

    *has = l->has;
    if (l->is_read) {
        return l->error;
    }
    char *query = ls_fills_rows_query(t, gaps);
    unsigned error = ls_local_sql_ask(query, ls_server_holds_table_locks() ? LS_HURRIED : patience,
                                      note_row, has);
    free(query);
    return error;
}
