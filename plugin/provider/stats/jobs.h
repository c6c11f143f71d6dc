/* The status of jobs, such as the scrub: for each job one small JSON object, which lockstepctl
 * posts to one node and every node shows as lockstep_job_NAME.
 *
 * Nothing here is ordered. Each node repeats what it knows in its reports, one job at a time, and
 * keeps the highest version of each. So a joiner learns all of it, also after an SST. A status
 * belongs to the cluster state UUID under which it was posted. */
#ifndef LS_PROVIDER_STATS_JOBS_H
#define LS_PROVIDER_STATS_JOBS_H

#include "plugin/provider/stats/rows.h"

#include "gcomm/wire/report.h"
#include "plugin/records/job.h"
#include "wsrep/base/error.h"

struct ls_provider;

/* Reads lockstep-jobs.dat in dir, and starts the thread that saves it. */
void ls_jobs_start(struct ls_provider *p, const char *dir);
void ls_jobs_stop(struct ls_provider *p);

enum ls_rc ls_jobs_post(struct ls_provider *p, const char *request, struct ls_error *err);
void ls_jobs_add_rows(struct ls_provider *p, struct ls_status_rows *rows);

/* The replication engine's callbacks; ctx is the provider. */
bool ls_jobs_next(void *ctx, bool due, char out[LS_REPORT_JOB_SIZE]);
void ls_jobs_received(void *ctx, const char *text, size_t size);

#endif
