/* lockstepctl backup run: does what the plan (plan.h) has due. */
#ifndef LS_CTL_BACKUP_ROUTINE_H
#define LS_CTL_BACKUP_ROUTINE_H

#include "plugin/ctl/backup/store.h"
#include "plugin/ctl/frame/node.h"

extern const struct ls_ctl_command ls_ctl_backup_run_command;

/* Of any kind of archive; none if it is new. Free the list in any case. Its `bucket` is not valid.
 */
enum ls_rc ls_routine_list(const char *store, struct ls_backups *out, struct ls_error *err);
/* The newest backup is of another cluster than n's. */
bool ls_routine_is_foreign(const struct ls_backups *backups, const struct ls_ctl_node *n);
/* n is the writer, and another node could do the work. */
bool ls_routine_spares(const struct ls_ctl_node *n);
/* Posts what is expected of the backups, so that the cluster notices when it does not happen. */
bool ls_routine_announce(struct ls_ctl_node *n, const struct ls_backups *backups);

#endif
