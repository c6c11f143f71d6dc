/* The turn to restart (rule 54), and whether the cluster can spare a node. All is as of the node's
 * last refresh. */
#ifndef LS_CTL_CLUSTER_RESTART_TURN_H
#define LS_CTL_CLUSTER_RESTART_TURN_H

#include "plugin/ctl/cluster/node.h"

enum ls_restart_turn {
    LS_TURN_FREE,
    LS_TURN_OTHERS,
    LS_TURN_OURS,
    LS_TURN_USED, /* ours, and the server has been restarted since it took the turn */
};

/* False for a replica, which needs none, and for a node that shows no status of Lockstep. */
bool ls_restart_takes_turns(const struct ls_ctl_node *n);
/* With LS_TURN_OTHERS, *why says for whom we wait, for free(). why may be NULL. */
enum ls_restart_turn ls_restart_turn(const struct ls_ctl_node *n, char **why);
/* Both refresh the node. False: see n->error. Another node may have been quicker. */
bool ls_restart_take_turn(struct ls_ctl_node *n);
bool ls_restart_end_turn(struct ls_ctl_node *n);

/* Another voter is Synced and in rotation. */
bool ls_restart_another_serves(const struct ls_ctl_node *n);
/* Why the cluster cannot spare this node now, for free(); NULL if it can. */
char *ls_restart_obstacle(struct ls_ctl_node *n);

#endif
