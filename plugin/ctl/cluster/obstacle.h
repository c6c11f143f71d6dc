/* The job "restore": the highest seqno that the newest backup may not be restored beyond, and why.
 * It exists only while there is one. `status` warns of it, and it makes a backup due. */
#ifndef LS_CTL_CLUSTER_OBSTACLE_H
#define LS_CTL_CLUSTER_OBSTACLE_H

#include "plugin/ctl/cluster/node.h"

struct ls_ctl_obstacle {
    int64_t seqno;     /* 0: there is none */
    const char *cause; /* a clause; it names no data, because every account can read it */
};

/* These two go by the last refresh of n. False: see n->error. */

/* Does nothing without a backup from before that seqno, or if a later obstacle is posted. */
bool ls_ctl_obstacle_post(struct ls_ctl_node *n, struct ls_ctl_obstacle obstacle);
/* Removes the obstacle unless it is above `after` and at most `upto`. */
bool ls_ctl_obstacle_keep(struct ls_ctl_node *n, int64_t after, int64_t upto);

#endif
