/* Reads the names in table map events; see table_maps.h. */
#include "plugin/provider/mariadb/table_maps.h"

#include "plugin/binlog/events.h"

#define MAP_HEADER 8 /* table id and flags */

/* Each name has a length byte before it, and a NUL after it. */
bool ls_table_maps_next(struct ls_reader *events, struct ls_piece names[2])
{
    struct ls_binlog_event e;

    while (ls_events_next(events, &e)) {
        struct ls_reader r = ls_reader_init(e.bytes, e.size);
        if (e.type != LS_EVENT_TABLE_MAP) {
            continue;
        }
        (void)ls_get_view(&r, LS_EVENT_HEADER + MAP_HEADER);
        for (size_t i = 0; i < 2; i++) {
            names[i].len = ls_get_u8(&r);
            names[i].data = ls_get_view(&r, names[i].len + 1);
        }
        if (!r.failed) {
            return true;
        }
    }
    return false;
}
