/* A plain statement that is not instant: its progress, Ctrl-C and --cancel. */
#ifndef LS_CTL_CMD_ALTER_BUILDING_H
#define LS_CTL_CMD_ALTER_BUILDING_H

#include "plugin/ctl/cmd/alter/run.h"

enum ls_alter_built {
    LS_ALTER_BUILT,
    LS_ALTER_NOT_BUILT,   /* no node has changed; the run's node has the error */
    LS_ALTER_MAYBE_BUILT, /* the statement may also be running still */
};

/* Runs the statement on the run's node, and shows each node's progress. A signal kills it. */
enum ls_alter_built ls_alter_building_run(struct ls_alter_run *r, const char *sql);

/* Refuses while the table of any client's statement is being built. That may be the same change. */
bool ls_alter_building_check_none(struct ls_alter_run *r);
/* Ends such a statement, except with --dry-run. */
bool ls_alter_building_cancel(struct ls_alter_run *r, bool *found);

#endif
