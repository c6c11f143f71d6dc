/* See excluded.h. */
#include "plugin/ctl/compare/excluded.h"

#include "plugin/ctl/cli/names.h"
#include "plugin/ctl/cli/text.h"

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

    *out =
        (struct ls_verify_targets){ls_ctl_alloc((json_array_size(list) + 1) * sizeof(*out->at)), 0};
    for (size_t i = 0; i < json_array_size(list); i++) {
        struct ls_verify_target *t = &out->at[out->count];

        t->argument = json_string_value(json_array_get(list, i));
        out->count += t->argument != NULL && ls_ctl_split_name(t->argument, &t->db, &t->table);
    }
    return out->count == json_array_size(list) && json_object_get(state, "excluded_more") == NULL;
}
