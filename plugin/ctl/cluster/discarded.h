/* The commits that votes have discarded, as all nodes together report them. */
#ifndef LS_CTL_CLUSTER_DISCARDED_H
#define LS_CTL_CLUSTER_DISCARDED_H

#include "plugin/ctl/cluster/cluster.h"

/* Returns a new array of {seqno, node, what, time, files: [{node, path}]}, sorted by seqno. Sets
 * *unlisted, unless that is NULL, to the most commits that a node counts beyond its list. */
json_t *ls_ctl_discarded(const struct ls_ctl_cluster *c, int64_t *unlisted);

#endif
