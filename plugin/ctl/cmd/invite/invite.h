/* lockstepctl invite. */
#ifndef LS_CTL_CMD_INVITE_INVITE_H
#define LS_CTL_CMD_INVITE_INVITE_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_invite_command;

#endif
