/* lockstepctl role. */
#ifndef LS_CTL_ROLE_H
#define LS_CTL_ROLE_H

#include "plugin/ctl/frame/command.h"

extern const struct ls_ctl_command ls_ctl_role_command;

#endif
