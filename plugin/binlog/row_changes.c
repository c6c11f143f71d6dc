/* Compares the two images of each row, and picks values from them. */
#include "plugin/binlog/row_changes.h"

#include "plugin/binlog/values.h"

#include <stdlib.h>

/* An INSERT or DELETE has its one image in both places. */
struct row {
    const struct ls_value *before, *after;
    const struct ls_column *columns;
    uint32_t count;
    enum ls_row_kind kind;
};

/* Returns whether to go on. */
typedef bool row_fn(const void *ctx, const struct row *row);

static bool read_rows(const struct ls_table_map *map, struct ls_rows *rows, row_fn *fn,
                      const void *ctx)
{
    struct ls_value *values = malloc((2 * (size_t)map->count + 1) * sizeof(*values));
    const bool updates = rows->kind == LS_ROW_UPDATE;
    bool ok = values != NULL;

    for (size_t left; ok && (left = ls_reader_left(&rows->rest)) > 0;) {
        struct ls_value *after = updates ? values + map->count : values;

        ok = ls_rows_next_image(rows, map, 0, values) &&
             (!updates || ls_rows_next_image(rows, map, 1, after)) &&
             ls_reader_left(&rows->rest) < left &&
             fn(ctx, &(struct row){values, after, map->columns, map->count, rows->kind});
    }
    free(values);
    return ok;
}

/* False: fn has stopped, or the rows cannot be read. */
static bool each_row(const struct ls_binlog_event *map, const struct ls_binlog_event *event,
                     row_fn *fn, const void *ctx)
{
    struct ls_table_map table;
    struct ls_rows rows;
    size_t size = 0;

    if (!ls_rows_read(event, &rows) || !ls_table_map_read(map, &table)) {
        return false;
    }
    if (!rows.compressed) {
        return read_rows(&table, &rows, fn, ctx);
    }
    void *inflated = ls_events_inflate(&rows.rest, &size);
    if (inflated == NULL) {
        return false;
    }
    rows.rest = ls_reader_init(inflated, size);
    const bool ok = read_rows(&table, &rows, fn, ctx);
    free(inflated);
    return ok;
}

static bool may_differ(const struct row *row, uint32_t column)
{
    return row->after[column].state != LS_VALUE_ABSENT &&
           !ls_values_equal(&row->before[column], &row->after[column]);
}

struct columns {
    uint32_t first; /* the one that the lowest bit stands for */
    uint64_t set;
};

static bool keeps_columns(const void *ctx, const struct row *row)
{
    const struct columns *columns = ctx;

    for (uint32_t i = columns->first, bit = 0; i < row->count; i++, bit += bit < 63) {
        if ((columns->set >> bit & 1) != 0 && may_differ(row, i)) {
            return false;
        }
    }
    return true;
}

bool ls_update_may_change(const struct ls_binlog_event *map, const struct ls_binlog_event *update,
                          uint64_t columns)
{
    return !each_row(map, update, keeps_columns, &(struct columns){0, columns});
}

bool ls_update_may_change_column(const struct ls_binlog_event *map,
                                 const struct ls_binlog_event *update, uint32_t column)
{
    return !each_row(map, update, keeps_columns, &(struct columns){column, 1});
}

static bool has_usual_dates(const void *ctx, const struct row *row)
{
    const uint64_t *set = ctx;

    for (uint32_t i = 0, bit = 0; i < row->count; i++, bit += bit < 63) {
        if ((*set >> bit & 1) != 0 && ls_value_is_odd_date(&row->columns[i], &row->after[i])) {
            return false;
        }
    }
    return true;
}

bool ls_new_rows_may_have_odd_date(const struct ls_binlog_event *map,
                                   const struct ls_binlog_event *event, uint64_t columns)
{
    return !each_row(map, event, has_usual_dates, &columns);
}

bool ls_new_rows_lack_columns(const struct ls_binlog_event *event, const uint8_t *spare)
{
    struct ls_rows rows;
    bool lacks = !ls_rows_read(event, &rows);

    for (uint32_t i = 0; !lacks && i < rows.count; i++) {
        const unsigned excused = spare != NULL && i < LS_COLUMNS_MAX ? spare[i / 8] : 0;

        lacks = ((rows.present[rows.kind == LS_ROW_UPDATE][i / 8] | excused) >> i % 8 & 1) == 0;
    }
    return lacks;
}

static bool pick_values(const void *ctx, const struct row *row)
{
    const struct ls_column_values *wanted = ctx;
    struct ls_piece cells[LS_COLUMN_VALUES_MAX];
    bool matters = !wanted->of_new_rows || row->kind == LS_ROW_INSERT, is_whole = true;

    for (size_t i = 0; i < wanted->count; i++) {
        const uint32_t column = wanted->columns[i];
        if (column >= row->count) {
            return false;
        }
        const bool is_new = wanted->of_new_rows && row->after[column].state != LS_VALUE_ABSENT;
        const struct ls_value *value = is_new ? &row->after[column] : &row->before[column];
        if (value->state == LS_VALUE_NULL) {
            return true;
        }
        matters = matters || may_differ(row, column);
        is_whole = is_whole && value->state == LS_VALUE_SET;
        cells[i] = (struct ls_piece){value->bytes, value->size};
    }
    if (matters) {
        wanted->fn(wanted->ctx, is_whole ? cells : NULL);
    }
    return true;
}

void ls_row_values_each(const struct ls_binlog_event *map, const struct ls_binlog_event *event,
                        const struct ls_column_values *wanted)
{
    if (wanted->count == 0 || wanted->count > LS_COLUMN_VALUES_MAX ||
        !each_row(map, event, pick_values, wanted)) {
        wanted->fn(wanted->ctx, NULL);
    }
}
