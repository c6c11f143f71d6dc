/* Gives row events the microseconds of their statement.
 *
 * A row event has only the second, and an applier counts up from there by itself. A cascade into a
 * system-versioned table dates its rows by that time, so they would differ from node to node, and
 * two versions could collide. A query event does have microseconds, and an applier continues with
 * the next one. So a SAVEPOINT, which changes nothing, sets the time just before the statement's.
 */
#ifndef LS_BINLOG_STATEMENT_TIME_H
#define LS_BINLOG_STATEMENT_TIME_H

#include "plugin/binlog/events.h"
#include "wsrep/base/hash.h"

struct ls_statement_time {
    size_t at; /* an offset among the events of that statement, or that of its first one */
    uint32_t microseconds;
};

/* Reads the next statement, which ends with *last. False: it has no row events. */
bool ls_statement_read(struct ls_reader *r, struct ls_binlog_event *last);

/* Passes the events to `put` in pieces, with such a SAVEPOINT before each statement that has one of
 * the times. Their offsets rise. Returns false as soon as `put` does. */
bool ls_statement_times_insert(struct ls_piece events, const struct ls_statement_time *times,
                               size_t count, bool (*put)(void *ctx, struct ls_piece bytes),
                               void *ctx);

#endif
