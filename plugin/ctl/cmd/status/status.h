/* lockstepctl status. */
#ifndef LS_CTL_CMD_STATUS_STATUS_H
#define LS_CTL_CMD_STATUS_STATUS_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_status_command;

#endif
