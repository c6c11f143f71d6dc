/* Whether `migrate fence` has fenced a running node. */
#ifndef LS_CTL_CLUSTER_FENCED_H
#define LS_CTL_CLUSTER_FENCED_H

#include "plugin/ctl/cluster/node.h"
#include "sst/state/fence.h"

/* The fence that the node stores. Only Lockstep does that. */
bool ls_ctl_stored_fence(const struct ls_ctl_node *n, struct ls_fence *out);
/* wsrep_reject_queries is on: all that shows of a fence under Galera. */
bool ls_ctl_rejects_queries(const struct ls_ctl_node *n);
/* It stores a fence, or shows the effects of one: Galera stores none. */
bool ls_ctl_is_fenced(const struct ls_ctl_node *n);
/* Leaves this account's name on the node, or removes it; see LS_FENCE_VARIABLE. */
bool ls_ctl_mark_fence(struct ls_ctl_node *n, bool fenced);
/* Reads again the system variables that `status` depends on. For ls_ctl_cluster_each(). */
void ls_ctl_refresh_fence(struct ls_ctl_node *n, size_t index, void *ctx);

#endif
