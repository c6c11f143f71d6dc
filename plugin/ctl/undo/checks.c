/* See checks.h. */
#include "plugin/ctl/undo/checks.h"

#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

/* Bits of INNODB_SYS_FOREIGN.TYPE: CASCADE and SET NULL. */
#define ON_DELETE 3
#define ON_UPDATE 12

/* InnoDB spells names as files do. Unlike the standard views, its own show every foreign key. */
#define PART(column, n)                                                                            \
    "CONVERT(CONVERT(CAST(SUBSTRING_INDEX(" column ", '/', " n                                     \
    ") AS BINARY) USING filename) USING utf8mb4)"
/* clang-format off */
#define CASCADES \
    "SELECT " PART("FOR_NAME", "1") " child_db, " PART("FOR_NAME", "-1") " child, " \
    PART("REF_NAME", "1") " db, " PART("REF_NAME", "-1") " parent, TYPE rule, REF_COL_NAME col" \
    " FROM information_schema.INNODB_SYS_FOREIGN" \
    " JOIN information_schema.INNODB_SYS_FOREIGN_COLS USING (ID) WHERE TYPE & 15"
/* clang-format on */

/* These settings govern the BINLOG statement too. */
static void check_server(struct ls_undo_plan *p, const struct ls_ctl_node *n)
{
    static const char *const needed[][2] = {{"wsrep_on", "ON"},
                                            {"slave_exec_mode", "STRICT"},
                                            {"slave_skip_errors", "OFF"},
                                            {"slave_run_triggers_for_rbr", "NO"}};

    for (size_t i = 0; i < sizeof(needed) / sizeof(needed[0]); i++) {
        if (strcasecmp(ls_ctl_variable(n, needed[i][0]), needed[i][1]) != 0) {
            ls_undo_refuse(p, "%s is not %s on %s. Change it, or use another node", needed[i][0],
                           needed[i][1], n->name);
        }
    }
}

static bool has_key(const json_t *columns)
{
    for (size_t i = 0; i < json_array_size(columns); i++) {
        if (strcmp(ls_ctl_json_get(json_array_get(columns, i), "in_key"), "PRI") == 0) {
            return true;
        }
    }
    return false;
}

/* MariaDB 11 leaves generated columns out of a full image, the hidden one of a hash index too. The
 * server computes them whenever it applies a row. */
static bool lacks_column(const struct ls_undo_table *t)
{
    for (size_t i = 0; i < json_array_size(t->columns) && i < t->column_count; i++) {
        if (t->absent[i] && !ls_schema_is_generated(json_array_get(t->columns, i))) {
            return true;
        }
    }
    return false;
}

static bool is_timestamp(const json_t *column)
{
    return strcmp(ls_ctl_json_get(column, "type"), "timestamp") == 0;
}

/* Whether a generated column may convert to or from a TIMESTAMP. */
static bool uses_time_zone(const json_t *columns, const json_t *generated)
{
    const char *text = ls_ctl_json_get(generated, "expression");
    const struct ls_sql_text sql = {text, strlen(text), ""};
    bool uses = is_timestamp(generated) || ls_words_has(&sql, "unix_timestamp") ||
                ls_words_has(&sql, "from_unixtime") || ls_words_has(&sql, "convert_tz");

    for (size_t i = 0; !uses && i < json_array_size(columns); i++) {
        const json_t *column = json_array_get(columns, i);
        const char *name = ls_ctl_json_get(column, "name");

        uses = is_timestamp(column) && (ls_words_has(&sql, name) || strchr(name, '`') != NULL);
    }
    return uses;
}

/* A STORED column was computed in its writer's time zone, which is unknown. An old row's image
 * lacks it (MariaDB 11), or has it as computed in the deleting session's. It may build on any other
 * generated column. */
static bool lacks_zoned_value(const struct ls_undo_table *t)
{
    bool stored = false, zoned = false;

    for (size_t i = 0; i < json_array_size(t->columns); i++) {
        const json_t *column = json_array_get(t->columns, i);

        stored |= strstr(ls_ctl_json_get(column, "extra"), "STORED") != NULL;
        zoned |= ls_schema_is_generated(column) && uses_time_zone(t->columns, column);
    }
    return stored && zoned && t->rows[LS_ROW_DELETE] + t->rows[LS_ROW_UPDATE] > 0;
}

static enum ls_rc check_table(struct ls_undo_plan *p, struct ls_undo_table *t,
                              struct ls_schema *schema, struct ls_error *err)
{
    const json_t *columns = ls_schema_columns(schema, t->first_seqno, t->db, t->name, err);
    struct ls_ctl_node *n = schema->node;

    if (columns == NULL && err->code == LS_E_VERSION) {
        ls_undo_refuse(p, "%s", err->text);
        return LS_OK;
    }
    if (columns == NULL) {
        return err->code;
    }
    char *kind =
        ls_ctl_value(n,
                     "SELECT CONCAT(TABLE_TYPE, ' in ', ENGINE) FROM"
                     " information_schema.TABLES WHERE TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s'",
                     t->db, t->name);
    if (kind == NULL) {
        return ls_error_set(err, LS_E_IO, "cannot read the type of %s.%s: %.200s", t->db, t->name,
                            n->error);
    }
    t->columns = json_deep_copy(columns);
    if (strncmp(kind, "SEQUENCE", strlen("SEQUENCE")) == 0) {
        t->taken = false; /* as with a rollback, its numbers stay used */
    } else if (strcmp(kind, "BASE TABLE in InnoDB") != 0) {
        ls_undo_refuse(p, "%s.%s is no plain InnoDB table, but %s", t->db, t->name, kind);
    } else if (lacks_column(t)) {
        ls_undo_refuse(p,
                       "The log has only some columns of the rows of %s.%s, because "
                       "binlog_row_image was not FULL",
                       t->db, t->name);
    } else if (lacks_zoned_value(t)) {
        ls_undo_refuse(p,
                       "The old values of the STORED generated columns of %s.%s may depend on the "
                       "writer's time zone, which the log lacks",
                       t->db, t->name);
    } else if (!has_key(columns)) {
        ls_undo_refuse(p,
                       "%s.%s has no primary key, so it is unknown which rows were changed since",
                       t->db, t->name);
    } else if (json_array_size(columns) > t->column_count) { /* a hash index has a hidden one */
        ls_undo_refuse(p, "%s.%s has other columns on %s than in the log", t->db, t->name, n->name);
    }
    free(kind);
    return LS_OK;
}

/* True also if the column is unknown. */
static bool was_updated(const struct ls_undo_table *t, const char *column)
{
    for (size_t i = 0; i < json_array_size(t->columns); i++) {
        if (strcasecmp(ls_ctl_json_get(json_array_get(t->columns, i), "name"), column) == 0) {
            return t->updated[i];
        }
    }
    return t->rows[LS_ROW_UPDATE] > 0;
}

/* The key's child is a named table, or passes a cascade on. */
static bool may_reach_named(const struct ls_undo_plan *p, const json_t *keys, const json_t *key)
{
    const char *db = ls_ctl_json_get(key, "child_db"), *child = ls_ctl_json_get(key, "child");

    for (size_t i = 0; i < json_array_size(keys); i++) {
        if (strcmp(ls_ctl_json_get(json_array_get(keys, i), "db"), db) == 0 &&
            strcmp(ls_ctl_json_get(json_array_get(keys, i), "parent"), child) == 0) {
            return true;
        }
    }
    return ls_tables_match(p->patterns, db, child);
}

/* The log lacks the rows that a cascade has changed. And removing an inserted row would cascade. */
static void check_cascade(struct ls_undo_plan *p, const json_t *keys, const json_t *key)
{
    const struct ls_undo_table *t =
        ls_undo_find_table(p, ls_ctl_json_get(key, "db"), ls_ctl_json_get(key, "parent"));
    int64_t rule = ls_ctl_json_number(key, "rule", ON_DELETE | ON_UPDATE);

    if (t == NULL || (!t->taken && !may_reach_named(p, keys, key))) {
        return;
    }
    bool deletes = t->rows[LS_ROW_DELETE] > 0 || (t->taken && t->rows[LS_ROW_INSERT] > 0);
    if (((rule & ON_DELETE) != 0 && deletes) ||
        ((rule & ON_UPDATE) != 0 && was_updated(t, ls_ctl_json_get(key, "col")))) {
        ls_undo_refuse(p,
                       "A foreign key cascades from %s.%s to %s.%s, and the log lacks the rows "
                       "that a cascade changes",
                       t->db, t->name, ls_ctl_json_get(key, "child_db"),
                       ls_ctl_json_get(key, "child"));
    }
}

enum ls_rc ls_undo_check(struct ls_undo_plan *p, struct ls_schema *schema, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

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
    if (rc != LS_OK) {
        return rc;
    }
    json_t *keys = ls_ctl_rows(schema->node, CASCADES);
    if (keys == NULL) {
        return ls_error_set(err, LS_E_IO, "cannot read the foreign keys: %.300s",
                            schema->node->error);
    }
    for (size_t i = 0; i < json_array_size(keys); i++) {
        check_cascade(p, keys, json_array_get(keys, i));
    }
    json_decref(keys);
    return ls_undo_is_refused(p) ? LS_OK : ls_undo_check_ddl(p, schema, err);
}

/* Such a statement does not name the parent table. */
static bool may_drop_foreign_key(const struct ls_sql_text *sql)
{
    return ls_words_has(sql, "ALTER") && ls_words_has(sql, "DROP") &&
           (ls_words_has(sql, "FOREIGN") || ls_words_has(sql, "CONSTRAINT"));
}

enum ls_rc ls_undo_check_ddl(struct ls_undo_plan *p, struct ls_schema *schema, struct ls_error *err)
{
    enum ls_rc rc = ls_schema_catch_up(schema, err);
    bool may_have_cascaded = false;

    for (size_t i = 0; rc == LS_OK && i < p->table_count; i++) {
        const struct ls_undo_table *t = p->tables[i];
        const struct ls_later_statement *change =
            t->taken ? ls_schema_find_change(schema, t->first_seqno, t->db, t->name) : NULL;

        may_have_cascaded |= t->rows[LS_ROW_DELETE] + t->rows[LS_ROW_UPDATE] > 0;
        if (change != NULL) {
            ls_undo_refuse(p, "%s.%s may have been altered since, at seqno %" PRId64, t->db,
                           t->name, change->seqno);
        }
    }
    for (size_t i = 0; rc == LS_OK && may_have_cascaded && i < schema->count; i++) {
        if (may_drop_foreign_key(&schema->statements[i].sql)) {
            ls_undo_refuse(p,
                           "Seqno %" PRId64 " may have dropped a foreign key since, so it is "
                           "unknown whether the transaction cascaded",
                           schema->statements[i].seqno);
        }
    }
    return rc;
}
