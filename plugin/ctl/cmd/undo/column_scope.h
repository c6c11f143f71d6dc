/* Chooses the columns of an updated row that an undo compares and writes. Later writes to the
 * others stay.
 *
 * These are the key, the columns that the UPDATE changed, and those that a generated column or a
 * CHECK constraint ties to them. A row event need not compute the one or check the other, so an
 * expression must get back all the inputs that it had. A row is taken whole if no key identifies
 * it. */
#ifndef LS_CTL_CMD_UNDO_COLUMN_SCOPE_H
#define LS_CTL_CMD_UNDO_COLUMN_SCOPE_H

#include "plugin/ctl/cmd/undo/plan.h"

/* Sets t->traits and t->ties from t->columns. checks: objects with an `expression`. */
void ls_undo_scope_prepare(struct ls_undo_table *t, const json_t *checks);

/* Fills scope for t->column_count columns. keeps_stamps leaves out those with ON UPDATE
 * CURRENT_TIMESTAMP, which any later write changes, unless nothing else has changed. */
void ls_undo_scope(const struct ls_undo_table *t, const struct ls_value *before,
                   const struct ls_value *after, bool keeps_stamps, bool *scope);

/* Returns a name for the row of this image: by its key, or else by all that it stores. */
struct ls_ctl_short ls_undo_row_name(const struct ls_undo_table *t, const struct ls_value *image);

#endif
