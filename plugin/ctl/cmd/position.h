/* lockstepctl position. */
#ifndef LS_CTL_CMD_POSITION_H
#define LS_CTL_CMD_POSITION_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_position_command;

#endif
