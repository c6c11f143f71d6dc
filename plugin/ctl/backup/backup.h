/* lockstepctl backup. */
#ifndef LS_CTL_BACKUP_BACKUP_H
#define LS_CTL_BACKUP_BACKUP_H

#include "plugin/ctl/frame/command.h"

extern const struct ls_ctl_command ls_ctl_backup_command;

#endif
