/* Each statement's table maps come before its rows, and are written again for each fragment. */
#include "plugin/provider/mariadb/formats/row_hashes.h"

#include "plugin/binlog/rows.h"

#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

struct table {
    uint64_t id;
    struct ls_binlog_event map;
    struct ls_piece names[2];
    size_t keys;
};

struct walk {
    const struct ls_row_hash_visitor *visitor;
    struct table *tables; /* of the current statement, if they have such keys */
    size_t table_count;
    struct ls_table_map map;
    struct ls_value images[2][LS_COLUMNS_MAX];
};

static void note_table(struct walk *w, const struct ls_binlog_event *e)
{
    struct ls_reader r = ls_reader_init(e->bytes, e->size);
    struct table t = {.id = ls_event_table_id(e), .map = *e};

    t.keys = ls_table_maps_next(&r, t.names) ? w->visitor->count(w->visitor->ctx, t.names) : 0;
    if (t.keys > 0) {
        w->tables = ls_resize(w->tables, (w->table_count + 1) * sizeof(t));
        w->tables[w->table_count++] = t;
    }
}

static void report(struct walk *w, const struct table *t, size_t key, const struct ls_value *v)
{
    if (v->state == LS_VALUE_SET && v->size == LS_ROW_HASH_SIZE) {
        w->visitor->found(w->visitor->ctx, t->names, key, v->bytes);
    }
}

static bool read_row(struct walk *w, const struct table *t, struct ls_rows *rows)
{
    const bool updates = rows->kind == LS_ROW_UPDATE;

    if (!ls_rows_next_image(rows, &w->map, 0, w->images[0]) ||
        (updates && !ls_rows_next_image(rows, &w->map, 1, w->images[1]))) {
        return false;
    }
    for (size_t key = 0; key < t->keys; key++) {
        const size_t column = w->map.count - t->keys + key;
        const struct ls_value *first = &w->images[0][column], *second = &w->images[1][column];

        if (!updates) {
            report(w, t, key, first);
        } else if (first->state == LS_VALUE_ABSENT || !ls_values_equal(first, second)) {
            report(w, t, key, first);
            report(w, t, key, second);
        }
    }
    return true;
}

static void read_rows(struct walk *w, const struct table *t, struct ls_rows *rows)
{
    size_t size = 0;
    void *inflated = rows->compressed ? ls_events_inflate(&rows->rest, &size) : NULL;
    bool ok = (inflated != NULL || !rows->compressed) && ls_table_map_read(&t->map, &w->map) &&
              w->map.count > t->keys;

    if (inflated != NULL) {
        rows->rest = ls_reader_init(inflated, size);
    }
    while (ok && ls_reader_left(&rows->rest) > 0) {
        ok = read_row(w, t, rows);
    }
    free(inflated);
}

void ls_row_hashes_each(struct ls_piece events, const struct ls_row_hash_visitor *v)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);
    struct walk *w = ls_alloc_raw(sizeof(*w));
    struct ls_binlog_event e;
    struct ls_rows rows;

    memset(w, 0, offsetof(struct walk, map));
    w->visitor = v;
    while (ls_events_next(&r, &e)) {
        if (e.type == LS_EVENT_TABLE_MAP) {
            note_table(w, &e);
        } else if (ls_rows_read(&e, &rows)) {
            for (size_t i = 0; i < w->table_count; i++) {
                const struct table *t = &w->tables[i];
                if (t->id == ls_event_table_id(&e)) {
                    read_rows(w, t, &rows);
                }
            }
            w->table_count = (rows.flags & LS_ROWS_STATEMENT_END) != 0 ? 0 : w->table_count;
        }
    }
    free(w->tables);
    free(w);
}
