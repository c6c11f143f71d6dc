/* Follows foreign keys from the altered table; see related.h. */
#include "plugin/ctl/alter/related.h"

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

json_t *ls_alter_related(struct ls_alter_run *r)
{
    json_t *keys = ls_alter_rows(
        r, "look for foreign keys",
        "SELECT CONSTRAINT_SCHEMA AS db, TABLE_NAME AS name, UNIQUE_CONSTRAINT_SCHEMA AS "
        "parent_db, "
        "REFERENCED_TABLE_NAME AS parent, CONCAT(UPDATE_RULE, DELETE_RULE) REGEXP 'CASCADE|SET' AS "
        "cascades FROM information_schema.REFERENTIAL_CONSTRAINTS");
    json_t *tables = keys != NULL ? json_array() : NULL;
    const json_t *key;
    size_t i;

    if (tables == NULL) {
        return NULL;
    }
    add(tables, r->db, r->table);
    json_array_foreach(r->change.parents, i, key)
    {
        const char *first = json_string_value(json_array_get(key, 0));
        const char *second = json_string_value(json_array_get(key, 1));
        add(tables, second != NULL ? first : r->db, second != NULL ? second : first);
    }
    for (size_t at = 0; at < json_array_size(tables); at++) { /* it grows */
        json_array_foreach(keys, i, key)
        {
            if (is_table(json_array_get(tables, at), ls_ctl_json_get(key, "db"),
                         ls_ctl_json_get(key, "name")) &&
                (at == 0 || ls_ctl_json_number(key, "cascades", 1) != 0)) {
                add(tables, ls_ctl_json_get(key, "parent_db"), ls_ctl_json_get(key, "parent"));
            }
        }
    }
    json_array_foreach(keys, i, key)
    {
        if (is_table(json_array_get(tables, 0), ls_ctl_json_get(key, "parent_db"),
                     ls_ctl_json_get(key, "parent"))) {
            add(tables, ls_ctl_json_get(key, "db"), ls_ctl_json_get(key, "name"));
        }
    }
    json_decref(keys);
    return tables;
}
