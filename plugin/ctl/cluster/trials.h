/* Posts what a service has found by trying (plugin/problems/trials.h). */
#ifndef LS_CTL_CLUSTER_TRIALS_H
#define LS_CTL_CLUSTER_TRIALS_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/problems/trials.h"

/* Makes the local node's entries as in `texts`, which maps a kind to its text, or to null for no
 * entry. n must have a current status, and needs no connection. Nothing is sent while the entries
 * are right and recent. All nodes write the same job, so a service keeps calling this. */
void ls_ctl_trials_post(struct ls_ctl_node *n, const json_t *texts);
/* The cause of a failed login without the advice, for free(). */
char *ls_ctl_trial_cause(const struct ls_ctl_node *n);

#endif
