/* See checks.h. */
#include "plugin/ctl/cmd/undo/checks.h"

#include "plugin/ctl/cluster/binlog_statement.h"
#include "plugin/ctl/cmd/undo/column_scope.h"
#include "plugin/ctl/cmd/undo/plan.h"
#include "plugin/ctl/schema/foreign_keys.h"
#include "plugin/sql/ddl_effect.h"
#include "plugin/sql/functions.h"

#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

/* ---- cascades ----
 * Foreign keys with CASCADE or SET NULL. The log lacks the rows that such a key has changed, and
 * the undo must not set one off itself. */

/* True also if the column is unknown. */
static bool was_updated(const struct ls_undo_table *t, const char *column)
{
    for (size_t i = 0; i < t->columns.count; i++) {
        if (strcasecmp(t->columns.at[i].name, column) == 0) {
            return t->updated[i];
        }
    }
    return t->rows[LS_ROW_UPDATE] > 0;
}

/* The key's child is a named table, or passes a cascade on. */
static bool may_reach_named(const struct ls_undo_plan *p, const json_t *keys, const json_t *key)
{
    const char *db = ls_ctl_json_get(key, "db"), *child = ls_ctl_json_get(key, "child");

    LS_EACH_JSON (item, keys) {
        if (ls_ctl_json_number(item, "rule", 0) != 0 &&
            ls_foreign_key_has(item, LS_KEY_PARENT, db, child)) {
            return true;
        }
    }
    return ls_tables_match(p->patterns, db, child);
}

static void doubt(struct ls_undo_plan *p, char *text)
{
    if (p->ignores_cascades) {
        ls_undo_warn(p, "%s. Rows that a cascade has deleted or set to NULL do not come back",
                     text);
    } else {
        ls_undo_refuse(p,
                       "%s. --ignore-cascades goes on without the rows that a cascade has deleted "
                       "or set to NULL",
                       text);
    }
    free(text);
}

/* The table had no cascading key when its rows were changed, and DDL has added one since. */
static bool has_only_newer_keys(const struct ls_undo_table *t, const struct ls_schema *schema)
{
    for (size_t i = 0; !t->opened_others && i < schema->count; i++) {
        const struct ls_logged_sql *sql = &schema->statements[i].sql;

        if (ls_words_has(sql, "REFERENCES") && ls_words_may_change(sql, t->db, t->name)) {
            return true;
        }
    }
    return false;
}

/* The key whose columns are the rows from `first` to before `end`. */
static void check_key(struct ls_undo_plan *p, struct ls_undo_table *t,
                      const struct ls_schema *schema, const json_t *keys, size_t first, size_t end)
{
    const json_t *key = json_array_get(keys, first);
    int64_t rule = ls_ctl_json_number(key, "rule", LS_KEY_ON_DELETE | LS_KEY_ON_UPDATE);
    bool updated = false;

    for (size_t i = first; i < end; i++) {
        updated |= was_updated(t, ls_ctl_json_get(json_array_get(keys, i), "col"));
    }
    bool older = !has_only_newer_keys(t, schema);
    bool on_delete = (rule & LS_KEY_ON_DELETE) != 0,
         on_update = (rule & LS_KEY_ON_UPDATE) != 0 && updated;
    bool update_ran = on_update && older && t->checked[LS_ROW_UPDATE];
    if (update_ran || (on_delete && older && t->checked[LS_ROW_DELETE])) {
        doubt(p, ls_ctl_format("A foreign key cascades from %s.%s to %s.%s, and the log cannot "
                               "show whether it has changed rows there",
                               t->db, t->name, ls_ctl_json_get(key, "db"),
                               ls_ctl_json_get(key, "child")));
    }
    if (on_delete) {
        ls_foreign_key_add_childless(&t->guards[LS_ROW_INSERT], keys, first, end);
    }
    /* Children that have followed an UPDATE follow its undo too. */
    if (on_update && (!update_ran || (rule & LS_KEY_ON_UPDATE_SET_NULL) != 0)) {
        ls_foreign_key_add_childless(&t->guards[LS_ROW_UPDATE], keys, first, end);
    }
}

/* A table loses a key also when it is dropped, or swapped for a copy. None of these statements
 * names the key's parent. */
static bool may_lose_key(const struct ls_logged_sql *sql, const char *db, const char *table)
{
    return ls_ddl_may_change_columns(sql, db, table) ||
           (ls_words_may_change(sql, db, table) && ls_words_has(sql, "DROP") &&
            (ls_words_has(sql, "FOREIGN") || ls_words_has(sql, "CONSTRAINT")));
}

/* The keys that the server has now say nothing of a possible child that DDL has changed since. */
static void check_lost_keys(struct ls_undo_plan *p, const struct ls_schema *schema)
{
    const char *db, *table;
    json_t *tables, *unused;

    json_object_foreach(p->opened, db, tables)
    {
        json_object_foreach(tables, table, unused)
        {
            size_t i = 0;

            while (i < schema->count && !may_lose_key(&schema->statements[i].sql, db, table)) {
                i++;
            }
            if (i < schema->count) {
                doubt(p, ls_ctl_format("Seqno %" PRId64
                                       " may have dropped a foreign key of %s%s%s since, so it "
                                       "is unknown whether the transaction cascaded",
                                       schema->statements[i].seqno, db, db[0] != '\0' ? "." : "",
                                       db[0] != '\0' ? table : "a table"));
            }
        }
    }
}

/* Adds a refusal, or with --ignore-cascades a warning, for each cascade that can have run. Sets the
 * tables' guards. */
static enum ls_rc check_cascades(struct ls_undo_plan *p, struct ls_schema *schema,
                                 struct ls_error *err)
{
    json_auto_t *all = ls_foreign_keys_read(schema->node, LS_KEYS_ALL, NULL, NULL);
    json_auto_t *by_table = json_array();
    bool read = all != NULL;

    for (size_t i = 0; read && i < p->table_count; i++) {
        read = json_array_append_new(by_table,
                                     ls_foreign_keys_cascading(schema->node, all, p->tables[i]->db,
                                                               p->tables[i]->name)) == 0;
    }
    if (!read) {
        return ls_error_set(err, LS_E_IO, "cannot read the foreign keys: %.300s",
                            schema->node->error);
    }
    enum ls_rc rc = ls_schema_catch_up(schema, err);
    for (size_t i = 0; rc == LS_OK && i < p->table_count; i++) {
        const json_t *keys = json_array_get(by_table, i);

        for (size_t first = 0, end; first < json_array_size(keys); first = end) {
            const json_t *key = json_array_get(keys, first);

            end = first + (size_t)ls_ctl_json_number(key, "size", 1);
            if (p->tables[i]->taken || may_reach_named(p, all, key)) {
                check_key(p, p->tables[i], schema, keys, first, end);
            }
        }
    }
    check_lost_keys(p, schema);
    return rc;
}

/* ---- the server and the tables ---- */

/* These settings govern the BINLOG statement too. */
static void check_server(struct ls_undo_plan *p, const struct ls_ctl_node *n)
{
    const char *name, *needed;

    for (size_t cursor = 0; ls_send_next_unfit(n, &cursor, &name, &needed);) {
        ls_undo_refuse(p, "%s is not %s on %s. Change it, or use another node", name, needed,
                       n->name);
    }
}

/* MariaDB 11 leaves generated columns out of a full image, the hidden one of a hash index too. The
 * server computes them whenever it applies a row. */
static bool lacks_column(const struct ls_undo_table *t)
{
    for (size_t i = 0; i < t->columns.count && i < t->column_count; i++) {
        if (t->absent[i] && !t->columns.at[i].generated) {
            return true;
        }
    }
    return false;
}

static bool is_timestamp(const struct ls_table_column *column)
{
    return strcmp(column->type, "timestamp") == 0;
}

/* Whether a generated column may convert to or from a TIMESTAMP. */
static bool uses_time_zone(const struct ls_columns *columns,
                           const struct ls_table_column *generated)
{
    const char *text = generated->expression;
    const struct ls_logged_sql sql = {text, strlen(text), ""};
    bool uses = is_timestamp(generated);

    for (struct ls_lexer s = ls_lexer_of(text); !uses && s.size > 0; ls_lexer_next(&s)) {
        uses = ls_sql_call_at(&s).traits == LS_FN_ZONE;
    }
    for (size_t i = 0; !uses && i < columns->count; i++) {
        const struct ls_table_column *column = ls_column_at(columns, i);

        uses = is_timestamp(column) && ls_words_may_name(&sql, column->name);
    }
    return uses;
}

/* A STORED column was computed in its writer's time zone, which is unknown. An old row's image
 * lacks it (MariaDB 11), or has it as computed in the deleting session's. It may build on any other
 * generated column. */
static bool lacks_zoned_value(const struct ls_undo_table *t)
{
    bool stored = false, zoned = false;

    for (size_t i = 0; i < t->columns.count; i++) {
        const struct ls_table_column *column = ls_column_at(&t->columns, i);

        stored |= column->stored_expression[0] != '\0';
        zoned |= column->generated && uses_time_zone(&t->columns, column);
    }
    return stored && zoned && t->rows[LS_ROW_DELETE] + t->rows[LS_ROW_UPDATE] > 0;
}

/* information_schema hides CHECK constraints from some accounts that may write the table. SHOW
 * CREATE TABLE has each on one line. */
static json_t *read_checks(const struct ls_undo_table *t, struct ls_ctl_node *n)
{
    json_auto_t *rows = ls_ctl_rows(n, "SHOW CREATE TABLE `%s`.`%s`", t->db, t->name);
    json_t *checks = rows != NULL ? json_array() : NULL;
    const char *line = ls_ctl_json_get(json_array_get(rows, 0), "Create Table");

    while (*line != '\0') {
        const char *next = strstr(line + 1, "\n  ");
        struct ls_logged_sql sql = {line, next != NULL ? (size_t)(next - line) : strlen(line), ""};

        if (ls_words_has(&sql, "CHECK") || ls_words_begin_with(&sql, "PERIOD FOR")) {
            json_array_append_new(checks, json_pack("{s:s%}", "expression", sql.text, sql.size));
        }
        line += sql.size;
    }
    return checks;
}

static enum ls_rc prepare_table(struct ls_undo_plan *p, struct ls_undo_table *t,
                                struct ls_ctl_node *n, struct ls_error *err)
{
    json_auto_t *checks = read_checks(t, n);

    if (checks == NULL) {
        return ls_error_set(err, LS_E_IO, "cannot read the definition of %s.%s: %.200s", t->db,
                            t->name, n->error);
    }
    ls_undo_scope_prepare(t, checks);
    if (!t->has[LS_UNDO_KEY]) {
        ls_undo_warn(
            p,
            "%s.%s has no primary key. Rows are found by all their values, which can take a scan "
            "for each, on every node",
            t->db, t->name);
    }
    return LS_OK;
}

static enum ls_rc check_table(struct ls_undo_plan *p, struct ls_undo_table *t,
                              struct ls_schema *schema, struct ls_error *err)
{
    const struct ls_columns *columns = &schema->last;
    enum ls_rc rc = ls_schema_columns(schema, t->first_seqno, t->db, t->name, err);
    struct ls_ctl_node *n = schema->node;

    if (rc == LS_E_VERSION) {
        ls_undo_refuse(p, "%s", err->text);
        return LS_OK;
    }
    LS_TRY(rc);
    LS_AUTO char *kind =
        ls_ctl_value(n,
                     "SELECT CONCAT(TABLE_TYPE, ' in ', ENGINE) FROM"
                     " information_schema.TABLES WHERE TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s'",
                     t->db, t->name);
    if (kind == NULL) {
        return ls_error_set(err, LS_E_IO, "cannot read the type of %s.%s: %.200s", t->db, t->name,
                            n->error);
    }
    ls_columns_take(json_incref(columns->rows), &t->columns);
    if (strncmp(kind, "SEQUENCE", strlen("SEQUENCE")) == 0) {
        t->taken = false; /* as with a rollback, its numbers stay used */
    } else if (strcmp(kind, "BASE TABLE in InnoDB") != 0) {
        ls_undo_refuse(
            p, "%s.%s is not an ordinary InnoDB table (it is %s), so its rows cannot be undone",
            t->db, t->name, kind);
    } else if (lacks_column(t)) {
        ls_undo_refuse(p,
                       "The log has only some columns of the rows of %s.%s, because "
                       "binlog_row_image was not FULL",
                       t->db, t->name);
    } else if (lacks_zoned_value(t)) {
        ls_undo_refuse(p,
                       "The old values of the STORED generated columns of %s.%s may depend on the "
                       "time zone of the client that wrote them, which is not in the log",
                       t->db, t->name);
    } else if (columns->count > t->column_count) { /* a hash index has a hidden one */
        ls_undo_refuse(p, "%s.%s has other columns on %s than in the log", t->db, t->name, n->name);
    }
    return t->taken && !ls_undo_is_refused(p) ? prepare_table(p, t, n, err) : LS_OK;
}

enum ls_rc ls_undo_check(struct ls_undo_plan *p, struct ls_schema *schema, struct ls_error *err)
{
    enum ls_rc rc = ls_schema_catch_up(schema, err);

    p->checked_seqno = schema->history.upto;
    check_server(p, schema->node);
    for (size_t i = 0; rc == LS_OK && i < p->table_count; i++) {
        struct ls_undo_table *t = p->tables[i];

        rc = t->taken ? check_table(p, t, schema, err) : LS_OK;
        if (t->has_triggers && p->splits) {
            ls_undo_refuse(p,
                           "%s.%s has triggers, and a transaction would be taken back only in "
                           "part. Name all of its tables",
                           t->db, t->name);
        }
    }
    return rc != LS_OK ? rc : check_cascades(p, schema, err);
}

/* Even a new index or foreign key counts here, since the plan rests on the keys that it has read.
 */
enum ls_rc ls_undo_check_ddl(struct ls_undo_plan *p, struct ls_schema *schema, struct ls_error *err)
{
    LS_TRY(ls_schema_catch_up(schema, err));
    for (size_t k = 0; k < schema->count; k++) {
        const struct ls_later_statement *s = &schema->statements[k];

        for (size_t i = 0; s->seqno > p->checked_seqno && i < p->table_count; i++) {
            const struct ls_undo_table *t = p->tables[i];

            if (t->taken && ls_words_may_change(&s->sql, t->db, t->name)) {
                ls_undo_refuse(p,
                               "DDL may have changed %s.%s during the undo, at seqno %" PRId64
                               ". Run the undo again",
                               t->db, t->name, s->seqno);
            }
        }
    }
    return LS_OK;
}
