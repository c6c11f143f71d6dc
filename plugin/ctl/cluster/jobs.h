/* Posts and reads the status of a job: one small JSON object, which the provider passes to all
 * nodes (plugin/provider/stats/jobs.h). Every account can read it, and so can the live page. */
#ifndef LS_CTL_CLUSTER_JOBS_H
#define LS_CTL_CLUSTER_JOBS_H

#include "plugin/ctl/cluster/cluster.h"

/* The node's provider keeps the status of jobs. */
bool ls_ctl_has_jobs(const struct ls_ctl_node *n);
/* The object is small enough to be posted. */
bool ls_ctl_job_fits(const json_t *data);

/* Replaces the status, or with NULL removes it. It needs SUPER. False: see n->error.
 * LS_JOB_TRIALS can also be posted to a node that is without_sql. */
bool ls_ctl_job_post(struct ls_ctl_node *n, const char *name, const json_t *data);
/* The same, but only if the node's status is still the one of its last refresh. Refreshes the
 * node; *replaced tells whether it then shows `data`. */
bool ls_ctl_job_replace(struct ls_ctl_node *n, const char *name, const json_t *data,
                        bool *replaced);
/* Adds the item to the list in this field, or takes it out, and keeps the job's other fields. The
 * oldest items make way if space runs out. Refreshes the node. False: see n->error. */
bool ls_ctl_job_set_listed(struct ls_ctl_node *n, const char *name, const char *field,
                           const char *item, bool listed);

/* As ls_job_read(), as of the last connect or refresh. */
json_t *ls_ctl_job(const struct ls_ctl_node *n, const char *name);
/* A field of that; 0 if there is none. */
int64_t ls_ctl_job_number(const struct ls_ctl_node *n, const char *name, const char *field);
/* As ls_jobs_of(), from the nodes that are in the cluster of `witness`, which may be NULL. */
json_t *ls_ctl_jobs(const struct ls_ctl_cluster *c, const struct ls_ctl_node *witness);

/* Marks a connection as that of a background job, for which `drain` does not wait: it holds a lock
 * of this name, followed by its id. The connections of a command that only reads are marked at
 * their login. */
#define LS_CTL_JOB_MARK "lockstep-job-"
bool ls_ctl_job_mark(struct ls_ctl_node *n);

#endif
