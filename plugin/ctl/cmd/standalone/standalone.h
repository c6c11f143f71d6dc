/* lockstepctl standalone. */
#ifndef LS_CTL_CMD_STANDALONE_STANDALONE_H
#define LS_CTL_CMD_STANDALONE_STANDALONE_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_standalone_command;

#endif
