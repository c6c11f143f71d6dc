/* Says what to change in a proxy when a data node comes or goes. */
#ifndef LS_CTL_HOST_PROXY_ADVICE_H
#define LS_CTL_HOST_PROXY_ADVICE_H

#include "plugin/ctl/cluster/node.h"

/* Prints how to add the new node n, which is connected and has this address, to each proxy. */
void ls_proxy_advise_addition(const struct ls_ctl_node *n, const char *host);
/* Prints how to take the node with this name out of each proxy. */
void ls_proxy_advise_removal(const char *name);

#endif
