/* lockstepctl wait. */
#ifndef LS_CTL_CMD_WAIT_H
#define LS_CTL_CMD_WAIT_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_wait_command;

#endif
