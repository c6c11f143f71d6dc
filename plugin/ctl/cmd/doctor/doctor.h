/* lockstepctl doctor. */
#ifndef LS_CTL_CMD_DOCTOR_DOCTOR_H
#define LS_CTL_CMD_DOCTOR_DOCTOR_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_doctor_command;

#endif
