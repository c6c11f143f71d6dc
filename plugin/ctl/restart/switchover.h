/* lockstepctl switchover. */
#ifndef LS_CTL_SWITCHOVER_H
#define LS_CTL_SWITCHOVER_H

#include "plugin/ctl/frame/command.h"

extern const struct ls_ctl_command ls_ctl_switchover_command;

#endif
