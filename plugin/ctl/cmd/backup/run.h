/* lockstepctl backup run: does what the plan (archive/store/schedule.h) has due. */
#ifndef LS_CTL_CMD_BACKUP_RUN_H
#define LS_CTL_CMD_BACKUP_RUN_H

#include "plugin/ctl/archive/store/policy.h"
#include "plugin/ctl/cluster/node.h"

/* Passes this node's backup-keep-for to the policy. */
void ls_routine_hear(struct ls_policy *policy, const struct ls_ctl_node *n, int64_t wish_s);
/* n is the writer, and another node could do the work. */
bool ls_routine_spares(const struct ls_ctl_node *n);
/* Posts what is expected of the backups, so that the cluster notices when it does not happen. */
bool ls_routine_announce(struct ls_ctl_node *n, const struct ls_backups *backups);

#endif
