/* The rows that cannot be taken back. They are reasons to refuse, or with --skip-conflicts are left
 * as they are and listed in a file, a line of JSON each. */
#ifndef LS_CTL_CMD_UNDO_CONFLICTS_H
#define LS_CTL_CMD_UNDO_CONFLICTS_H

#include "plugin/ctl/cmd/undo/plan.h"

struct ls_undo_conflict {
    int64_t seqno;
    const struct ls_undo_table *table;
    const struct ls_table_map *map;
    enum ls_row_kind kind;
    const struct ls_value *before, *after; /* for an INSERT and a DELETE, both are the one image */
    const char *reason;                    /* completes "The row ..." */
};

/* Creates p->conflicts.path, if that is set. It must not exist. */
enum ls_rc ls_undo_conflicts_open(struct ls_undo_plan *p, struct ls_error *err);
/* False: there is no point in comparing more rows, and the plan is refused. */
bool ls_undo_conflicts_add(struct ls_undo_plan *p, const struct ls_undo_conflict *c);
/* Syncs the file. Removes it if it is empty, or if the undo has failed and can be repeated. */
void ls_undo_conflicts_close(struct ls_undo_plan *p, bool failed);

#endif
