/* lockstepctl backup setup */
#ifndef LS_CTL_BACKUP_ENABLE_H
#define LS_CTL_BACKUP_ENABLE_H

#include "plugin/ctl/frame/command.h"

extern const struct ls_ctl_command ls_ctl_backup_setup_command;

#endif
