/* Foresees who waits for the change as a plain statement: whether the provider will build its table
 * ahead (rule 62), and which tables the server locks then. What is not known counts as a wait. */
#ifndef LS_CTL_CMD_ALTER_AHEAD_H
#define LS_CTL_CMD_ALTER_AHEAD_H

#include "plugin/ctl/cmd/alter/plan.h"

/* As far as the cluster, the table and the text of the change tell. */
struct ls_alter_ahead ls_alter_ahead_begin(struct ls_alter_run *r, const struct ls_alter_table *t);

/* Completes the plan's `ahead`, once its columns are related. */
bool ls_alter_ahead_plan(struct ls_alter_run *r, struct ls_alter_plan *p);

#endif
