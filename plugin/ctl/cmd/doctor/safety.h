/* Checks of settings that can lose data, or make nodes diverge or leave. */
#ifndef LS_CTL_CMD_DOCTOR_SAFETY_H
#define LS_CTL_CMD_DOCTOR_SAFETY_H

#include "plugin/ctl/cluster/check.h"

extern const struct ls_doctor_check ls_doctor_safety_checks[];

#endif
