/* The members of a cluster as one node sees them, whatever its release or provider. */
#ifndef LS_CTL_CLUSTER_MEMBERS_H
#define LS_CTL_CLUSTER_MEMBERS_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/problems/list.h"

/* An array with an object for each member, in the order of the view; for json_decref(). The objects
 * are the node's lockstep_member_row_NN. An older release or Galera gives fewer fields, but always:
 * "address" (for SQL; "" if there is none), "self" on the node's own, and the "role" of an
 * arbitrator. */
json_t *ls_ctl_members(const struct ls_ctl_node *n);

bool ls_ctl_member_is(const json_t *member, const char *flag);
bool ls_ctl_member_is_arbitrator(const json_t *member);
bool ls_ctl_is_replica(const struct ls_ctl_node *n);
/* Whether the node lists itself as a member that does not vote yet. */
bool ls_ctl_is_learner(const struct ls_ctl_node *n);

#endif
