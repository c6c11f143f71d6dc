/* lockstepctl upgrade-format. */
#ifndef LS_CTL_CMD_UPGRADE_FORMAT_H
#define LS_CTL_CMD_UPGRADE_FORMAT_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_upgrade_format_command;

#endif
