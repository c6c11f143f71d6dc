/* lockstepctl undo. */
#ifndef LS_CTL_CMD_UNDO_UNDO_H
#define LS_CTL_CMD_UNDO_UNDO_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_undo_command;

#endif
