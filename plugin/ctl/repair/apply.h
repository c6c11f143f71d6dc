/* Repairs rows in batches, each while commits are paused at one seqno on all nodes
 * (plugin/ctl/verify/align.h). Within that pause it:
 *
 *   1. reads the rows from all nodes, and takes the vote again;
 *   2. saves those that it will replace, and syncs that file;
 *   3. writes to each wrong node in a transaction that is not replicated;
 *   4. reads the rows back, and commits only if they are right and the node is still at that seqno.
 *
 * So no write is lost. One before the pause is in what step 1 reads. One after it is applied to the
 * repaired row. A transaction that has changed the row and not committed yet holds its lock, for
 * which step 3 does not wait: the batch is tried again. */
#ifndef LS_CTL_REPAIR_APPLY_H
#define LS_CTL_REPAIR_APPLY_H

#include "plugin/ctl/repair/plan.h"
#include "wsrep/base/error.h"

/* The file with the rows that were replaced. */
struct ls_repair_saved {
    const char *path;
    int fd;
    uint64_t size;
};

enum ls_rc ls_repair_saved_create(struct ls_repair_saved *s, struct ls_error *err);
/* Removes it if it has no row, and then returns false. */
bool ls_repair_saved_close(struct ls_repair_saved *s);

/* Repairs what the plan has decided, and warns of what fails. Returns the number of rows changed,
 * counted once for each node. The peers' sessions are as before afterwards. */
int64_t ls_repair_apply(struct ls_repair *r, struct ls_repair_saved *saved);

#endif
