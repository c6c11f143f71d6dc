/* The SQL condition that finds a logged row. The server does the comparing, so a value that we
 * decode wrongly can only cause a conflict. TIMESTAMP values are in UTC. */
#ifndef LS_CTL_CMD_UNDO_MATCH_H
#define LS_CTL_CMD_UNDO_MATCH_H

#include "plugin/ctl/cmd/undo/plan.h"

/* Adds " OR (...)": the row has this key, and byte for byte these values in the columns of `exact`.
 */
void ls_undo_add_match(struct ls_ctl_buf *b, const struct ls_undo_table *t,
                       const struct ls_table_map *map, const struct ls_value *values,
                       const bool *exact);

#endif
