/* Checks of TLS and encryption. */
#ifndef LS_CTL_CMD_DOCTOR_SECURITY_H
#define LS_CTL_CMD_DOCTOR_SECURITY_H

#include "plugin/ctl/cluster/check.h"

extern const struct ls_doctor_check ls_doctor_security_checks[];

#endif
