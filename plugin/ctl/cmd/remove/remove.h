/* lockstepctl remove. */
#ifndef LS_CTL_CMD_REMOVE_REMOVE_H
#define LS_CTL_CMD_REMOVE_REMOVE_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_remove_command;

#endif
