/* Tells what kind of change each row event of a write-set makes, and to which table. */
#ifndef LS_BINLOG_TABLE_WRITES_H
#define LS_BINLOG_TABLE_WRITES_H

#include "plugin/binlog/events.h"
#include "wsrep/base/hash.h"

struct ls_row_event {
    struct ls_piece schema, table;
    struct ls_binlog_event map, event;
    uint64_t table_id;
    bool inserts, updates, deletes; /* one of them */
    bool skips_foreign_key_checks, skips_unique_checks;
};

/* One pass over the events of a write-set. The last two fields hold once it has ended. */
struct ls_event_walk {
    struct ls_reader events, maps;
    bool maps_ended;
    bool is_whole;  /* the bytes end with an event */
    bool only_rows; /* as ls_table_writes_each() returns it */
};

/* Which fields of struct ls_row_event a step has set. */
enum ls_walk_step {
    LS_WALK_END,
    LS_WALK_OTHER,    /* event */
    LS_WALK_MAP,      /* event, schema, table and table_id */
    LS_WALK_UNMAPPED, /* a row event without a map in its statement: all but schema, table and map
                       */
    LS_WALK_ROWS,     /* all */
};

struct ls_event_walk ls_event_walk_begin(struct ls_piece events);
enum ls_walk_step ls_event_walk_next(struct ls_event_walk *w, struct ls_row_event *e);

/* Calls fn for each row event. False: the bytes may change more than that, because they have a
 * statement other than SAVEPOINT, or something that cannot be read. */
bool ls_table_writes_each(struct ls_piece events,
                          void (*fn)(void *ctx, const struct ls_row_event *e), void *ctx);

#endif
