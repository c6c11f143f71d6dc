/* lockstepctl role. */
#ifndef LS_CTL_CMD_ROLE_H
#define LS_CTL_CMD_ROLE_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_role_command;

#endif
