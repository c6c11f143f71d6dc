/* lockstepctl migrate fence and unfence. */
#ifndef LS_CTL_CMD_MIGRATE_FENCE_H
#define LS_CTL_CMD_MIGRATE_FENCE_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_migrate_fence_command, ls_ctl_migrate_unfence_command;

#endif
