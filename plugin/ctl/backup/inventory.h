/* lockstepctl backup list and backup prune. */
#ifndef LS_CTL_BACKUP_INVENTORY_H
#define LS_CTL_BACKUP_INVENTORY_H

#include "plugin/ctl/frame/command.h"

extern const struct ls_ctl_command ls_ctl_backup_list_command, ls_ctl_backup_prune_command;

#endif
