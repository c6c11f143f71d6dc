/* lockstepctl conflicts. */
#ifndef LS_CTL_CMD_CONFLICTS_H
#define LS_CTL_CMD_CONFLICTS_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_conflicts_command;

#endif
