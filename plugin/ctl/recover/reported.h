/* lockstepctl recovery-position: the position that a cluster manager should compare. */
#ifndef LS_CTL_REPORTED_H
#define LS_CTL_REPORTED_H

#include "plugin/ctl/frame/command.h"

extern const struct ls_ctl_command ls_ctl_recovery_position_command;

#endif
