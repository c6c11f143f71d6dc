/* Finds the row events that MariaDB 12.3 has split, because they exceed
 * binlog_row_event_fragment_threshold. Each part is an event, whose payload continues the bytes of
 * the row event. The events must have no checksums, and may be any bytes. */
#ifndef LS_BINLOG_SPLIT_ROWS_H
#define LS_BINLOG_SPLIT_ROWS_H

#include "plugin/binlog/events.h"

/* All parts of one row event. */
struct ls_split_rows {
    size_t at, size;    /* among the events */
    size_t joined_size; /* of the row event */
};

/* Finds the first complete series of parts from the event at offset `from` on. False: none. */
[[nodiscard]] bool ls_split_rows_find(struct ls_piece events, size_t from,
                                      struct ls_split_rows *out);

/* Passes the row event to `put` in pieces. Returns false as soon as `put` does. */
bool ls_split_rows_join(struct ls_piece events, const struct ls_split_rows *split,
                        bool (*put)(void *ctx, struct ls_piece bytes), void *ctx);

#endif
