/* Parses the names of databases and tables, as people type them. */
#include "plugin/ctl/compare/targets.h"

#include "plugin/ctl/cli/names.h"
#include "plugin/ctl/cli/output.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

enum ls_ctl_exit ls_verify_targets_parse(const struct ls_ctl_list *arguments,
                                         struct ls_verify_targets *out)
{
    out->at = ls_alloc((arguments->count + 1) * sizeof(*out->at));
    out->count = arguments->count;
    for (size_t i = 0; i < arguments->count; i++) {
        out->at[i].argument = arguments->items[i];
        if (!ls_ctl_split_name(arguments->items[i], &out->at[i].db, &out->at[i].table)) {
            return ls_ctl_fail(LS_CTL_USAGE,
                               "'%s' is not DB or DB.TABLE. Put a name that contains a dot in "
                               "backticks",
                               arguments->items[i]);
        }
    }
    return LS_CTL_OK;
}

void ls_verify_targets_free(struct ls_verify_targets *all)
{
    for (size_t i = 0; i < all->count; i++) {
        free(all->at[i].db);
        free(all->at[i].table);
    }
    free(all->at);
    *all = (struct ls_verify_targets){};
}

bool ls_verify_targets_have(const struct ls_verify_targets *all, const json_t *object)
{
    const char *kind = ls_ctl_json_get(object, "kind");
    bool is_table = strcmp(kind, "table") == 0 || strcmp(kind, "view") == 0;

    for (const struct ls_verify_target *t = all->at; t < all->at + all->count; t++) {
        if (strcmp(t->db, ls_ctl_json_get(object, "db")) == 0 &&
            (t->table == NULL ||
             (is_table && strcmp(t->table, ls_ctl_json_get(object, "name")) == 0))) {
            return true;
        }
    }
    return false;
}

bool ls_verify_targets_name(const struct ls_verify_targets *all, const char *db, const char *table)
{
    for (const struct ls_verify_target *t = all->at; t < all->at + all->count; t++) {
        if (strcmp(t->db, db) == 0 &&
            (table == NULL || (t->table != NULL && strcmp(t->table, table) == 0))) {
            return true;
        }
    }
    return false;
}

#define ROOM 500 /* bytes of the state that the rest of it leaves */

void ls_verify_excluded_put(json_t *state, const struct ls_verify_targets *excluded)
{
    json_auto_t *list = json_array();

    json_object_del(state, "excluded");
    json_object_del(state, "excluded_more");
    for (size_t i = 0; i < excluded->count; i++) {
        json_array_append_new(list, ls_ctl_json_text(excluded->at[i].argument));
        if (json_dumpb(list, NULL, 0, JSON_COMPACT | JSON_ENSURE_ASCII) > ROOM) {
            json_array_remove(list, json_array_size(list) - 1);
            json_object_set_new(state, "excluded_more", json_true());
        }
    }
    if (json_array_size(list) > 0) {
        json_object_set(state, "excluded", list);
    }
}

bool ls_verify_excluded_get(const json_t *state, struct ls_verify_targets *out)
{
    const json_t *list = json_object_get(state, "excluded");

    *out = (struct ls_verify_targets){ls_alloc((json_array_size(list) + 1) * sizeof(*out->at)), 0};
    LS_EACH_JSON (item, list) {
        struct ls_verify_target *t = &out->at[out->count];

        t->argument = json_string_value(item);
        out->count += t->argument != NULL && ls_ctl_split_name(t->argument, &t->db, &t->table);
    }
    return out->count == json_array_size(list) && json_object_get(state, "excluded_more") == NULL;
}
