/* See proxy_protocol.h. The health checks use another port, so such a node passes them. */
#include "plugin/ctl/cluster/proxy_protocol.h"

static const char *networks_of(const struct ls_ctl_node *n)
{
    return ls_ctl_variable(n, "proxy_protocol_networks");
}

void ls_proxy_protocol_add_problems(struct ls_problems *p, const struct ls_ctl_cluster *c)
{
    const struct ls_ctl_node *model = NULL;

    LS_EACH_NODE (n, c) {
        model = n->mysql != NULL && networks_of(n)[0] != '\0' ? n : model;
    }
    LS_EACH_NODE (n, c) {
        if (model != NULL && n->mysql != NULL && networks_of(n)[0] == '\0') {
            const bool is_writer = ls_ctl_status_is(n, "lockstep_writer", "ON");

            ls_problems_add(p, is_writer ? LS_LEVEL_ERROR : LS_LEVEL_WARNING,
                            LS_PROBLEM_REFUSES_CONNECTIONS, n->name,
                            "refuses the clients of a proxy that uses the PROXY protocol");
            ls_problems_detail(p,
                               "it lacks proxy_protocol_networks. Give it the value of %s, with "
                               "SET GLOBAL and in its option file",
                               model->name);
        }
    }
}
