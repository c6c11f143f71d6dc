/* Foresees whether the provider will build a plain statement's table ahead (rule 62), and who waits
 * then. Where that is not known, the answer is no: a wrong yes would stop all writes. */
#ifndef LS_CTL_CMD_ALTER_AHEAD_H
#define LS_CTL_CMD_ALTER_AHEAD_H

#include "plugin/ctl/cmd/alter/plan.h"

/* As far as the cluster, the table and the text of the change tell. */
bool ls_alter_ahead_may_build(struct ls_alter_run *r, const struct ls_alter_table *t);

/* For a plan whose columns are related: sets its `ahead.method`, and the tables whose writers wait.
 */
bool ls_alter_ahead_plan(struct ls_alter_run *r, struct ls_alter_plan *p);

#endif
