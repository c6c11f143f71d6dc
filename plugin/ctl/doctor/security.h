/* Checks of TLS and encryption. */
#ifndef LS_CTL_DOCTOR_SECURITY_H
#define LS_CTL_DOCTOR_SECURITY_H

#include "plugin/ctl/doctor/check.h"

extern const struct ls_doctor_check ls_doctor_security_checks[];

#endif
