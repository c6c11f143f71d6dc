/* lockstepctl backup prune. */
#ifndef LS_CTL_CMD_BACKUP_PRUNE_H
#define LS_CTL_CMD_BACKUP_PRUNE_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cli/text.h"

/* The work of `backup prune`; -1 stands for an option that is not given. *result is its JSON, or
 * NULL after a failure, which it has printed. */
enum ls_ctl_exit ls_inventory_prune(const char *store, int64_t keep, int64_t keep_s,
                                    json_t **result);

#endif
