/* lockstepctl backup test. */
#ifndef LS_CTL_BACKUP_TRIAL_H
#define LS_CTL_BACKUP_TRIAL_H

#include "plugin/ctl/frame/command.h"

extern const struct ls_ctl_command ls_ctl_backup_test_command;

#endif
