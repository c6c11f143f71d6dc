/* lockstepctl move. */
#ifndef LS_CTL_CMD_MOVE_H
#define LS_CTL_CMD_MOVE_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_move_command;

#endif
