/* lockstepctl join. */
#ifndef LS_CTL_CMD_JOIN_JOIN_H
#define LS_CTL_CMD_JOIN_JOIN_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_join_command;

#endif
