/* Follows the table maps of each statement. */
#include "plugin/binlog/table_writes.h"

#include "plugin/binlog/rows.h"

#include <stdlib.h>

#define SAVEPOINT "SAVEPOINT "

static bool is_savepoint(const struct ls_binlog_event *e)
{
    struct ls_query q;

    if (!ls_events_query(e, &q)) {
        return false;
    }
    const bool yes = q.len > strlen(SAVEPOINT) && memcmp(q.text, SAVEPOINT, strlen(SAVEPOINT)) == 0;
    free(q.inflated);
    return yes;
}

/* `maps` stands before the statement's table maps, which have no row event between them. */
static bool find_map(struct ls_reader maps, struct ls_row_event *out)
{
    struct ls_piece names[2];

    while (ls_events_next(&maps, &out->map) && !ls_event_has_rows(out->map.type)) {
        if (ls_event_table_id(&out->map) == ls_event_table_id(&out->event) &&
            ls_table_map_names(&out->map, names)) {
            out->schema = names[0];
            out->table = names[1];
            return true;
        }
    }
    return false;
}

static bool describe(struct ls_reader maps, struct ls_row_event *out)
{
    struct ls_rows rows;

    if (!ls_rows_read(&out->event, &rows) || !find_map(maps, out)) {
        return false;
    }
    out->inserts = rows.kind == LS_ROW_INSERT;
    out->updates = rows.kind == LS_ROW_UPDATE;
    out->deletes = rows.kind == LS_ROW_DELETE;
    out->skips_foreign_key_checks = (rows.flags & LS_ROWS_NO_FOREIGN_KEY_CHECKS) != 0;
    out->skips_unique_checks = (rows.flags & LS_ROWS_NO_UNIQUE_CHECKS) != 0;
    return true;
}

bool ls_table_writes_each(struct ls_piece events,
                          void (*fn)(void *ctx, const struct ls_row_event *e), void *ctx)
{
    struct ls_reader r = ls_reader_init(events.data, events.len), maps = r;
    bool is_complete = true, maps_ended = true;
    struct ls_row_event e;

    for (struct ls_reader before = r; ls_events_next(&r, &e.event); before = r) {
        if (e.event.type == LS_EVENT_TABLE_MAP) {
            maps = maps_ended ? before : maps;
            maps_ended = false;
        } else if (describe(maps, &e)) {
            maps_ended = true;
            fn(ctx, &e);
        } else if (e.event.type != LS_EVENT_ANNOTATE && e.event.type != LS_EVENT_GTID) {
            is_complete = is_complete && is_savepoint(&e.event);
        }
    }
    return is_complete && ls_events_are_whole(events.data, events.len);
}
