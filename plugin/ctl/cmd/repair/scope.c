/* See scope.h. */
#include "plugin/ctl/cmd/repair/scope.h"

#include "plugin/ctl/compare/definitions.h"
#include "plugin/ctl/compare/excluded.h"
#include "plugin/ctl/compare/known_differences.h"

#include <string.h>

void ls_repair_scope_read(struct ls_repair_scope *s, struct ls_verify *v)
{
    s->scrub = ls_verify_job(v, "scrub");
    s->excludes_more = !ls_verify_excluded_get(s->scrub, &s->excluded);
    s->left_out = json_array();
}

void ls_repair_scope_free(struct ls_repair_scope *s)
{
    ls_verify_targets_free(&s->targets);
    ls_verify_targets_free(&s->excluded);
    json_decref(s->scrub);
    json_decref(s->left_out);
}

bool ls_repair_scope_covers(const struct ls_repair_scope *s, const json_t *object)
{
    const char *db = ls_ctl_json_get(object, "db");

    return s->targets.count > 0
               ? ls_verify_targets_have(&s->targets, object)
               : (strcmp(db, "mysql") != 0 && strcmp(db, "sys") != 0) ||
                     ls_verify_is_system_table(db, ls_ctl_json_get(object, "name"));
}

/* With NULL: any target is in that database. */
static bool has_target(const struct ls_repair_scope *s, const char *db, const char *table)
{
    for (const struct ls_verify_target *t = s->targets.at; t < s->targets.at + s->targets.count;
         t++) {
        if (strcmp(t->db, db) == 0 &&
            (table == NULL || (t->table != NULL && strcmp(t->table, table) == 0))) {
            return true;
        }
    }
    return false;
}

bool ls_repair_scope_names(const struct ls_repair_scope *s, const json_t *table)
{
    return has_target(s, ls_ctl_json_get(table, "db"), ls_ctl_json_get(table, "name"));
}

static void note_left_out(struct ls_repair_scope *s, const char *argument)
{
    for (size_t i = 0; i < json_array_size(s->left_out); i++) {
        if (strcmp(json_string_value(json_array_get(s->left_out, i)), argument) == 0) {
            return;
        }
    }
    json_array_append_new(s->left_out, ls_ctl_json_text(argument));
}

bool ls_repair_scope_excludes(struct ls_repair_scope *s, const json_t *object)
{
    for (struct ls_verify_target *e = s->excluded.at; e < s->excluded.at + s->excluded.count; e++) {
        if (ls_verify_targets_have(&(struct ls_verify_targets){e, 1}, object) &&
            !has_target(s, e->db, e->table)) {
            note_left_out(s, e->argument);
            return true;
        }
    }
    return false;
}
