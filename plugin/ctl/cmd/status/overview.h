/* The state of a whole cluster as one JSON object, from what its nodes have answered. It is what
 * `status --json` prints, and what the screen is drawn from. Makes no query. */
#ifndef LS_CTL_CMD_STATUS_OVERVIEW_H
#define LS_CTL_CMD_STATUS_OVERVIEW_H

#include "plugin/ctl/cluster/cluster.h"

/* For json_decref(). */
json_t *ls_ctl_overview(const struct ls_ctl_cluster *c);

/* The node whose view of the members counts: the first with quorum, else the first that has a
 * provider. NULL: there is none. */
const struct ls_ctl_node *ls_ctl_witness(const struct ls_ctl_cluster *c);

#endif
