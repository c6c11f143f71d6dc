/* lockstepctl doctor. */
#ifndef LS_CTL_DOCTOR_H
#define LS_CTL_DOCTOR_H

#include "plugin/ctl/frame/command.h"

extern const struct ls_ctl_command ls_ctl_doctor_command;

#endif
