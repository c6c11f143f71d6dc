/* What a change needs of the cluster and of the table's rows. */
#ifndef LS_CTL_CMD_ALTER_CHECKS_H
#define LS_CTL_CMD_ALTER_CHECKS_H

#include "plugin/ctl/cmd/alter/plan.h"

/* What the change can take on each node's disk. */
int64_t ls_alter_space_needed(const struct ls_alter_plan *p);
/* Refuses if a node lacks `bytes` of disk space or is a running replica, or a new unique key would
 * meet duplicates. */
bool ls_alter_check_before(struct ls_alter_run *r, const struct ls_alter_plan *p, int64_t bytes);
/* Ends the copy before it fills a disk. */
bool ls_alter_check_disks(struct ls_alter_run *r);

#endif
