/* See cascades.h. */
#include "plugin/ctl/cmd/undo/cascades.h"

#include "plugin/ctl/schema/ddl_effect.h"
#include "plugin/ctl/schema/foreign_keys.h"

#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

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

    for (size_t i = 0; i < json_array_size(keys); i++) {
        if (strcmp(ls_ctl_json_get(json_array_get(keys, i), "parent_db"), db) == 0 &&
            strcmp(ls_ctl_json_get(json_array_get(keys, i), "parent"), child) == 0) {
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
        const struct ls_sql_text *sql = &schema->statements[i].sql;

        if (ls_words_has(sql, "REFERENCES") && ls_words_may_change(sql, t->db, t->name)) {
            return true;
        }
    }
    return false;
}

static void add_guard(struct ls_ctl_buf *b, const json_t *keys, size_t first, size_t end)
{
    const json_t *key = json_array_get(keys, first);

    ls_ctl_buf_sql(b, " AND (SELECT 1 FROM `%s`.`%s` child WHERE 1", ls_ctl_json_get(key, "db"),
                   ls_ctl_json_get(key, "child"));
    for (size_t i = first; i < end; i++) {
        key = json_array_get(keys, i);
        ls_ctl_buf_sql(b, " AND child.`%s` = parent.`%s`", ls_ctl_json_get(key, "child_col"),
                       ls_ctl_json_get(key, "col"));
    }
    ls_ctl_buf_add(b, " LIMIT 1 LOCK IN SHARE MODE) IS NULL");
}

/* The key whose columns are the rows from `first` to before `end`. */
static void check_key(struct ls_undo_plan *p, const struct ls_schema *schema, const json_t *keys,
                      size_t first, size_t end)
{
    const json_t *key = json_array_get(keys, first);
    struct ls_undo_table *t =
        ls_undo_find_table(p, ls_ctl_json_get(key, "parent_db"), ls_ctl_json_get(key, "parent"));
    int64_t rule = ls_ctl_json_number(key, "rule", LS_KEY_ON_DELETE | LS_KEY_ON_UPDATE);
    bool updated = false;

    if (t == NULL || (!t->taken && !may_reach_named(p, keys, key))) {
        return;
    }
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
        add_guard(&t->guards[LS_ROW_INSERT], keys, first, end);
    }
    /* Children that have followed an UPDATE follow its undo too. */
    if (on_update && (!update_ran || (rule & LS_KEY_ON_UPDATE_SET_NULL) != 0)) {
        add_guard(&t->guards[LS_ROW_UPDATE], keys, first, end);
    }
}

/* A table loses a key also when it is dropped, or swapped for a copy. None of these statements
 * names the key's parent. */
static bool may_lose_key(const struct ls_sql_text *sql, const char *db, const char *table)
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

enum ls_rc ls_undo_check_cascades(struct ls_undo_plan *p, struct ls_schema *schema,
                                  struct ls_error *err)
{
    json_auto_t *keys = ls_foreign_keys_cascading(schema->node);

    if (keys == NULL) {
        return ls_error_set(err, LS_E_IO, "cannot read the foreign keys: %.300s",
                            schema->node->error);
    }
    enum ls_rc rc = ls_schema_catch_up(schema, err);
    for (size_t first = 0, end; rc == LS_OK && first < json_array_size(keys); first = end) {
        end = first + (size_t)ls_ctl_json_number(json_array_get(keys, first), "size", 1);
        check_key(p, schema, keys, first, end);
    }
    check_lost_keys(p, schema);
    return rc;
}
