/* Checks of tables that replicate badly or not at all. */
#ifndef LS_CTL_SCHEMA_TABLE_CHECKS_H
#define LS_CTL_SCHEMA_TABLE_CHECKS_H

#include "plugin/ctl/cluster/check.h"

extern const struct ls_doctor_check ls_doctor_tables_checks[];

#endif
