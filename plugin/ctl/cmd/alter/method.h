/* Chooses the method for a change that is not instant. */
#ifndef LS_CTL_CMD_ALTER_METHOD_H
#define LS_CTL_CMD_ALTER_METHOD_H

#include "plugin/ctl/cmd/alter/plan.h"

/* "online" and so on; NULL for LS_ALTER_UNDECIDED. */
const char *ls_alter_method_name(enum ls_alter_method method);

/* Sets the plan's method to the first of online, copy and fenced that can make the change, or
 * refuses. `only` allows one method, unless it is LS_ALTER_UNDECIDED. */
bool ls_alter_method_choose(struct ls_alter_run *r, struct ls_alter_plan *p,
                            enum ls_alter_method only, bool copy_first);

#endif
