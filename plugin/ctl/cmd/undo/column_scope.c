/* See column_scope.h. */
#include "plugin/ctl/cmd/undo/column_scope.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/hash.h"

#include <inttypes.h>
#include <stdio.h>

static void add_tie(struct ls_undo_table *t, const char *text, size_t result)
{
    const struct ls_logged_sql sql = {text, strlen(text), ""};
    bool *inputs = ls_alloc(t->column_count * sizeof(*inputs));

    for (size_t i = 0; i < t->columns.count; i++) {
        inputs[i] = ls_words_may_name(&sql, t->columns.at[i].name);
    }
    t->ties = ls_resize_array(t->ties, t->tie_count + 1, sizeof(*t->ties));
    t->ties[t->tie_count++] = (struct ls_undo_tie){inputs, result};
}

void ls_undo_scope_prepare(struct ls_undo_table *t, const json_t *checks)
{
    for (size_t i = 0; i < t->column_count; i++) {
        const struct ls_table_column *column = ls_column_at(&t->columns, i);

        if (column == NULL) { /* the hidden column of a hash index */
            t->traits[i] = LS_UNDO_GENERATED;
        } else if (column->generated) {
            t->traits[i] = LS_UNDO_GENERATED;
            add_tie(t, column->expression, i);
        } else if (column->in_key) {
            t->traits[i] = LS_UNDO_KEY;
        } else if (column->follows_update) {
            t->traits[i] = LS_UNDO_STAMP;
        }
        t->has[t->traits[i]] = true;
    }
    LS_EACH_JSON (check, checks) {
        add_tie(t, ls_ctl_json_get(check, "expression"), SIZE_MAX);
    }
}

/* An expression reads only generated columns that come before it. So one pass finds the
 * expressions whose result can change, and one backwards finds all that they read. */
static void add_tied(const struct ls_undo_table *t, bool *scope)
{
    LS_AUTO bool *affected = ls_alloc(t->tie_count * sizeof(*affected));

    for (size_t k = 0; k < t->tie_count; k++) {
        for (size_t i = 0; i < t->column_count; i++) {
            affected[k] |= scope[i] && t->ties[k].inputs[i];
        }
        if (t->ties[k].result != SIZE_MAX) {
            scope[t->ties[k].result] = affected[k];
        }
    }
    for (size_t k = t->tie_count; k-- > 0;) {
        bool needed = affected[k] || (t->ties[k].result != SIZE_MAX && scope[t->ties[k].result]);

        for (size_t i = 0; needed && i < t->column_count; i++) {
            scope[i] |= t->ties[k].inputs[i];
        }
    }
}

void ls_undo_scope(const struct ls_undo_table *t, const struct ls_value *before,
                   const struct ls_value *after, bool keeps_stamps, bool *scope)
{
    bool changed[LS_UNDO_TRAITS] = {};

    for (size_t i = 0; i < t->column_count; i++) {
        scope[i] = t->traits[i] != LS_UNDO_GENERATED && !ls_values_equal(&before[i], &after[i]);
        changed[t->traits[i]] |= scope[i];
    }
    bool whole = !t->has[LS_UNDO_KEY] || changed[LS_UNDO_KEY] ||
                 !(changed[LS_UNDO_PLAIN] || changed[LS_UNDO_STAMP]);
    for (size_t i = 0; i < t->column_count; i++) {
        bool kept = keeps_stamps && changed[LS_UNDO_PLAIN] && t->traits[i] == LS_UNDO_STAMP;

        scope[i] = whole || (scope[i] && !kept);
    }
    if (!whole && t->tie_count > 0) {
        add_tied(t, scope);
    }
    for (size_t i = 0; i < t->column_count; i++) {
        scope[i] |= t->traits[i] == LS_UNDO_KEY;
    }
}

struct ls_ctl_short ls_undo_row_name(const struct ls_undo_table *t, const struct ls_value *image)
{
    uint64_t hash = (uintptr_t)t;
    struct ls_ctl_short name;

    for (size_t i = 0; i < t->column_count; i++) {
        if (t->has[LS_UNDO_KEY] ? t->traits[i] == LS_UNDO_KEY : t->traits[i] != LS_UNDO_GENERATED) {
            bool set = image[i].state == LS_VALUE_SET;

            hash =
                ls_hash64_seeded(set ? image[i].bytes : NULL, set ? image[i].size : 0, hash + set);
        }
    }
    snprintf(name.text, sizeof(name.text), "%016" PRIx64, hash);
    return name;
}
