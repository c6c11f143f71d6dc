/* The advice is in the terms of our HAProxy examples. */
#include "plugin/ctl/host/proxy_advice.h"

#include "plugin/ctl/cli/output.h"

#include <string.h>

void ls_proxy_advise_addition(const struct ls_ctl_node *n, const char *host)
{
    bool is_ipv6 = strchr(host, ':') != NULL;

    ls_ctl_say(LS_CTL_PLAIN,
               "If clients connect through a proxy, add this node to each one. In HAProxy, add "
               "'server %s %s%s%s:%s' at the end of each list of servers, and reload it.",
               n->name, is_ipv6 ? "[" : "", host, is_ipv6 ? "]" : "", ls_ctl_variable(n, "port"));
}

void ls_proxy_advise_removal(const char *name)
{
    ls_ctl_say(
        LS_CTL_PLAIN,
        "If clients connect through a proxy, take %s out of each one. In HAProxy, delete its "
        "line from each list of servers, and reload it.",
        name);
}
