/* SHOW CREATE TABLE has ? for a character beyond utf8mb3 in a default or in a member of an ENUM or
 * SET. This reads those values from the table. */
#ifndef LS_CTL_CMD_RESTORE_EXACT_VALUES_H
#define LS_CTL_CMD_RESTORE_EXACT_VALUES_H

#include "plugin/ctl/schema/chunks.h"

/* `body` is that text of the table on n, from its first parenthesis on. Adds it to `out` with the
 * exact values. It writes to a temporary table on n. False: see n->error. */
bool ls_exact_values_add(struct ls_ctl_node *n, const struct ls_ctl_layout *table, const char *body,
                         struct ls_ctl_buf *out);

#endif
