/* See checks.h. */
#include "plugin/ctl/schema/checks.h"

#include "plugin/ctl/schema/table_checks.h"

#define TIMEOUT_US 60000000

json_t *ls_doctor_schema_findings(const struct ls_ctl_cluster *c, enum ls_ctl_provider target)
{
    struct ls_doctor d = {
        .cluster = c, .timeout_us = TIMEOUT_US, .findings = json_array(), .target = target};

    ls_doctor_run(&d, ls_doctor_tables_checks, &(struct ls_ctl_list){0});
    return d.findings;
}
