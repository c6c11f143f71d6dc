/* The status of jobs, such as the scrub, as every node shows it in lockstep_job_NAME: the job's own
 * fields, and "node", "posted", "version" and "now". Times are Unix seconds. Each job has its rules
 * here. */
#ifndef LS_PROBLEMS_JOBS_H
#define LS_PROBLEMS_JOBS_H

#include "plugin/problems/facts.h"
#include "plugin/problems/list.h"
#include "plugin/records/job.h"

/* For json_decref(); NULL if that job has no status. */
json_t *ls_job_read(const struct ls_facts *f, const char *name);
/* Whether that job has a list in this field, with this text in it. */
bool ls_job_lists(const struct ls_facts *f, const char *name, const char *field, const char *item);
/* Seconds since the time in this field; -1 if there is none. */
int64_t ls_job_age(const json_t *job, const char *field);

/* For people: "42 s", "5 min", "3 h", "2 days". Use as ls_job_span(seconds).text. */
struct ls_job_span {
    char text[32];
};
struct ls_job_span ls_job_span(int64_t seconds);

/* An object with the status of each known job, and its "summary" if it has one. For json_decref().
 * With several nodes, the newest status of each job counts. */
json_t *ls_jobs_of(const struct ls_facts *nodes, size_t count);
void ls_problems_of_jobs(struct ls_problems *p, const json_t *jobs);

/* A job's time that is further in the future is by a wrong clock. */
#define LS_BACKUP_SKEW_S 120

/* The job that the scrub's service posts this often, as its sign of life. */
#define LS_JOB_SCRUB_BEAT "scrub_beat"
#define LS_SCRUB_BEAT_S 15
/* Its list of problems that one node's variables do not show. Each has "code", "level", "title" and
 * "detail" (list.h), where the title is without the name in "node". */
#define LS_SCRUB_FINDINGS "findings"

/* ---- trials ---- */

/* The rules for the job "trials": what the services on each node have found by trying. Its list
 * has an entry for each node and kind, with "node", "kind", "text", and "at" for the time of the
 * trial. A service repeats its entries, so they lapse when it has ended. */

#define LS_TRIALS_LIST "entries"
#define LS_TRIAL_REPEAT_S 240 /* within a round of the backup timer */

/* These kinds have an entry only after a failure, whose text is the cause. */
#define LS_TRIAL_SCRUB "scrub"   /* the scrub's logins, on all nodes */
#define LS_TRIAL_BACKUP "backup" /* the login of the backup timer */
#define LS_TRIAL_SST "sst"       /* what a donor needs */
/* Its text is a short digest of the health endpoint's token. */
#define LS_TRIAL_TOKEN "token"

bool ls_trial_has_lapsed(const json_t *job, const json_t *entry);
/* The current entry, or NULL. */
const json_t *ls_trial_find(const json_t *job, const char *node, const char *kind);

/* For one failure. */
void ls_problems_of_trial(struct ls_problems *p, const char *node, const char *kind,
                          const char *cause);

#endif
