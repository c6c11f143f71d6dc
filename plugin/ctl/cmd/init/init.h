/* lockstepctl init. */
#ifndef LS_CTL_CMD_INIT_INIT_H
#define LS_CTL_CMD_INIT_INIT_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_init_command;

#endif
