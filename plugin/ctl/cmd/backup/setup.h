/* lockstepctl backup setup */
#ifndef LS_CTL_CMD_BACKUP_SETUP_H
#define LS_CTL_CMD_BACKUP_SETUP_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_backup_setup_command;

#endif
