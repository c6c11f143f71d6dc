/* See proxy_advice.h. */
#include "plugin/ctl/host/proxy_advice.h"

#include "plugin/ctl/cli/output.h"

#define HOW                                                                                        \
    "For HAProxy, replace its file with the output of 'lockstepctl haproxy', and reload it. The "  \
    "manual's 'Load balancers' has a way that closes no session."

void ls_proxy_advise_addition(const struct ls_ctl_node *n, const char *host)
{
    ls_ctl_say(LS_CTL_PLAIN, "If clients connect through a proxy, add %s at %s to each one. " HOW,
               n->name, host);
}

void ls_proxy_advise_removal(const char *name)
{
    ls_ctl_say(LS_CTL_PLAIN, "If clients connect through a proxy, take %s out of each one. " HOW,
               name);
}
