/* Checks of TLS and encryption. */
#ifndef LS_CTL_CMD_DOCTOR_SECURITY_H
#define LS_CTL_CMD_DOCTOR_SECURITY_H

#include "plugin/ctl/cluster/check.h"

extern const struct ls_doctor_check ls_doctor_security_checks[];

/* Whether the write-set log is encrypted, and how to get that. */
bool ls_doctor_encrypts_log(const struct ls_ctl_node *n);
const char *ls_doctor_log_encryption_fix(enum ls_ctl_provider provider);

#endif
