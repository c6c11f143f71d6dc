/* The check of `doctor` for mariadb-dump. */
#ifndef LS_CTL_CMD_DOCTOR_DUMPS_H
#define LS_CTL_CMD_DOCTOR_DUMPS_H

#include "plugin/ctl/cluster/check.h"

extern const struct ls_doctor_check ls_doctor_dumps_checks[];

#endif
