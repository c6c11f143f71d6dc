/* The metrics that come from the status of jobs (plugin/problems/jobs.h). */
#ifndef LS_HEALTH_JOB_METRICS_H
#define LS_HEALTH_JOB_METRICS_H

#include "plugin/problems/facts.h"

#include <stdio.h>

/* A metric whose job or field is absent is left out. */
void ls_job_metrics_put(FILE *out, const struct ls_facts *f);

#endif
