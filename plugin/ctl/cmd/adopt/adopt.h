/* lockstepctl adopt. */
#ifndef LS_CTL_CMD_ADOPT_ADOPT_H
#define LS_CTL_CMD_ADOPT_ADOPT_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_adopt_command;

#endif
