/* lockstepctl backup list and backup prune. */
#ifndef LS_CTL_CMD_BACKUP_INVENTORY_H
#define LS_CTL_CMD_BACKUP_INVENTORY_H

#include "plugin/ctl/archive/store/policy.h"
#include "plugin/ctl/cli/command.h"

#include <jansson.h>

extern const struct ls_ctl_command ls_ctl_backup_list_command, ls_ctl_backup_prune_command;

/* For each backup's name what `backup list` shows, for json_decref(); NULL on an error. */
json_t *ls_inventory_describe(const struct ls_archive *a, struct ls_error *err);
/* The work of `backup prune`; -1 stands for an option that is not given. *result is its JSON, or
 * NULL after a failure, which it has printed. */
enum ls_ctl_exit ls_inventory_prune(const char *store, int64_t keep, int64_t keep_s,
                                    json_t **result);

#endif
