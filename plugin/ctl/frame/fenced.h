/* Whether `migrate fence` has fenced a running node. */
#ifndef LS_CTL_FENCED_H
#define LS_CTL_FENCED_H

#include "plugin/ctl/frame/node.h"
#include "sst/state/fence.h"

/* The fence that the node stores. Only Lockstep does that. */
bool ls_ctl_stored_fence(const struct ls_ctl_node *n, struct ls_fence *out);
/* wsrep_reject_queries is on: all that shows of a fence under Galera. */
bool ls_ctl_rejects_queries(const struct ls_ctl_node *n);
/* It stores a fence, or shows the effects of one: Galera and older releases store none. */
bool ls_ctl_is_fenced(const struct ls_ctl_node *n);

#endif
