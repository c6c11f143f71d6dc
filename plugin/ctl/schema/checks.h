/* Checks of tables that replicate badly or not at all. */
#ifndef LS_CTL_SCHEMA_CHECKS_H
#define LS_CTL_SCHEMA_CHECKS_H

#include "plugin/ctl/cluster/check.h"

extern const struct ls_doctor_check ls_doctor_tables_checks[];

/* The findings of `doctor` as they will be under `target`, for json_decref(). The cluster may be
 * one connected server without a provider. */
json_t *ls_doctor_schema_findings(const struct ls_ctl_cluster *c, enum ls_ctl_provider target,
                                  const struct ls_ctl_list *ignored);

/* Reports "KINDs WHAT: NAMES. EFFECT", and takes the names. The text shows the first few, JSON all.
 * Returns the finding, or NULL if there are no names. */
json_t *ls_doctor_report_names(struct ls_doctor *d, json_t *names, enum ls_doctor_severity severity,
                               const char *fix, const char *kind, const char *what,
                               const char *effect);

#endif
