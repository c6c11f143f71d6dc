/* See add_key.h. */
#include "plugin/ctl/schema/add_key.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/privileges.h"
#include "plugin/ctl/schema/columns.h"
#include "plugin/ctl/schema/sql_words.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define DIGEST LS_DOCTOR_DIGEST
#define INDEX "lockstep_row_id"
#define OF_TABLE " WHERE TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s'"

struct keyless {
    const char *db, *name;
    struct ls_columns columns;
    json_t *clauses, *answer;
    const json_t *facts; /* kind, partitioning */
};

static void free_keyless(struct keyless *t)
{
    json_decref(t->clauses);
    json_decref(t->answer);
    ls_columns_free(&t->columns);
}

static const struct ls_table_column *find_column(const struct keyless *t, const char *name)
{
    LS_EACH_COLUMN(c, &t->columns)
    {
        if (strcasecmp(c->name, name) == 0) {
            return c;
        }
    }
    return NULL;
}

static bool partitions_by(const struct keyless *t, const struct ls_table_column *column)
{
    LS_AUTO_BUF struct ls_ctl_buf quoted = {};

    ls_ctl_buf_sql(&quoted, "`%s`", column->name);
    return strcasestr(ls_ctl_json_get(t->facts, "partitioning"), quoted.text) != NULL;
}

static LS_CTL_PRINTF(2, 3) void add_alter(struct keyless *t, const char *fmt, ...)
{
    LS_AUTO_BUF struct ls_ctl_buf b = {};
    va_list args;

    va_start(args, fmt);
    ls_ctl_buf_vsql(&b, fmt, args);
    va_end(args);
    json_array_append_new(t->clauses, ls_ctl_json_text(b.text));
}

/* The text of a FLOAT is rounded and hides the sign of a zero, that of a TIMESTAMP repeats when
 * daylight saving time ends, and two values of an ENUM can have one name. */
static void add_exact_value(struct ls_ctl_buf *b, const struct ls_table_column *column)
{
    const char *name = column->name;

    if (ls_is_among(column->type, "float double")) {
        ls_ctl_buf_sql(b, "CONCAT(CAST(`%s` AS DOUBLE), ATAN2(`%s`, -1) < 0)", name, name);
    } else if (strcmp(column->type, "timestamp") == 0) {
        ls_ctl_buf_sql(b, "CONCAT_WS('/', UNIX_TIMESTAMP(`%s`), `%s` <=> NULL)", name, name);
    } else if (ls_is_among(column->type, "enum set")) {
        ls_ctl_buf_sql(b, "CAST(`%s` AS UNSIGNED)", name);
    } else {
        ls_ctl_buf_sql(b, "`%s`", name);
    }
}

static void add_numbering(struct keyless *t, const char *id)
{
    LS_AUTO_BUF struct ls_ctl_buf values = {};

    LS_EACH_COLUMN(column, &t->columns)
    {
        if (!column->generated) {
            ls_ctl_buf_add(&values, ", IFNULL(SHA2(");
            add_exact_value(&values, column);
            ls_ctl_buf_add(&values, ", 256), '-')");
        }
    }
    const struct ls_table_column *digest = find_column(t, DIGEST);
    if (digest != NULL && digest->generated) { /* of an interrupted run */
        add_alter(t, "DROP COLUMN " DIGEST);
    }
    add_alter(t,
              "ADD COLUMN " DIGEST " BINARY(32) AS (UNHEX(SHA2(CONCAT(''%s), 256))) VIRTUAL"
              " INVISIBLE",
              ls_ctl_buf_text(&values));
    add_alter(t,
              "ADD COLUMN `%s` BIGINT UNSIGNED NOT NULL INVISIBLE AUTO_INCREMENT, ADD KEY " INDEX
              " (`%s`), DROP COLUMN " DIGEST LS_DOCTOR_SORT,
              id, id);
}

static void add_statements(struct keyless *t, const char *id)
{
    const struct ls_table_column *auto_increment = NULL;
    LS_AUTO_BUF struct ls_ctl_buf key = {};

    LS_EACH_COLUMN(column, &t->columns)
    {
        auto_increment = column->is_auto_increment ? column : auto_increment;
    }
    t->clauses = json_array();
    if (auto_increment == NULL) {
        add_numbering(t, id);
    }
    ls_ctl_buf_sql(&key, "`%s`", auto_increment != NULL ? auto_increment->name : id);
    LS_EACH_COLUMN(column, &t->columns)
    {
        if (column != auto_increment && partitions_by(t, column)) {
            ls_ctl_buf_sql(&key, ", `%s`", column->name);
        }
    }
    add_alter(t, "ADD PRIMARY KEY (%s), DROP KEY IF EXISTS " INDEX, key.text);
}

/* Why the table cannot get a key in this way, for free(); NULL if it can. */
static char *find_obstacle(const struct keyless *t)
{
    LS_EACH_COLUMN(c, &t->columns)
    {
        if (c->in_key) {
            return ls_ctl_format("%s.%s has a key already", t->db, t->name);
        }
    }
    if (ls_ctl_json_is(t->facts, "kind", "SYSTEM VERSIONED in InnoDB")) {
        return ls_ctl_format(
            "%s.%s is system-versioned, and its history cannot be numbered alike on "
            "all nodes. Make existing columns the key: SET STATEMENT "
            "system_versioning_alter_history=KEEP FOR ALTER TABLE ... ADD PRIMARY KEY",
            t->db, t->name);
    }
    if (!ls_ctl_json_is(t->facts, "kind", "BASE TABLE in InnoDB")) {
        return ls_ctl_format("%s.%s is no InnoDB table, but %s", t->db, t->name,
                             ls_ctl_json_get(t->facts, "kind"));
    }
    LS_EACH_COLUMN(column, &t->columns)
    {
        if (partitions_by(t, column) && column->nullable) {
            return ls_ctl_format("The key of %s.%s must include %s, by which the table is "
                                 "partitioned. Make that a plain NOT NULL column first",
                                 t->db, t->name, column->name);
        }
    }
    return NULL;
}

static bool read_table(struct ls_ctl_node *n, struct keyless *t)
{
    if (ls_columns_read(n, t->db, t->name, &t->columns)) {
        t->answer =
            ls_ctl_rows(n,
                        "SELECT CONCAT_WS(' in ', TABLE_TYPE, ENGINE) kind,"
                        " (SELECT CONCAT_WS(' ', PARTITION_EXPRESSION, SUBPARTITION_EXPRESSION)"
                        " FROM information_schema.PARTITIONS" OF_TABLE " LIMIT 1) partitioning"
                        " FROM information_schema.TABLES" OF_TABLE,
                        t->db, t->name, t->db, t->name);
    }
    t->facts = json_array_get(t->answer, 0);
    return t->answer != NULL;
}

json_t *ls_add_key_clauses(struct ls_ctl_node *n, const char *db, const char *table, const char *id,
                           char **why)
{
    LS_AUTO_BY(free_keyless) struct keyless t = {.db = db, .name = table};

    *why = NULL;
    if (read_table(n, &t) && (*why = find_obstacle(&t)) == NULL) {
        add_statements(&t, id);
    }
    return json_incref(t.clauses);
}

static enum ls_ctl_exit print_statements(struct keyless *t)
{
    char id[32] = "row_id";

    if (t->facts == NULL || t->columns.count == 0) {
        return ls_ctl_fail(LS_CTL_USAGE, "There is no table %s.%s", t->db, t->name);
    }
    LS_AUTO char *why = find_obstacle(t);
    if (why != NULL) {
        return ls_ctl_fail(LS_CTL_REFUSED, "%s", why);
    }
    for (int suffix = 2; find_column(t, id) != NULL; suffix++) {
        snprintf(id, sizeof(id), "row_id_%d", suffix);
    }
    add_statements(t, id);
    json_t *statements = json_pack("[s]", "SET NAMES utf8mb4, sql_mode = 'STRICT_ALL_TABLES', "
                                          "wsrep_OSU_method = TOI, auto_increment_increment = 1, "
                                          "auto_increment_offset = 1");
    LS_EACH_JSON (item, t->clauses) {
        LS_AUTO_BUF struct ls_ctl_buf b = {};
        ls_ctl_buf_sql(&b, "ALTER TABLE `%s`.`%s` %s", t->db, t->name, json_string_value(item));
        json_array_append_new(statements, ls_ctl_json_text(b.text));
    }
    LS_EACH_JSON (statement, statements) {
        ls_ctl_say(LS_CTL_PLAIN, "%s;", json_string_value(statement));
    }
    ls_ctl_print_json(json_pack("{s:o}", "statements", statements));
    return LS_CTL_OK;
}

enum ls_ctl_exit ls_doctor_print_key_sql(struct ls_ctl_node *n, const char *table)
{
    char db[LS_TABLE_PATTERN_SIZE], name[LS_TABLE_PATTERN_SIZE];
    LS_AUTO_BY(free_keyless) struct keyless t = {.db = db, .name = name};

    ls_tables_split(table, db, name);
    if (t.db[0] == '\0') {
        return ls_ctl_fail(LS_CTL_USAGE, "'%s' names no database. Write DB.TABLE", table);
    }
    if (!ls_ctl_connect(n) ||
        !ls_ctl_exec(n, "SET wsrep_sync_wait = 15, sql_quote_show_create = ON")) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s: %s", n->name, n->error);
    }
    if (!ls_ctl_has_privilege(n, "SELECT", NULL) && !ls_ctl_has_privilege(n, "REFERENCES", NULL)) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "This account may not see all columns. Grant it REFERENCES ON *.*");
    }
    return read_table(n, &t) ? print_statements(&t)
                             : ls_ctl_fail(LS_CTL_FAILED, "%s: %s", n->name, n->error);
}
