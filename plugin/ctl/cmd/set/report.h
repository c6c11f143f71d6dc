/* Shows what the nodes have of the shared settings. */
#ifndef LS_CTL_CMD_SET_REPORT_H
#define LS_CTL_CMD_SET_REPORT_H

#include "plugin/ctl/cluster/cluster.h"

/* Waits for the nodes to follow a change that was committed on `origin`. `values` has each changed
 * name, with null for one that was taken back. */
enum ls_ctl_exit ls_set_report_change(struct ls_ctl_cluster *c, struct ls_ctl_node *origin,
                                      json_t *values);
enum ls_ctl_exit ls_set_report_list(struct ls_ctl_cluster *c);

#endif
