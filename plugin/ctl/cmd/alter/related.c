/* Follows foreign keys from the altered table; see related.h. */
#include "plugin/ctl/cmd/alter/related.h"

#include "plugin/ctl/cmd/alter/table.h"

#include <string.h>

static bool is_table(const json_t *pair, const char *db, const char *table)
{
    return strcmp(json_string_value(json_array_get(pair, 0)), db) == 0 &&
           strcmp(json_string_value(json_array_get(pair, 1)), table) == 0;
}

static void add(json_t *tables, const char *db, const char *table)
{
    for (size_t i = 0; i < json_array_size(tables); i++) {
        if (is_table(json_array_get(tables, i), db, table)) {
            return;
        }
    }
    json_array_append_new(tables, json_pack("[oo]", ls_ctl_json_text(db), ls_ctl_json_text(table)));
}

static bool is_child(const json_t *pair, const json_t *key)
{
    return is_table(pair, ls_ctl_json_get(key, "db"), ls_ctl_json_get(key, "child"));
}

static void add_parents(json_t *tables, const json_t *keys, size_t at, bool only_cascading)
{
    const json_t *key;
    size_t i;

    json_array_foreach(keys, i, key)
    {
        if (is_child(json_array_get(tables, at), key) &&
            (!only_cascading || ls_ctl_json_number(key, "rule", 1) != 0)) {
            add(tables, ls_ctl_json_get(key, "parent_db"), ls_ctl_json_get(key, "parent"));
        }
    }
}

static bool is_parent(const json_t *pair, const json_t *key)
{
    return is_table(pair, ls_ctl_json_get(key, "parent_db"), ls_ctl_json_get(key, "parent"));
}

static void add_children(json_t *tables, const json_t *keys, size_t at)
{
    const json_t *key;
    size_t i;

    json_array_foreach(keys, i, key)
    {
        if (is_parent(json_array_get(tables, at), key)) {
            add(tables, ls_ctl_json_get(key, "db"), ls_ctl_json_get(key, "child"));
        }
    }
}

static void add_cascades(json_t *tables, const json_t *keys)
{
    for (size_t at = 0; at < json_array_size(tables); at++) { /* it grows */
        add_parents(tables, keys, at, true);
    }
}

static void add_neighbours_of_children(json_t *tables, const json_t *keys, size_t count)
{
    const json_t *key;
    size_t i;

    json_array_foreach(keys, i, key)
    {
        for (size_t at = 1; is_parent(json_array_get(tables, 0), key) && at < count; at++) {
            if (is_child(json_array_get(tables, at), key)) {
                add_parents(tables, keys, at, false);
                add_children(tables, keys, at);
            }
        }
    }
}

/* The fence refuses every write-set with a key of its tables, also that of a foreign key check. */
static json_t *find_affected(json_t *fenced, const json_t *keys)
{
    json_t *tables = json_copy(fenced);

    for (size_t at = 0; at < json_array_size(fenced); at++) {
        add_parents(tables, keys, at, false);
        add_children(tables, keys, at);
    }
    add_cascades(tables, keys);
    return tables;
}

bool ls_alter_related_find(struct ls_alter_run *r, struct ls_alter_related *out)
{
    json_auto_t *keys = ls_alter_foreign_keys(r);
    const json_t *named;
    size_t i;

    if (keys == NULL) {
        return false;
    }
    json_t *tables = out->tables = json_array();
    add(tables, r->db, r->table);
    json_array_foreach(r->change.parents, i, named)
    {
        const char *first = json_string_value(json_array_get(named, 0));
        const char *second = json_string_value(json_array_get(named, 1));
        add(tables, second != NULL ? first : r->db, second != NULL ? second : first);
    }
    add_parents(tables, keys, 0, false);
    add_cascades(tables, keys);
    add_children(tables, keys, 0);
    out->fenced = json_array_size(tables);
    out->affected = find_affected(tables, keys);
    add_neighbours_of_children(tables, keys, out->fenced);
    add_cascades(tables, keys);
    return true;
}
