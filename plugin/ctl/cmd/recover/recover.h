/* lockstepctl recover. */
#ifndef LS_CTL_CMD_RECOVER_RECOVER_H
#define LS_CTL_CMD_RECOVER_RECOVER_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_recover_command;

#endif
