/* The checks of a schema, for the commands that are about to put it under another provider. */
#ifndef LS_CTL_SCHEMA_CHECKS_H
#define LS_CTL_SCHEMA_CHECKS_H

#include "plugin/ctl/cluster/cluster.h"

/* The findings of `doctor` as they will be under `target`, for json_decref(). The cluster may be
 * one connected server without a provider. */
json_t *ls_doctor_schema_findings(const struct ls_ctl_cluster *c, enum ls_ctl_provider target);

#endif
