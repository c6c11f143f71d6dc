/* lockstepctl admin-login. */
#ifndef LS_CTL_CMD_ADMIN_LOGIN_H
#define LS_CTL_CMD_ADMIN_LOGIN_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_admin_login_command;

#endif
