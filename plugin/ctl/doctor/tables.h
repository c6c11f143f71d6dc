/* Checks of tables that replicate badly or not at all. */
#ifndef LS_CTL_DOCTOR_TABLES_H
#define LS_CTL_DOCTOR_TABLES_H

#include "plugin/ctl/doctor/check.h"

extern const struct ls_doctor_check ls_doctor_tables_checks[];

#endif
