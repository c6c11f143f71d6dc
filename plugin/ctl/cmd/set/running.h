/* Gives provider options and actions to running nodes, which forget them at their restart. */
#ifndef LS_CTL_CMD_SET_RUNNING_H
#define LS_CTL_CMD_SET_RUNNING_H

#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cmd/set/request.h"

enum ls_ctl_exit ls_set_running_on(struct ls_ctl_node **nodes, size_t count,
                                   const struct ls_set_request *r);

#endif
