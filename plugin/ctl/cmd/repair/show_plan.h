/* Prints the plan of a repair, and what to do about the parts that it leaves. */
#ifndef LS_CTL_CMD_REPAIR_SHOW_PLAN_H
#define LS_CTL_CMD_REPAIR_SHOW_PLAN_H

#include "plugin/ctl/cmd/repair/plan.h"

/* Returns it for --json. */
json_t *ls_repair_show(const struct ls_repair *r);

#endif
