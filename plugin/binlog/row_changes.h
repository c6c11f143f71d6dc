/* Finds whether a row event changes certain columns. */
#ifndef LS_BINLOG_ROW_CHANGES_H
#define LS_BINLOG_ROW_CHANGES_H

#include "plugin/binlog/events.h"
#include "wsrep/base/hash.h"

/* Whether an UPDATE event may change one of these columns; true also if its rows cannot be read, or
 * lack the old value. `columns` has a bit for each column, and its last bit stands for all further
 * ones. */
bool ls_update_may_change(const struct ls_binlog_event *map, const struct ls_binlog_event *update,
                          uint64_t columns);
/* Whether an UPDATE event may change this one column, which is counted from 0. */
bool ls_update_may_change_column(const struct ls_binlog_event *map,
                                 const struct ls_binlog_event *update, uint32_t column);
/* Whether a new row of an INSERT or UPDATE event may have a value of ls_value_is_odd_date() in one
 * of these columns, which are given as above. */
bool ls_new_rows_may_have_odd_date(const struct ls_binlog_event *map,
                                   const struct ls_binlog_event *event, uint64_t columns);
/* Whether the new rows of an INSERT or UPDATE event come without some of their columns. Those in
 * the bitmap `spare`, of LS_COLUMNS_MAX bits, do not count. It may be NULL. */
bool ls_new_rows_lack_columns(const struct ls_binlog_event *event, const uint8_t *spare);

#define LS_COLUMN_VALUES_MAX 32

struct ls_column_values {
    const uint16_t *columns; /* from 0 */
    size_t count;
    bool of_new_rows; /* else of the old ones */
    /* cells: one for each column; NULL: the event does not say, or count is 0. */
    void (*fn)(void *ctx, const struct ls_piece *cells);
    void *ctx;
};

/* Calls fn for each row of the event, but not if one of these values is NULL, nor for a new row in
 * which an update has left them all as they were. */
void ls_row_values_each(const struct ls_binlog_event *map, const struct ls_binlog_event *event,
                        const struct ls_column_values *wanted);

#endif
