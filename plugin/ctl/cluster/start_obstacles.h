/* Finds the settings of a server with which Lockstep refuses to start. */
#ifndef LS_CTL_CLUSTER_START_OBSTACLES_H
#define LS_CTL_CLUSTER_START_OBSTACLES_H

#include "plugin/ctl/cluster/node.h"

/* Returns an array of {"problem", "fix"}, without full stops, for json_decref(). Only the option
 * files show the filters, so those of another machine are not seen. */
json_t *ls_start_obstacles(const struct ls_ctl_node *n);

#endif
