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

static bool read_names(const struct ls_binlog_event *map, struct ls_row_event *out)
{
    struct ls_piece names[2];

    if (!ls_table_map_names(map, names)) {
        return false;
    }
    out->schema = names[0];
    out->table = names[1];
    return true;
}

/* `maps` stands before the statement's table maps, which have no row event between them. */
static bool find_map(struct ls_reader maps, struct ls_row_event *out)
{
    while (ls_events_next(&maps, &out->map) && !ls_event_has_rows(out->map.type)) {
        if (ls_event_table_id(&out->map) == out->table_id && read_names(&out->map, out)) {
            return true;
        }
    }
    return false;
}

static bool describe(struct ls_row_event *out)
{
    struct ls_rows rows;

    if (!ls_rows_read(&out->event, &rows)) {
        return false;
    }
    out->table_id = ls_event_table_id(&out->event);
    out->inserts = rows.kind == LS_ROW_INSERT;
    out->updates = rows.kind == LS_ROW_UPDATE;
    out->deletes = rows.kind == LS_ROW_DELETE;
    out->skips_foreign_key_checks = (rows.flags & LS_ROWS_NO_FOREIGN_KEY_CHECKS) != 0;
    out->skips_unique_checks = (rows.flags & LS_ROWS_NO_UNIQUE_CHECKS) != 0;
    return true;
}

struct ls_event_walk ls_event_walk_begin(struct ls_piece events)
{
    const struct ls_reader r = ls_reader_init(events.data, events.len);

    return (struct ls_event_walk){.events = r, .maps = r, .maps_ended = true, .only_rows = true};
}

enum ls_walk_step ls_event_walk_next(struct ls_event_walk *w, struct ls_row_event *e)
{
    const struct ls_reader before = w->events;

    if (!ls_events_next(&w->events, &e->event)) {
        w->is_whole = ls_reader_left(&before) == 0;
        w->only_rows = w->only_rows && w->is_whole;
        return LS_WALK_END;
    }
    if (e->event.type == LS_EVENT_TABLE_MAP) {
        w->maps = w->maps_ended ? before : w->maps;
        w->maps_ended = false;
        e->table_id = ls_event_table_id(&e->event);
        return read_names(&e->event, e) ? LS_WALK_MAP : LS_WALK_OTHER;
    }
    if (describe(e)) {
        const bool is_mapped = find_map(w->maps, e);

        w->maps_ended = w->maps_ended || is_mapped;
        w->only_rows = w->only_rows && is_mapped;
        return is_mapped ? LS_WALK_ROWS : LS_WALK_UNMAPPED;
    }
    if (e->event.type != LS_EVENT_ANNOTATE && e->event.type != LS_EVENT_GTID) {
        w->only_rows = w->only_rows && is_savepoint(&e->event);
    }
    return LS_WALK_OTHER;
}

bool ls_table_writes_each(struct ls_piece events,
                          void (*fn)(void *ctx, const struct ls_row_event *e), void *ctx)
{
    struct ls_event_walk w = ls_event_walk_begin(events);
    struct ls_row_event e;

    for (enum ls_walk_step step; (step = ls_event_walk_next(&w, &e)) != LS_WALK_END;) {
        if (step == LS_WALK_ROWS) {
            fn(ctx, &e);
        }
    }
    return w.only_rows;
}
