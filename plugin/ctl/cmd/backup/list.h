/* lockstepctl backup list. */
#ifndef LS_CTL_CMD_BACKUP_LIST_H
#define LS_CTL_CMD_BACKUP_LIST_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_backup_list_command;

#endif
