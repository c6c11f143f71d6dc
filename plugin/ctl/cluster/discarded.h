/* The commits that votes have discarded, as all nodes together report them. */
#ifndef LS_CTL_CLUSTER_DISCARDED_H
#define LS_CTL_CLUSTER_DISCARDED_H

#include "plugin/ctl/cluster/cluster.h"

/* A new array, by seqno, of {seqno, node, what, time, files: [{node, path}]}. *unlisted, which may
 * be NULL: the most commits that a node counts beyond its list. */
json_t *ls_ctl_discarded(const struct ls_ctl_cluster *c, int64_t *unlisted);

#endif
