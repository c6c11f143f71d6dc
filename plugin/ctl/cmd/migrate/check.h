/* lockstepctl migrate check. */
#ifndef LS_CTL_CMD_MIGRATE_CHECK_H
#define LS_CTL_CMD_MIGRATE_CHECK_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_migrate_check_command;

#endif
