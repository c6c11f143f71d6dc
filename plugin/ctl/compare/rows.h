/* Compares the rows of tables on all nodes, chunk by chunk. */
#ifndef LS_CTL_COMPARE_ROWS_H
#define LS_CTL_COMPARE_ROWS_H

#include "plugin/ctl/compare/peers.h"

/* tables is the result of ls_verify_schemas(). */
void ls_verify_rows(struct ls_verify *v, const json_t *tables);

/* Reads the layout by which one of those tables is compared. */
bool ls_verify_layout(struct ls_ctl_node *n, const json_t *table, struct ls_ctl_layout *t);

#endif
