/* Parses the names of databases and tables, as people type them. */
#include "plugin/ctl/compare/targets.h"

#include "plugin/ctl/cli/names.h"
#include "plugin/ctl/cli/output.h"

#include <stdlib.h>
#include <string.h>

static bool parse_target(const char *text, struct ls_verify_target *t)
{
    t->argument = text;
    return ls_ctl_split_name(text, &t->db, &t->table);
}

enum ls_ctl_exit ls_verify_targets_parse(const struct ls_ctl_list *arguments,
                                         struct ls_verify_targets *out)
{
    out->at = ls_ctl_alloc((arguments->count + 1) * sizeof(*out->at));
    out->count = arguments->count;
    for (size_t i = 0; i < arguments->count; i++) {
        if (!parse_target(arguments->items[i], &out->at[i])) {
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
    *all = (struct ls_verify_targets){0};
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
