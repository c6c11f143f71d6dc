/* lockstepctl restart. */
#ifndef LS_CTL_CMD_RESTART_H
#define LS_CTL_CMD_RESTART_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_restart_command;

#endif
