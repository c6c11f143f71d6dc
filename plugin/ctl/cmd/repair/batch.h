/* Repairs a batch of rows while commits are paused at one seqno on all nodes
 * (plugin/ctl/compare/align.h). Within that pause it:
 *
 *   1. reads the rows from all nodes, and checks that the source still has the majority;
 *   2. saves those that it will replace, and syncs that file;
 *   3. writes to each wrong node in one transaction that is not replicated, and reads the rows
 * back;
 *   4. commits if they are the source's on every node, and those are still at that seqno.
 *
 * So no write is lost. One before the pause is in what step 1 reads. One after it is applied to the
 * repaired row. A transaction that has changed the row and not committed yet holds its lock, for
 * which step 3 does not wait. Afterwards the rows go into the log
 * (archive/history/repair_record.h). */
#ifndef LS_CTL_CMD_REPAIR_BATCH_H
#define LS_CTL_CMD_REPAIR_BATCH_H

#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/cmd/repair/plan.h"
#include "plugin/ctl/compare/align.h"
#include "wsrep/base/error.h"

#define LS_REPAIR_BATCH_ROWS 1024

/* Entries of one table, in the order of their ids. */
struct ls_repair_share {
    const struct ls_repair_table *table;
    const struct ls_repair_entry *entries;
    size_t count;
};

struct ls_repair_batch {
    const struct ls_repair_share *shares; /* of one family */
    size_t count;
    /* The wrong nodes lock the rows before the pause. Writers that the pause has stopped keep their
     * locks, so a row that some always hold is not free within it. But a write from another node
     * then waits for the lock, and the pause is aborted after a second. */
    bool locks_first;
};

/* Adds up over the batches. */
struct ls_repair_progress {
    struct ls_repair_saved *saved;
    int64_t changed;      /* rows, counted once for each node */
    char unrecorded[800]; /* why the log lacks some of them; "" if it has all */
    int64_t work_us;      /* what the last batch has added to its pause */
};

/* After a failure, call ls_verify_recover(). */
enum ls_verify_alignment ls_repair_batch_run(struct ls_repair *r, const struct ls_repair_batch *b,
                                             struct ls_repair_progress *progress);

/* ---- the saved rows ---- */

/* The file with the rows that a repair has replaced or deleted. */

struct ls_repair_saved {
    const char *path;
    int fd;
    uint64_t size; /* of what stays */
};

enum ls_rc ls_repair_saved_create(struct ls_repair_saved *s, struct ls_error *err);
/* Removes it if it has no row, and then returns false. */
bool ls_repair_saved_close(struct ls_repair_saved *s);

#endif
