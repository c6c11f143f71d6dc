/* Checks of settings that can lose data, or make nodes diverge or leave. */
#ifndef LS_CTL_DOCTOR_SAFETY_H
#define LS_CTL_DOCTOR_SAFETY_H

#include "plugin/ctl/doctor/check.h"

extern const struct ls_doctor_check ls_doctor_safety_checks[];

#endif
