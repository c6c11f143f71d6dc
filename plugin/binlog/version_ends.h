/* A current row of a system-versioned table has the highest TIMESTAMP(6) as its row_end. That is in
 * 2038 before MariaDB 11.5, and in 2106 since then. A server does not see a row with the other
 * value, and does not find its own by it. The functions are pure, and take any bytes. */
#ifndef LS_BINLOG_VERSION_ENDS_H
#define LS_BINLOG_VERSION_ENDS_H

#include "plugin/binlog/events.h"

/* The two values differ only in this first byte, in row events and in keys. */
enum ls_version_end : uint8_t { LS_ENDS_IN_2038 = 0x7f, LS_ENDS_IN_2106 = 0xff };

/* Whether this stored TIMESTAMP(6) is either of the two. */
[[nodiscard]] bool ls_version_end_is_current(struct ls_piece value);
/* Returns the offset of the last value of this kind in a key, or key.len. */
[[nodiscard]] size_t ls_version_end_find(struct ls_piece key, enum ls_version_end end);

constexpr int LS_NO_END_COLUMN = -1;

/* Returns the number of the table's row_end, from 0, or LS_NO_END_COLUMN. */
typedef int ls_end_column_fn(void *ctx, const struct ls_piece names[2]);

/* Returns a copy of the events, for ls_spill_free(), in which each current row has this end. NULL:
 * they have it already, or cannot be read. */
[[nodiscard]] void *ls_version_ends_set(struct ls_piece events, enum ls_version_end end,
                                        ls_end_column_fn *column_of, void *ctx, size_t *size);

#endif
