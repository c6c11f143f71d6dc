/* lockstepctl wait. */
#ifndef LS_CTL_WAIT_H
#define LS_CTL_WAIT_H

#include "plugin/ctl/frame/command.h"

extern const struct ls_ctl_command ls_ctl_wait_command;

#endif
