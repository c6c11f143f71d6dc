/* Relates the changed table to the original, and refuses what a copy cannot do safely; see plan.h.
 * probe.c has ls_alter_plan_try(). */
#include "plugin/ctl/cmd/alter/plan.h"

#include "plugin/ctl/cmd/alter/defaults.h"
#include "plugin/ctl/cmd/alter/settings.h"
#include "plugin/ctl/compare/time_zone.h"

#include <stdlib.h>
#include <string.h>

/* What ALTER TABLE stores in a new NOT NULL column that has no default; NULL if the server needs no
 * value from us. */
static const char *implicit_value(const struct ls_table_column *c)
{
    static const char *const values[][2] = {
        {"enum", "1"},
        {"inet4", "'0.0.0.0'"},
        {"inet6", "'::'"},
        {"uuid", "'00000000-0000-0000-0000-000000000000'"},
        {"tinyint smallint mediumint int bigint decimal float double bit year date time datetime "
         "timestamp",
         "0"},
    };

    if (c->source != NULL || c->generated || c->is_auto_increment || c->nullable ||
        c->default_value[0] != '\0') {
        return NULL;
    }
    for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
        if (ls_is_among(c->type, values[i][0])) {
            return values[i][1];
        }
    }
    return "''";
}

void ls_alter_add_insert(struct ls_ctl_buf *sql, const struct ls_alter_plan *p, const char *between,
                         const char *row)
{
    LS_AUTO_BUF struct ls_ctl_buf values = {};
    const char *comma = "";

    LS_EACH_COLUMN(c, &p->changed.columns)
    {
        if (c->source != NULL) {
            ls_ctl_buf_sql(&values, "%s%s.`%s`", comma, row, c->source->name);
        } else if (implicit_value(c) != NULL) {
            ls_ctl_buf_add(&values, "%s%s", comma, implicit_value(c));
        } else {
            continue;
        }
        ls_ctl_buf_sql(sql, "%s`%s`", comma, c->name);
        comma = ", ";
    }
    ls_ctl_buf_add(sql, "%s%s", between, ls_ctl_buf_text(&values));
}

/* With a new collation, the first comparison uses the index, and the second tells the row's own
 * copy from another row that only the new collation takes for equal. */
void ls_alter_add_match(struct ls_ctl_buf *sql, const struct ls_alter_plan *p, const char *shadow,
                        const char *row)
{
    for (size_t i = 0; i < p->identity->count; i++) {
        const struct ls_table_column *c = p->identity->parts[i].column, *from = c->source;
        ls_ctl_buf_sql(sql, "%s`%s`.`%s` = ", i > 0 ? " AND " : "", shadow, c->name);
        if (strcmp(c->collation, from->collation) == 0) {
            ls_ctl_buf_sql(sql, "%s.`%s`", row, from->name);
            continue;
        }
        ls_ctl_buf_sql(sql,
                       "CONVERT(%s.`%s` USING `%s`) COLLATE `%s` AND "
                       "CONVERT(`%s`.`%s` USING `%s`) COLLATE `%s` = %s.`%s`",
                       row, from->name, c->charset, c->collation, shadow, c->name, from->charset,
                       from->collation, row, from->name);
    }
}

/* Returns the change's columns as an object from old to new name, in the server's lower case. The
 * new name of a dropped column is "". */
static json_t *fold_names(struct ls_alter_run *r)
{
    json_t *fates = json_object();

    LS_EACH_JSON (pair, r->change.columns) {
        const char *to = json_string_value(json_array_get(pair, 1));
        json_auto_t *rows = ls_alter_rows(
            r, "compare column names",
            "SELECT LOWER(CONVERT('%s' USING utf8mb3) COLLATE utf8mb3_general_ci) AS a, "
            "LOWER(CONVERT('%s' USING utf8mb3) COLLATE utf8mb3_general_ci) AS b",
            json_string_value(json_array_get(pair, 0)), to != NULL ? to : "");
        if (rows == NULL) {
            json_decref(fates);
            return NULL;
        }
        const json_t *row = json_array_get(rows, 0);
        json_object_set(fates, ls_ctl_json_get(row, "a"), json_object_get(row, "b"));
    }
    return fates;
}

static bool map_column(struct ls_alter_run *r, struct ls_alter_plan *p,
                       const struct ls_table_column *from, const char *name)
{
    LS_EACH_COLUMN(c, &p->changed.columns)
    {
        if (strcmp(c->folded, name) == 0 && c->source == NULL) {
            c->source = c->generated ? NULL : from;
            return true;
        }
    }
    return REFUSE(r,
                  "cannot tell what becomes of the column %s. Drop or rename it in a change of its "
                  "own",
                  from->name);
}

bool ls_alter_plan_columns(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    json_auto_t *fates = fold_names(r);
    bool ok = fates != NULL;

    LS_EACH_COLUMN(c, &p->changed.columns)
    {
        c->source = NULL;
    }
    for (size_t i = 0; ok && i < p->original.columns.count; i++) {
        const struct ls_table_column *from = &p->original.columns.at[i];
        const char *name = json_string_value(json_object_get(fates, from->folded));
        ok = (name != NULL && name[0] == '\0') ||
             map_column(r, p, from, name != NULL ? name : from->folded);
    }
    return ok;
}

/* A clause that repeats a column's default has to name its type. */
bool ls_alter_plan_reads_zone(const struct ls_alter_run *r, const struct ls_alter_plan *p)
{
    return ls_alter_has_column(&p->changed, ls_alter_takes_zone) ||
           (ls_alter_has_column(&p->changed, ls_alter_has_local_literal) &&
            strcasestr(r->change.text.text, "timestamp") != NULL);
}

bool ls_alter_key_covers(const struct ls_alter_plan *p, const struct ls_alter_key *key, bool alike)
{
    for (size_t n = 0; n < p->original.key_count; n++) {
        const struct ls_alter_key *original = &p->original.keys[n];
        size_t found = 0;

        for (size_t i = 0; i < original->count; i++) {
            for (size_t k = 0; k < key->count; k++) {
                const struct ls_table_column *c = key->parts[k].column;
                found += c->source == original->parts[i].column &&
                         (!alike || (key->parts[k].length == original->parts[i].length &&
                                     strcmp(c->collation, c->source->collation) == 0));
            }
        }
        if (found == original->count) {
            return true;
        }
    }
    return false;
}

/* Its values come unchanged from columns that are unique and never NULL in the original. */
static bool identifies(const struct ls_alter_plan *p, const struct ls_alter_key *key)
{
    for (size_t i = 0; i < key->count; i++) {
        const struct ls_table_column *c = key->parts[i].column;
        if (c->source == NULL || c->source->nullable || ls_alter_conversion(c) == LS_ALTER_OTHER) {
            return false;
        }
    }
    return ls_alter_key_covers(p, key, false);
}

static bool find_identity(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    for (size_t i = 0; i < p->changed.key_count; i++) {
        if (identifies(p, &p->changed.keys[i])) {
            p->identity = &p->changed.keys[i];
            return true;
        }
    }
    return REFUSE(r, "no unique key of the changed table has the values of the present primary "
                     "key, so a row's copy could not be found");
}

static bool check_kind(struct ls_alter_run *r, const struct ls_alter_plan *p)
{
    const struct ls_alter_table *t = &p->original;
    const char *options = strstr(t->definition, "\n) ENGINE=");

    if (strcmp(t->kind, "BASE TABLE") != 0) {
        return REFUSE(r, "it is system-versioned, and a copy would lose its history");
    }
    if (!ls_alter_has_primary_key(t)) {
        return REFUSE(r, "it has no primary key, by which rows are copied and found");
    }
    if (options != NULL && strstr(options, " DATA DIRECTORY") != NULL) {
        return REFUSE(r, "it has a DATA DIRECTORY, which a copy would not keep");
    }
    if (json_array_size(r->change.parents) > 0) {
        return REFUSE(r, "it adds a foreign key, whose cascades fire no triggers");
    }
    return p->super ||
           strcmp(ls_ctl_variable(r->node, "log_bin_trust_function_creators"), "ON") == 0 ||
           REFUSE(r,
                  "its triggers need the SUPER privilege, or log_bin_trust_function_creators=ON");
}

/* A prepared statement keeps the list of tables that its triggers and functions reach. It would
 * fail with error 1146 once the table's new triggers add to that list. */
static bool check_callers(struct ls_alter_run *r)
{
    json_auto_t *rows = ls_alter_rows(
        r, "look for triggers and functions",
        "WITH bodies AS (SELECT TRIGGER_NAME AS name, ACTION_STATEMENT AS body, TRUE AS inlined "
        "FROM information_schema.TRIGGERS WHERE TRIGGER_NAME NOT LIKE '\\_lockstep\\_%%' UNION ALL "
        "SELECT ROUTINE_NAME, ROUTINE_DEFINITION, ROUTINE_TYPE <> 'PROCEDURE' FROM "
        "information_schema.ROUTINES WHERE ROUTINE_SCHEMA NOT IN ('sys', 'mysql')) "
        "SELECT name FROM bodies WHERE CONVERT(body USING utf8mb4) REGEXP "
        "CONCAT('(?i)(insert|replace|update|delete)[^;]*(?<![[:alnum:]_$])\\\\Q', '%s', "
        "'\\\\E(?![[:alnum:]_$])') AND (inlined OR EXISTS (SELECT 1 FROM bodies WHERE inlined AND "
        "body REGEXP '(?i)\\\\bcall\\\\b')) LIMIT 1",
        r->table);

    return rows != NULL &&
           (json_array_size(rows) == 0 ||
            REFUSE(r,
                   "the trigger or routine %s may write to it, and prepared statements that "
                   "call that would fail",
                   ls_ctl_json_get(json_array_get(rows, 0), "name")));
}

static bool check_dependents(struct ls_alter_run *r)
{
    LS_AUTO char *trigger = NULL, *key = NULL;
    int ours;
    bool ok =
        ls_alter_triggers(r, r->table, &ours, &trigger) && ls_alter_foreign_key(r, r->table, &key);

    if (ok && key != NULL) {
        ok =
            REFUSE(r, "it is part of the foreign key %s, which would stay with the old table", key);
    } else if (ok && trigger != NULL) {
        ok = REFUSE(r, "it has the trigger %s, which would stay with the old table", trigger);
    }
    return ok && check_callers(r);
}

static bool check_columns(struct ls_alter_run *r, const struct ls_alter_plan *p)
{
    LS_AUTO_BUF struct ls_ctl_buf names = {};
    const char *first = NULL;

    LS_EACH_COLUMN(c, &p->changed.columns)
    {
        const char *why = ls_alter_inexact(c);
        if (why != NULL) {
            ls_ctl_buf_add(&names, "%s%s", first != NULL ? ", " : "", c->name);
            first = first != NULL ? first : why;
        }
    }
    return first == NULL ||
           REFUSE(r, "a copy may not give the same values as ALTER TABLE for %s: %s", names.text,
                  first);
}

/* With wsrep_mode=REQUIRED_PRIMARY_KEY the server refuses CREATE TABLE ... LIKE. */
static bool check_text(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    p->from_text = strstr(ls_ctl_variable(r->node, "wsrep_mode"), "REQUIRED_PRIMARY_KEY") != NULL;
    for (size_t i = 0; p->from_text && i < p->original.columns.count; i++) {
        if (ls_alter_prints_inexactly(&p->original.columns.at[i])) {
            return REFUSE(
                r, "with wsrep_mode=REQUIRED_PRIMARY_KEY, a copy may not keep the definition of %s",
                p->original.columns.at[i].name);
        }
    }
    return true;
}

/* Bounds of a TIMESTAMP key are unambiguous only in UTC, but the definition and its expressions
 * follow the server's zone. */
static bool check_time_zone(struct ls_alter_run *r, const struct ls_alter_plan *p)
{
    for (size_t i = 0; i < p->layout.key_count; i++) {
        if (p->layout.key[i]->is_timestamp && strcmp(ls_zone_of(r->node), "UTC") != 0) {
            return REFUSE(r, "its primary key has a TIMESTAMP, and the server's zone is not UTC");
        }
    }
    return true;
}

bool ls_alter_plan_copy(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    if (!check_kind(r, p) || !check_columns(r, p) || !check_text(r, p) || !check_dependents(r)) {
        return false;
    }
    if (!ls_ctl_layout_read(r->node, r->db, r->table, &p->layout)) {
        return ls_alter_failed(r, "read the table's definition");
    }
    if (!p->layout.key_unique) {
        return REFUSE(r,
                      "its primary key has a column prefix or a CHAR with a NO PAD collation, or "
                      "mixes ASC and DESC, so it cannot be read in small ranges");
    }
    /* Each node makes the shadow table from the same text. */
    bool reads_zone =
        ls_alter_plan_reads_zone(r, p) ||
        (r->change.partitions && strcasestr(r->change.text.text, "unix_timestamp") != NULL) ||
        (p->from_text && ls_alter_has_column(&p->original, ls_alter_has_local_literal));
    return find_identity(r, p) && check_time_zone(r, p) &&
           (!reads_zone || ls_alter_settings_check_zone(r));
}

void ls_alter_plan_free(struct ls_alter_plan *p)
{
    ls_alter_table_free(&p->original);
    ls_alter_table_free(&p->changed);
    ls_ctl_layout_free(&p->layout);
    ls_ctl_buf_free(&p->passed_over);
    json_decref(p->ahead.locked);
    *p = (struct ls_alter_plan){};
}
