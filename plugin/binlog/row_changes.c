/* Compares the two images of each row. */
#include "plugin/binlog/row_changes.h"

#include "plugin/binlog/rows.h"

#include <stdlib.h>

struct columns {
    uint32_t first; /* the one that the lowest bit stands for */
    uint64_t set;
};

static bool row_differs(const struct ls_value *before, const struct ls_value *after, uint32_t count,
                        struct columns columns)
{
    for (uint32_t i = columns.first, bit = 0; i < count; i++, bit += bit < 63) {
        if ((columns.set >> bit & 1) != 0 && after[i].state != LS_VALUE_ABSENT &&
            !ls_values_equal(&before[i], &after[i])) {
            return true;
        }
    }
    return false;
}

static bool any_row_differs(const struct ls_table_map *map, struct ls_rows *rows,
                            struct columns columns)
{
    struct ls_value *values = malloc((2 * (size_t)map->count + 1) * sizeof(*values));
    bool differs = values == NULL;

    for (size_t left; !differs && (left = ls_reader_left(&rows->rest)) > 0;) {
        differs = !ls_rows_next_image(rows, map, 0, values) ||
                  !ls_rows_next_image(rows, map, 1, values + map->count) ||
                  ls_reader_left(&rows->rest) == left ||
                  row_differs(values, values + map->count, map->count, columns);
    }
    free(values);
    return differs;
}

static bool may_change(const struct ls_binlog_event *map, const struct ls_binlog_event *update,
                       struct columns columns)
{
    struct ls_table_map table;
    struct ls_rows rows;
    size_t size = 0;

    if (!ls_rows_read(update, &rows) || !ls_table_map_read(map, &table)) {
        return true;
    }
    if (!rows.compressed) {
        return any_row_differs(&table, &rows, columns);
    }
    void *inflated = ls_events_inflate(&rows.rest, &size);
    if (inflated == NULL) {
        return true;
    }
    rows.rest = ls_reader_init(inflated, size);
    const bool differs = any_row_differs(&table, &rows, columns);
    free(inflated);
    return differs;
}

bool ls_update_may_change(const struct ls_binlog_event *map, const struct ls_binlog_event *update,
                          uint64_t columns)
{
    return may_change(map, update, (struct columns){0, columns});
}

bool ls_update_may_change_column(const struct ls_binlog_event *map,
                                 const struct ls_binlog_event *update, uint32_t column)
{
    return may_change(map, update, (struct columns){column, 1});
}

bool ls_update_lacks_columns(const struct ls_binlog_event *update)
{
    struct ls_rows rows;
    bool lacks = !ls_rows_read(update, &rows);

    for (uint32_t i = 0; !lacks && i < rows.count; i++) {
        lacks = (rows.present[1][i / 8] >> i % 8 & 1) == 0;
    }
    return lacks;
}
