/* lockstepctl migrate verify. */
#ifndef LS_CTL_CMD_MIGRATE_VERIFY_H
#define LS_CTL_CMD_MIGRATE_VERIFY_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_migrate_verify_command;

#endif
