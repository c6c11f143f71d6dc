/* The three triggers that repeat every write to the original in the shadow table. */
#ifndef LS_CTL_CMD_ALTER_TRIGGERS_H
#define LS_CTL_CMD_ALTER_TRIGGERS_H

#include "plugin/ctl/cmd/alter/plan.h"

#define LS_ALTER_TRIGGERS 3

bool ls_alter_triggers_create(struct ls_alter_run *r, const struct ls_alter_plan *p);
/* Fails unless every node has all of them. */
bool ls_alter_triggers_check(struct ls_alter_run *r);

#endif
