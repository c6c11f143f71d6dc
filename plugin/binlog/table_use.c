/* Follows the id that the table maps give the table. */
#include "plugin/binlog/table_use.h"

#include "plugin/binlog/rows.h"

#include <string.h>

static bool is_text(struct ls_piece piece, const char *text)
{
    return piece.len == strlen(text) && memcmp(piece.data, text, piece.len) == 0;
}

enum ls_table_use ls_table_use_of(struct ls_piece events, const char *db, const char *table)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);
    enum ls_table_use use = LS_USE_READS;
    uint64_t id = UINT64_MAX;
    struct ls_binlog_event e;

    while (use != LS_USE_SCANS && ls_events_next(&r, &e)) {
        struct ls_reader map = ls_reader_init(e.bytes, e.size);
        struct ls_piece names[2];
        struct ls_rows rows;

        if (ls_table_maps_next(&map, names) && is_text(names[0], db) && is_text(names[1], table)) {
            id = ls_event_table_id(&e);
        } else if (ls_rows_read(&e, &rows) && ls_event_table_id(&e) == id) {
            use = rows.kind == LS_ROW_INSERT ? LS_USE_WRITES : LS_USE_SCANS;
        }
    }
    return use;
}
