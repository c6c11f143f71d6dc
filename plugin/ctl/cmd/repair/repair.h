/* lockstepctl repair. */
#ifndef LS_CTL_CMD_REPAIR_REPAIR_H
#define LS_CTL_CMD_REPAIR_REPAIR_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_repair_command;

#endif
