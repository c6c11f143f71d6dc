/* lockstepctl migrate switch. */
#ifndef LS_CTL_CMD_MIGRATE_SWITCH_H
#define LS_CTL_CMD_MIGRATE_SWITCH_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_migrate_switch_command;

#endif
