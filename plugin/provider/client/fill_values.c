/* Reads the columns of each foreign key from the row events. */
#include "plugin/provider/client/fill_values.h"

#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"
#include "plugin/provider/order/trx.h"

#include "plugin/binlog/row_changes.h"

#include <stdlib.h>

struct collection {
    const struct ls_fk_end *end;
    struct ls_fill_set *set;
};

static void add_value(void *ctx, const struct ls_piece *cells)
{
    const struct collection *c = ctx;

    ls_fill_set_add(c->set, (struct ls_parent_value){c->end->parent,
                                                     cells != NULL ? ls_link_value(c->end, cells)
                                                                   : LS_FILL_ANY});
}

static void collect(const struct ls_fk_end *end, const struct ls_row_event *e,
                    struct ls_fill_set *set)
{
    const struct ls_column_values wanted = {.columns = end->is_parent ? end->parent_columns
                                                                      : end->child_columns,
                                            .count = end->count,
                                            .of_new_rows = !end->is_parent,
                                            .fn = add_value,
                                            .ctx = &(struct collection){end, set}};

    ls_row_values_each(&e->map, &e->event, &wanted);
}

void ls_fill_values_of_event(const struct ls_table_traits *table, const struct ls_row_event *e,
                             const struct ls_table_write *write, struct ls_fill_set *removed,
                             struct ls_fill_set *filled)
{
    const bool removes = ls_write_removes_parent(table, write);
    struct ls_fk_end *ends = NULL;
    size_t count = 0;

    if (!ls_own_session_known()) {
        return; /* no foreign key can ever be read: the server's keys remain, as with Galera */
    }
    if (!removes && table->links.known && !ls_write_fills(table->links.to_parents, write)) {
        return;
    }
    if (!table->links.known || !ls_foreign_keys_ends(table->name, &ends, &count)) {
        ls_fill_set_add(
            e->deletes ? removed : filled,
            (struct ls_parent_value){e->deletes ? table->name : LS_FILL_ANY, LS_FILL_ANY});
        return;
    }
    for (const struct ls_fk_end *end = ends; end < ends + count; end++) {
        const bool is_repeat = end > ends && ls_fk_ends_are_alike(end, end - 1);

        if (end->is_parent ? removes && !is_repeat : ls_write_fills(end->kind, write)) {
            collect(end, e, end->is_parent ? removed : filled);
        }
    }
    free(ends);
}

static bool has_written_parent(const struct ls_trx_rows *rows, const struct ls_fk_end *ends,
                               size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (!ends[i].is_parent && ls_trx_rows_have_table(rows, ends[i].parent)) {
            return true;
        }
    }
    return false;
}

void ls_fill_values_of_cascades(const struct ls_trx_rows *rows, struct ls_fill_set *removed,
                                struct ls_fill_set *filled)
{
    for (size_t t = 0; t < rows->table_count && ls_own_session_known(); t++) {
        struct ls_fk_end *ends = NULL;
        size_t count = 0;

        if (!ls_foreign_keys_ends(rows->tables[t], &ends, &count)) {
            ls_fill_set_add(removed, (struct ls_parent_value){rows->tables[t], LS_FILL_ANY});
        }
        count = has_written_parent(rows, ends, count) ? count : 0;
        for (size_t i = 0; i < count; i++) {
            if (ends[i].is_parent || (filled != NULL && ends[i].kind == LS_LINK_TO_MANY)) {
                ls_fill_set_add(ends[i].is_parent ? removed : filled,
                                (struct ls_parent_value){ends[i].parent, LS_FILL_ANY});
            }
        }
        free(ends);
    }
}
