/* Makes and recognizes the events that raise a sequence's row. */
#ifndef LS_BINLOG_SEQUENCE_ROW_H
#define LS_BINLOG_SEQUENCE_ROW_H

#include "plugin/binlog/events.h"
#include "wsrep/base/hash.h"

#define LS_SEQUENCE_EVENTS_MAX 640

struct ls_sequence_row {
    struct ls_piece schema, name;
    uint8_t type;   /* of its values, as the server numbers column types */
    uint64_t value; /* next_not_cached_value */
    uint64_t round; /* cycle_count */
    uint32_t time_s, server_id;
};

/* Writes a table map, and a row that has only `value` and `round`. The server applies such a row as
 * a SETVAL: it never lowers the sequence, and takes no exclusive lock. Returns the size, or 0 if
 * the type is no integer or a name is too long. */
size_t ls_sequence_row_events(const struct ls_sequence_row *row,
                              uint8_t out[LS_SEQUENCE_EVENTS_MAX]);
/* Returns false unless these are exactly such events. The names point into the map. Since they do
 * not say whether the type has a sign, out->value has none, and *with_sign has one. */
bool ls_sequence_row_read(const struct ls_binlog_event *map, const struct ls_binlog_event *rows,
                          struct ls_sequence_row *out, int64_t *with_sign);

#endif
