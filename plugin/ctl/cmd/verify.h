/* lockstepctl verify. */
#ifndef LS_CTL_CMD_VERIFY_H
#define LS_CTL_CMD_VERIFY_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_verify_command;

#endif
