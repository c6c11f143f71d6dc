/* See row_count.h. */
#include "plugin/provider/mariadb/formats/row_count.h"

#include "plugin/binlog/rows.h"

#include <string.h>

static uint64_t count_event(struct ls_rows *rows, const struct ls_table_map *map)
{
    uint64_t count = 0;

    for (size_t left; (left = ls_reader_left(&rows->rest)) > 0; count++) {
        if (rows->compressed || !ls_rows_next_image(rows, map, 0, NULL) ||
            (rows->kind == LS_ROW_UPDATE && !ls_rows_next_image(rows, map, 1, NULL)) ||
            ls_reader_left(&rows->rest) == left) {
            return 1;
        }
    }
    return count;
}

static bool is_name(struct ls_piece name, const char *text)
{
    return name.len == strlen(text) && memcmp(name.data, text, name.len) == 0;
}

uint64_t ls_row_count(struct ls_piece events, const char *db, const char *table)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);
    struct ls_binlog_event e;
    struct ls_table_map map;
    struct ls_piece names[2];
    struct ls_rows rows;
    bool is_mapped = false;
    uint64_t count = 0;

    while (ls_events_next(&r, &e)) {
        if (ls_table_map_names(&e, names) && is_name(names[0], db) && is_name(names[1], table)) {
            is_mapped = ls_table_map_read(&e, &map);
        } else if (is_mapped && ls_rows_read(&e, &rows) && ls_event_table_id(&e) == map.id) {
            count += count_event(&rows, &map);
        }
    }
    return count;
}
