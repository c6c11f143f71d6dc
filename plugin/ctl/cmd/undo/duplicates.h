/* Equal rows of a table without a key cannot be told apart. If one of them is gone since, by an
 * earlier undo or by a client, those that are left may be older than the transaction. Only the log
 * shows that. */
#ifndef LS_CTL_CMD_UNDO_DUPLICATES_H
#define LS_CTL_CMD_UNDO_DUPLICATES_H

#include "plugin/ctl/cmd/undo/plan.h"

/* Counts in p->copies what the cluster has committed by now. The checks must have passed. */
enum ls_rc ls_undo_duplicates_count(struct ls_undo_plan *p, const struct ls_source *source,
                                    struct ls_schema *schema, struct ls_error *err);
/* Whether later transactions have taken away more rows with this image than they have added. */
bool ls_undo_duplicates_are_fewer(const struct ls_undo_plan *p, const struct ls_undo_table *t,
                                  const struct ls_value *image);

#endif
