/* See obstacle.h. */
#include "plugin/ctl/cluster/obstacle.h"

#include "plugin/ctl/cluster/jobs.h"
#include "plugin/problems/backup.h"

bool ls_ctl_obstacle_post(struct ls_ctl_node *n, struct ls_ctl_obstacle obstacle)
{
    if (ls_ctl_job_number(n, LS_JOB_BACKUP, "succeeded") == 0 ||
        obstacle.seqno <= ls_ctl_job_number(n, LS_JOB_BACKUP, "seqno") ||
        obstacle.seqno <= ls_ctl_job_number(n, LS_JOB_RESTORE, "seqno")) {
        return true;
    }
    json_auto_t *job =
        json_pack("{s:I, s:s}", "seqno", (json_int_t)obstacle.seqno, "cause", obstacle.cause);
    return ls_ctl_job_post(n, LS_JOB_RESTORE, job);
}

bool ls_ctl_obstacle_keep(struct ls_ctl_node *n, int64_t after, int64_t upto)
{
    int64_t seqno = ls_ctl_job_number(n, LS_JOB_RESTORE, "seqno");

    return seqno == 0 || (after < seqno && seqno <= upto) ||
           ls_ctl_job_post(n, LS_JOB_RESTORE, NULL);
}
