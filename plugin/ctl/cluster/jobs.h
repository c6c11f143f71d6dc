/* Posts and reads the status of a job: one small JSON object, which the provider passes to all
 * nodes (plugin/provider/stats/jobs.h). Every account can read it, and so can the live page. */
#ifndef LS_CTL_CLUSTER_JOBS_H
#define LS_CTL_CLUSTER_JOBS_H

#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/problems/jobs.h"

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

/* ---- the job "restore" ---- */

/* The job "restore": the highest seqno that the newest backup may not be restored beyond, and why.
 * It exists only while there is one. `status` warns of it, and it makes a backup due. */

struct ls_ctl_obstacle {
    int64_t seqno;     /* 0: there is none */
    const char *cause; /* a clause; it names no data, because every account can read it */
};

/* These two go by the last refresh of n. False: see n->error. */

/* Does nothing without a backup from before that seqno, or if a later obstacle is posted. */
bool ls_ctl_obstacle_post(struct ls_ctl_node *n, struct ls_ctl_obstacle obstacle);
/* Removes the obstacle unless it is above `after` and at most `upto`. */
bool ls_ctl_obstacle_keep(struct ls_ctl_node *n, int64_t after, int64_t upto);

/* ---- the job "trials" ---- */

/* Posts what a service has found by trying (plugin/problems/jobs.h). */

/* Makes the local node's entries as in `texts`, which maps a kind to its text, or to null for no
 * entry. n must have a current status, and needs no connection. Nothing is sent while the entries
 * are right and recent. All nodes write the same job, so a service keeps calling this. */
void ls_ctl_trials_post(struct ls_ctl_node *n, const json_t *texts);
/* The cause of a failed login without the advice, for free(). */
char *ls_ctl_trial_cause(const struct ls_ctl_node *n);

#endif
