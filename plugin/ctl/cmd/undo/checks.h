/* Finds the reasons, other than a changed row, for which an undo would not be exact. Both functions
 * add them to the plan. */
#ifndef LS_CTL_CMD_UNDO_CHECKS_H
#define LS_CTL_CMD_UNDO_CHECKS_H

#include "plugin/ctl/cmd/undo/plan.h"

/* The server's settings, the tables and their foreign keys. Sets the tables' columns. */
enum ls_rc ls_undo_check(struct ls_undo_plan *p, struct ls_schema *schema, struct ls_error *err);
/* The DDL that the cluster has committed since that check. */
enum ls_rc ls_undo_check_ddl(struct ls_undo_plan *p, struct ls_schema *schema,
                             struct ls_error *err);

#endif
