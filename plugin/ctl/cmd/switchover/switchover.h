/* lockstepctl switchover. */
#ifndef LS_CTL_CMD_SWITCHOVER_SWITCHOVER_H
#define LS_CTL_CMD_SWITCHOVER_SWITCHOVER_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_switchover_command;

#endif
