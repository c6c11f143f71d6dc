/* Tells what kind of change each row event of a write-set makes, and to which table. */
#ifndef LS_BINLOG_TABLE_WRITES_H
#define LS_BINLOG_TABLE_WRITES_H

#include "plugin/binlog/events.h"
#include "wsrep/base/hash.h"

struct ls_row_event {
    struct ls_piece schema, table;
    struct ls_binlog_event map, event;
    bool inserts, updates, deletes; /* one of them */
    bool skips_foreign_key_checks, skips_unique_checks;
};

/* Calls fn for each row event. False: the bytes may change more than that, because they have a
 * statement other than SAVEPOINT, or something that cannot be read. */
bool ls_table_writes_each(struct ls_piece events,
                          void (*fn)(void *ctx, const struct ls_row_event *e), void *ctx);

#endif
