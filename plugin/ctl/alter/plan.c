/* Relates the changed table to the original, and refuses what a copy cannot do safely; see plan.h.
 * probe.c has ls_alter_plan_try(). */
#include "plugin/ctl/alter/plan.h"

#include <stdlib.h>
#include <string.h>

#define REFUSE(r, ...) ls_alter_stop(r, LS_ALTER_REFUSED, __VA_ARGS__)

static bool is_among(const char *type, const char *types)
{
    size_t size = strlen(type);

    for (const char *at = types; size > 0 && (at = strstr(at, type)) != NULL; at++) {
        if ((at == types || at[-1] == ' ') && (at[size] == ' ' || at[size] == '\0')) {
            return true;
        }
    }
    return false;
}

static bool both_among(const struct ls_alter_column *c, const char *types)
{
    return is_among(c->type, types) && is_among(c->source->type, types);
}

enum ls_alter_conversion ls_alter_conversion(const struct ls_alter_column *c)
{
    if (strcmp(c->full_type, c->source->full_type) == 0 &&
        strcmp(c->collation, c->source->collation) == 0) {
        return LS_ALTER_SAME;
    }
    if (both_among(c, "tinyint smallint mediumint int bigint")) {
        return LS_ALTER_NUMBER;
    }
    if (both_among(c, "char varchar tinytext text mediumtext longtext") ||
        both_among(c, "varbinary tinyblob blob mediumblob longblob")) {
        return LS_ALTER_STRING;
    }
    return LS_ALTER_OTHER;
}

/* What ALTER TABLE stores in a new NOT NULL column that has no default; NULL if the server needs no
 * value from us. */
static const char *implicit_value(const struct ls_alter_column *c)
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

    if (c->source != NULL || c->generated || c->counter || c->nullable || c->fallback[0] != '\0') {
        return NULL;
    }
    for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
        if (is_among(c->type, values[i][0])) {
            return values[i][1];
        }
    }
    return "''";
}

void ls_alter_add_targets(struct ls_ctl_buf *sql, const struct ls_alter_plan *p)
{
    const char *comma = "";

    for (size_t i = 0; i < p->changed.column_count; i++) {
        const struct ls_alter_column *c = &p->changed.columns[i];
        if (c->source != NULL || implicit_value(c) != NULL) {
            ls_ctl_buf_sql(sql, "%s`%s`", comma, c->name);
            comma = ", ";
        }
    }
}

void ls_alter_add_values(struct ls_ctl_buf *sql, const struct ls_alter_plan *p, const char *row)
{
    const char *comma = "";

    for (size_t i = 0; i < p->changed.column_count; i++) {
        const struct ls_alter_column *c = &p->changed.columns[i];
        if (c->source != NULL) {
            ls_ctl_buf_sql(sql, "%s%s.`%s`", comma, row, c->source->name);
        } else if (implicit_value(c) != NULL) {
            ls_ctl_buf_add(sql, "%s%s", comma, implicit_value(c));
        } else {
            continue;
        }
        comma = ", ";
    }
}

/* With a new collation, the first comparison uses the index, and the second tells the row's own
 * copy from another row that only the new collation takes for equal. */
void ls_alter_add_match(struct ls_ctl_buf *sql, const struct ls_alter_plan *p, const char *shadow,
                        const char *row)
{
    for (size_t i = 0; i < p->identity->count; i++) {
        const struct ls_alter_column *c = p->identity->parts[i].column, *from = c->source;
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

    for (size_t i = 0; i < json_array_size(r->change.columns); i++) {
        const json_t *pair = json_array_get(r->change.columns, i);
        const char *to = json_string_value(json_array_get(pair, 1));
        json_t *rows = ls_alter_rows(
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
        json_decref(rows);
    }
    return fates;
}

static bool map_column(struct ls_alter_run *r, struct ls_alter_plan *p,
                       const struct ls_alter_column *from, const char *name)
{
    for (size_t i = 0; i < p->changed.column_count; i++) {
        struct ls_alter_column *c = &p->changed.columns[i];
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

static bool map_columns(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    json_t *fates = fold_names(r);
    bool ok = fates != NULL;

    for (size_t i = 0; ok && i < p->original.column_count; i++) {
        const struct ls_alter_column *from = &p->original.columns[i];
        const char *name = json_string_value(json_object_get(fates, from->folded));
        ok = (name != NULL && name[0] == '\0') ||
             map_column(r, p, from, name != NULL ? name : from->folded);
    }
    json_decref(fates);
    return ok;
}

static bool covers(const struct ls_alter_key *key, const struct ls_alter_key *original)
{
    size_t found = 0;

    for (size_t i = 0; i < original->count; i++) {
        for (size_t k = 0; k < key->count; k++) {
            found += key->parts[k].column->source == original->parts[i].column;
        }
    }
    return found == original->count;
}

/* Its values come unchanged from columns that are unique and never NULL in the original. */
static bool identifies(const struct ls_alter_plan *p, const struct ls_alter_key *key)
{
    for (size_t i = 0; i < key->count; i++) {
        const struct ls_alter_column *c = key->parts[i].column;
        if (c->source == NULL || c->source->nullable || ls_alter_conversion(c) == LS_ALTER_OTHER) {
            return false;
        }
    }
    for (size_t i = 0; i < p->original.key_count; i++) {
        if (covers(key, &p->original.keys[i])) {
            return true;
        }
    }
    return false;
}

static bool find_identity(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    if (!ls_alter_has_primary_key(&p->changed)) {
        return REFUSE(r,
                      "the changed table would have no primary key, which replication needs. Add "
                      "one in the same change");
    }
    for (size_t i = 0; i < p->changed.key_count; i++) {
        if (identifies(p, &p->changed.keys[i])) {
            p->identity = &p->changed.keys[i];
            return true;
        }
    }
    return REFUSE(r,
                  "no unique key of the changed table has the values of the present primary key, "
                  "so a row's copy could not be found. Keep its columns in a unique key; "
                  "integers may stay integers, and text may stay text. " LS_ALTER_ALTERNATIVE);
}

static bool check_kind(struct ls_alter_run *r, const struct ls_alter_plan *p)
{
    const struct ls_alter_table *t = &p->original;

    if (strcmp(t->kind, "BASE TABLE") != 0) {
        return REFUSE(r, "it is system-versioned, and a copy would lose its history. " //
                      LS_ALTER_ALTERNATIVE);
    }
    if (strcmp(t->engine, "InnoDB") != 0 || strcmp(p->changed.engine, "InnoDB") != 0) {
        return REFUSE(r, "only InnoDB tables can be copied under writes, not %s. %s",
                      strcmp(t->engine, "InnoDB") != 0 ? t->engine : p->changed.engine,
                      LS_ALTER_ALTERNATIVE);
    }
    if (!ls_alter_has_primary_key(t)) {
        return REFUSE(r,
                      "it has no primary key, by which rows are copied and found. Add one with a "
                      "plain ALTER TABLE, which pauses commits on all nodes while it runs");
    }
    const char *options = strstr(t->definition, "\n) ENGINE=");
    if (options != NULL && strstr(options, " DATA DIRECTORY") != NULL) {
        return REFUSE(r, "it has a DATA DIRECTORY, which a copy would not keep. " //
                      LS_ALTER_ALTERNATIVE);
    }
    return true;
}

static bool check_dependents(struct ls_alter_run *r)
{
    char *trigger = NULL, *key = NULL;
    int ours;
    bool ok =
        ls_alter_triggers(r, r->table, &ours, &trigger) && ls_alter_foreign_key(r, r->table, &key);

    if (ok && key != NULL) {
        ok =
            REFUSE(r,
                   "it is part of the foreign key %s. Cascades fire no triggers, and the key would "
                   "stay with the old table. Drop the key first and add it afterwards with "
                   "foreign_key_checks=0; both are instant. Or use a plain ALTER TABLE",
                   key);
    } else if (ok && trigger != NULL) {
        ok = REFUSE(r,
                    "it has the trigger %s, which cannot move to the new table in the same moment "
                    "as the rename. Drop its triggers first and create them afterwards, or use a "
                    "plain ALTER TABLE",
                    trigger);
    }
    free(trigger);
    free(key);
    return ok;
}

static bool is_timestamp(const char *type)
{
    return strcmp(type, "timestamp") == 0;
}

/* Bounds of a TIMESTAMP key are unambiguous only in UTC, but conversions and defaults must follow
 * the server's zone. */
static bool choose_time_zone(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    const char *zone = ls_ctl_variable(r->node, "time_zone");
    bool key_needs_utc = false, needs_zone = false;

    for (size_t i = 0; i < p->layout.key_count; i++) {
        key_needs_utc = key_needs_utc || is_timestamp(p->layout.columns[p->layout.key[i]].type);
    }
    for (size_t i = 0; i < p->changed.column_count; i++) {
        const struct ls_alter_column *c = &p->changed.columns[i];
        if (c->source != NULL && is_timestamp(c->type) != is_timestamp(c->source->type)) {
            p->converts_time = needs_zone = true;
        } else if (c->source == NULL && strchr(c->fallback, '(') != NULL) {
            needs_zone = needs_zone || is_among(c->type, "date time datetime");
        }
    }
    if (strcmp(zone, "SYSTEM") == 0) {
        zone = ls_ctl_variable(r->node, "system_time_zone");
    }
    if (key_needs_utc && needs_zone && !is_among(zone, "UTC +00:00")) {
        return REFUSE(r,
                      "its primary key has a TIMESTAMP, which must be read in UTC, and the change "
                      "depends on the server's time zone. " LS_ALTER_ALTERNATIVE);
    }
    return !key_needs_utc || ls_ctl_chunks_session(r->node) ||
           ls_alter_failed(r, "set the time zone");
}

bool ls_alter_plan_copy(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    if (!check_kind(r, p) || !check_dependents(r)) {
        return false;
    }
    if (!ls_ctl_layout_read(r->node, r->db, r->table, &p->layout)) {
        return ls_alter_failed(r, "read the table's definition");
    }
    if (!p->layout.key_unique) {
        return REFUSE(r,
                      "its primary key has a column prefix or mixes ASC and DESC, so it cannot be "
                      "read in small ranges. " LS_ALTER_ALTERNATIVE);
    }
    return map_columns(r, p) && find_identity(r, p) && choose_time_zone(r, p);
}

void ls_alter_plan_free(struct ls_alter_plan *p)
{
    ls_alter_table_free(&p->original);
    ls_alter_table_free(&p->changed);
    ls_ctl_layout_free(&p->layout);
    *p = (struct ls_alter_plan){0};
}
