/* The status of jobs, such as the scrub, as every node shows it in lockstep_job_NAME: the job's own
 * fields, and "node", "posted", "version" and "now". Times are Unix seconds. */
#ifndef LS_PROBLEMS_JOBS_H
#define LS_PROBLEMS_JOBS_H

#include "plugin/problems/facts.h"
#include "plugin/problems/list.h"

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

#endif
