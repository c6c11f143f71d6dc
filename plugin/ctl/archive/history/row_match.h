/* Writes the SQL condition that finds a logged row. Its TIMESTAMP values are in UTC. */
#ifndef LS_CTL_ARCHIVE_HISTORY_ROW_MATCH_H
#define LS_CTL_ARCHIVE_HISTORY_ROW_MATCH_H

#include "plugin/binlog/rows.h"
#include "plugin/ctl/schema/columns.h"

/* Adds " OR (...)": the row has this key, and byte for byte these values in the columns of `exact`.
 * Generated columns are left out. */
void ls_row_match_add(struct ls_ctl_buf *b, const struct ls_columns *columns,
                      const struct ls_table_map *map, const struct ls_value *values,
                      const bool *exact);

#endif
