/* Says what to change in a proxy when a data node comes or goes. */
#ifndef LS_CTL_HOST_PROXY_ADVICE_H
#define LS_CTL_HOST_PROXY_ADVICE_H

#include "plugin/ctl/cluster/node.h"

/* n is the new node, connected, and host its address. */
void ls_proxy_advise_addition(const struct ls_ctl_node *n, const char *host);
void ls_proxy_advise_removal(const char *name);

#endif
