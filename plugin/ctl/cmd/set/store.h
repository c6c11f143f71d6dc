/* Changes the table of shared settings, after a trial on one node. */
#ifndef LS_CTL_CMD_SET_STORE_H
#define LS_CTL_CMD_SET_STORE_H

#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cmd/set/request.h"

/* The request has passed ls_set_request_check_shared(), and the cluster has no obstacle. */
enum ls_ctl_exit ls_set_store(struct ls_ctl_cluster *c, const struct ls_set_request *r);
enum ls_ctl_exit ls_set_reset(struct ls_ctl_cluster *c, const struct ls_ctl_list *names);

#endif
