/* lockstepctl recovery-position: the position that a cluster manager should compare. */
#ifndef LS_CTL_CMD_RECOVERY_POSITION_H
#define LS_CTL_CMD_RECOVERY_POSITION_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_recovery_position_command;

#endif
