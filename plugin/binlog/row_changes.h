/* Finds whether a row event changes certain columns. */
#ifndef LS_BINLOG_ROW_CHANGES_H
#define LS_BINLOG_ROW_CHANGES_H

#include "plugin/binlog/events.h"

/* For an UPDATE event and its table map. `columns` has a bit for each, and its last one stands for
 * all further ones. True also if the rows cannot be read, or lack the old value. */
bool ls_update_may_change(const struct ls_binlog_event *map, const struct ls_binlog_event *update,
                          uint64_t columns);
/* The same for one column, from 0. */
bool ls_update_may_change_column(const struct ls_binlog_event *map,
                                 const struct ls_binlog_event *update, uint32_t column);
/* Whether the new rows of an UPDATE event come without some of their columns. */
bool ls_update_lacks_columns(const struct ls_binlog_event *update);

#endif
