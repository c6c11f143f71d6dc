/* Finds the nodes that would refuse the clients of a proxy that sends the PROXY protocol. */
#ifndef LS_CTL_CLUSTER_PROXY_PROTOCOL_H
#define LS_CTL_CLUSTER_PROXY_PROTOCOL_H

#include "plugin/ctl/cluster/cluster.h"
#include "plugin/problems/list.h"

/* Adds a problem for each node that lacks proxy_protocol_networks while another node has it. */
void ls_proxy_protocol_add_problems(struct ls_problems *p, const struct ls_ctl_cluster *c);

#endif
