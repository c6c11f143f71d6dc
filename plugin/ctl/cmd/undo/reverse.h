/* Takes the plan's rows back, last first, in the connection's open transaction. Each row is locked
 * and compared with what the log says that it became, and then the server applies the inverse row
 * event. So the old values return as the bytes that they were, and no trigger runs. */
#ifndef LS_CTL_CMD_UNDO_REVERSE_H
#define LS_CTL_CMD_UNDO_REVERSE_H

#include "plugin/ctl/cmd/undo/plan.h"

#define LS_UNDO_DEADLOCK_HINT                                                                      \
    ". Run the undo again, on the node that takes the writes, where clients wait for its row "     \
    "locks instead of conflicting with it"

/* Rows that are in the way go to conflicts.h, and the server's errors to the plan's refusals.
 * reader is a second connection to the node. */
enum ls_rc ls_undo_reverse(struct ls_undo_plan *p, struct ls_ctl_node *n,
                           struct ls_ctl_node *reader, struct ls_error *err);

/* ---- equal rows ---- */

/* Equal rows of a table without a key cannot be told apart. If one of them is gone since, by an
 * earlier undo or by a client, those that are left may be older than the transaction. Only the log
 * shows that. */

/* Counts in p->copies what the cluster has committed by now. The checks must have passed. */
enum ls_rc ls_undo_duplicates_count(struct ls_undo_plan *p, const struct ls_source *source,
                                    struct ls_schema *schema, struct ls_error *err);

#endif
