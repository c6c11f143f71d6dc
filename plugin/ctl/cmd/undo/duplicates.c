/* See duplicates.h. Only the rows that the range has written are counted, so memory does not grow
 * with the later writes. */
#include "plugin/ctl/cmd/undo/duplicates.h"

#include "plugin/ctl/archive/log/changes.h"
#include "plugin/ctl/cmd/undo/column_scope.h"
#include "wsrep/base/alloc.h"

struct counting {
    struct ls_undo_plan *plan;
    bool is_later; /* than the range */
    struct ls_value image[LS_COLUMNS_MAX];
};

static bool can_have_duplicates(const struct ls_undo_table *t)
{
    return t != NULL && t->taken && !t->has[LS_UNDO_KEY] &&
           t->rows[LS_ROW_INSERT] + t->rows[LS_ROW_UPDATE] > 0;
}

/* `step` is 1 for an image that is written, and -1 for one that is taken away. */
static void count_image(struct counting *c, const struct ls_undo_table *t, int step)
{
    const struct ls_ctl_short name = ls_undo_row_name(t, c->image);
    json_t *count = json_object_get(c->plan->copies, name.text);

    if (count != NULL && c->is_later) {
        json_integer_set(count, json_integer_value(count) + step);
    } else if (count == NULL && !c->is_later && step > 0) {
        json_object_set_new(c->plan->copies, name.text, json_integer(0));
    }
}

static enum ls_rc count_change(void *ctx, const struct ls_change *change, struct ls_error *err)
{
    struct counting *c = ctx;
    const struct ls_table_map *map = change->map;
    const struct ls_undo_table *t =
        map != NULL ? ls_undo_find_table(c->plan, map->db, map->name) : NULL;
    struct ls_rows rows = change->rows;

    /* DDL that has dropped a column since the checks refuses the undo later. */
    if (!can_have_duplicates(t) || map->count < t->columns.count) {
        return LS_OK;
    }
    for (unsigned i = 0; ls_reader_left(&rows.rest) > 0; i++) {
        const bool is_new = rows.kind == LS_ROW_UPDATE && i % 2 == 1;

        if (!ls_rows_next_image(&rows, map, is_new, c->image)) {
            return ls_error_set(err, LS_E_CORRUPT, "later rows of %s.%s cannot be decoded", t->db,
                                t->name);
        }
        count_image(c, t, is_new || rows.kind == LS_ROW_INSERT ? 1 : -1);
    }
    return LS_OK;
}

enum ls_rc ls_undo_duplicates_count(struct ls_undo_plan *p, const struct ls_source *source,
                                    struct ls_schema *schema, struct ls_error *err)
{
    LS_AUTO_BY(ls_history_close) struct ls_history h = {};
    bool is_needed = false;
    enum ls_rc rc;

    for (size_t i = 0; i < p->table_count; i++) {
        is_needed = is_needed || can_have_duplicates(p->tables[i]);
    }
    if (!is_needed) {
        return LS_OK;
    }
    LS_TRY(ls_schema_catch_up(schema, err));
    LS_TRY(ls_history_open(&h, source->dir, source->key_file, err));
    LS_TRY(ls_history_seek(&h, p->first - 1, err));
    h.upto = schema->history.upto;
    p->copies = json_object();
    LS_AUTO struct counting *c = ls_alloc(sizeof(*c));
    c->plan = p;
    while ((rc = ls_history_next_patiently(&h, err)) == LS_OK) {
        c->is_later = h.transaction.seqno > p->last;
        LS_TRY(ls_changes_each(&h, count_change, c, err));
    }
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

bool ls_undo_duplicates_are_fewer(const struct ls_undo_plan *p, const struct ls_undo_table *t,
                                  const struct ls_value *image)
{
    return can_have_duplicates(t) &&
           json_integer_value(json_object_get(p->copies, ls_undo_row_name(t, image).text)) < 0;
}
