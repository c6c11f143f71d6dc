/* Follows foreign keys from the altered table; see related_tables.h. */
#include "plugin/ctl/cmd/alter/related_tables.h"

#include "plugin/ctl/cmd/alter/table.h"
#include "plugin/ctl/schema/foreign_keys.h"

#include <string.h>

static bool is_table(const json_t *pair, const char *db, const char *table)
{
    return strcmp(json_string_value(json_array_get(pair, 0)), db) == 0 &&
           strcmp(json_string_value(json_array_get(pair, 1)), table) == 0;
}

static void add(json_t *tables, const char *db, const char *table)
{
    LS_EACH_JSON (item, tables) {
        if (is_table(item, db, table)) {
            return;
        }
    }
    json_array_append_new(tables, json_pack("[oo]", ls_ctl_json_text(db), ls_ctl_json_text(table)));
}

static bool is_end(const json_t *pair, const json_t *key, enum ls_key_end end)
{
    return is_table(pair, ls_foreign_key_db(key, end), ls_foreign_key_table(key, end));
}

enum relatives { CHILDREN, PARENTS, CASCADING_PARENTS };

static void add_relatives(json_t *tables, const json_t *keys, size_t at, enum relatives which)
{
    enum ls_key_end far = which == CHILDREN ? LS_KEY_CHILD : LS_KEY_PARENT;

    LS_EACH_JSON (key, keys) {
        if (is_end(json_array_get(tables, at), key, !far) &&
            (which != CASCADING_PARENTS || ls_ctl_json_number(key, "rule", 1) != 0)) {
            add(tables, ls_foreign_key_db(key, far), ls_foreign_key_table(key, far));
        }
    }
}

static void add_cascades(json_t *tables, const json_t *keys)
{
    for (size_t at = 0; at < json_array_size(tables); at++) { /* it grows */
        add_relatives(tables, keys, at, CASCADING_PARENTS);
    }
}

static void add_neighbours_of_children(json_t *tables, const json_t *keys, size_t count)
{
    LS_EACH_JSON (key, keys) {
        for (size_t at = 1; is_end(json_array_get(tables, 0), key, LS_KEY_PARENT) && at < count;
             at++) {
            if (is_end(json_array_get(tables, at), key, LS_KEY_CHILD)) {
                add_relatives(tables, keys, at, PARENTS);
                add_relatives(tables, keys, at, CHILDREN);
            }
        }
    }
}

/* The fence refuses every write-set with a key of its tables, also that of a foreign key check. */
static json_t *find_affected(json_t *fenced, const json_t *keys)
{
    json_t *tables = json_copy(fenced);

    for (size_t at = 0; at < json_array_size(fenced); at++) {
        add_relatives(tables, keys, at, PARENTS);
        add_relatives(tables, keys, at, CHILDREN);
    }
    add_cascades(tables, keys);
    return tables;
}

static void add_parents(const struct ls_alter_run *r, json_t *tables, const json_t *keys)
{
    LS_EACH_JSON (named, r->change.parents) {
        const char *first = json_string_value(json_array_get(named, 0));
        const char *second = json_string_value(json_array_get(named, 1));
        add(tables, second != NULL ? first : r->db, second != NULL ? second : first);
    }
    add_relatives(tables, keys, 0, PARENTS);
}

json_t *ls_alter_related_locked(struct ls_alter_run *r, bool copies)
{
    json_auto_t *keys = ls_alter_foreign_keys(r);

    if (keys == NULL) {
        return NULL;
    }
    json_t *tables = json_array();
    add(tables, r->db, r->table);
    if (copies) {
        add_parents(r, tables, keys);
    }
    return tables;
}

bool ls_alter_related_find(struct ls_alter_run *r, struct ls_alter_related *out)
{
    json_auto_t *keys = ls_alter_foreign_keys(r);

    if (keys == NULL) {
        return false;
    }
    json_t *tables = out->tables = json_array();
    add(tables, r->db, r->table);
    add_parents(r, tables, keys);
    add_cascades(tables, keys);
    add_relatives(tables, keys, 0, CHILDREN);
    out->fenced = json_array_size(tables);
    out->affected = find_affected(tables, keys);
    add_neighbours_of_children(tables, keys, out->fenced);
    add_cascades(tables, keys);
    return true;
}
