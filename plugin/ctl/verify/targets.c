/* Parses the names of databases and tables, as people type them. */
#include "plugin/ctl/verify/targets.h"

#include "plugin/ctl/frame/output.h"

#include <stdlib.h>
#include <string.h>

/* Cuts off a name, bare up to the next dot or in backticks. NULL: it is empty or not closed. */
static char *take_name(const char **cursor)
{
    struct ls_ctl_buf name = {0};
    const char *at = *cursor;
    bool quoted = *at == '`';

    for (at += quoted; *at != '\0' && (quoted ? *at != '`' || at[1] == '`' : *at != '.'); at++) {
        at += quoted && *at == '`';
        ls_ctl_buf_bytes(&name, at, 1);
    }
    if (quoted && *at++ != '`') {
        ls_ctl_buf_free(&name);
        return NULL;
    }
    *cursor = at;
    return name.text;
}

static bool parse_target(const char *text, struct ls_verify_target *t)
{
    t->argument = text;
    t->db = take_name(&text);
    if (t->db != NULL && *text == '.') {
        text++;
        t->table = take_name(&text);
        return t->table != NULL && *text == '\0';
    }
    return t->db != NULL && *text == '\0';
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
