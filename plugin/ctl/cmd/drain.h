/* lockstepctl drain and undrain. */
#ifndef LS_CTL_CMD_DRAIN_H
#define LS_CTL_CMD_DRAIN_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_drain_command;
extern const struct ls_ctl_command ls_ctl_undrain_command;

#endif
