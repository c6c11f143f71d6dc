/* The command set. */
#ifndef LS_CTL_CMD_SET_H
#define LS_CTL_CMD_SET_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_set_command;

#endif
