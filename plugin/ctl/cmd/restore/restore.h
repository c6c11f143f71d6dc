/* lockstepctl restore. */
#ifndef LS_CTL_CMD_RESTORE_RESTORE_H
#define LS_CTL_CMD_RESTORE_RESTORE_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_restore_command;

#endif
