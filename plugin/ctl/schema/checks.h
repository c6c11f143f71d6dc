/* Checks of tables that replicate badly or not at all. */
#ifndef LS_CTL_SCHEMA_CHECKS_H
#define LS_CTL_SCHEMA_CHECKS_H

#include "plugin/ctl/cluster/check.h"

extern const struct ls_doctor_check ls_doctor_tables_checks[];

/* The findings of `doctor` as they will be under `target`, for json_decref(). The cluster may be
 * one connected server without a provider. */
json_t *ls_doctor_schema_findings(const struct ls_ctl_cluster *c, enum ls_ctl_provider target);

#endif
