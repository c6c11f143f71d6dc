/* Opens the node's port for IPv6 when the cluster turns out to need it.
 *
 * Without gmcast.listen_addr a node listens at 0.0.0.0, and a host name does not show its family
 * until it is resolved. IPv6 is added once this node's own name, or a configured peer, has only
 * IPv6 addresses. It is not opened always: the firewall of an IPv4 cluster may not cover it. */
#include "gcomm/net/internal.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <string.h>

constexpr int64_t LOOKUP_AGAIN_US =
    3'000'000; /* a container's name may appear only after its start */

static bool listens_on_ipv4_only(const struct ls_net *net)
{
    return net->listener != NULL && net->listener_ipv6 == NULL &&
           strcmp(net->listen.host, "0.0.0.0") == 0;
}

bool ls_ipv6_only(const struct ls_dns_result *result)
{
    for (size_t i = 0; i < result->count; i++) {
        if (result->addr[i][0] != '[') {
            return false;
        }
    }
    return result->count > 0;
}

void ls_ipv6_needed(struct ls_net *net, const char *host)
{
    struct ls_error err = {};

    if (net->ipv6_host[0] == '\0') {
        (void)snprintf(net->ipv6_host, sizeof(net->ipv6_host), "%s", host);
    }
    if (!net->listen_default || !listens_on_ipv4_only(net)) {
        return;
    }
    if (ls_tcp_listen_ipv6(net->listener, &net->listener_ipv6, &err) == LS_OK) {
        ls_info("(%s, '%s') also listening at %s://[::]:%u, because '%s' has only IPv6 addresses",
                net->short_id, net->listen_text, net->scheme, (unsigned)net->port, host);
    } else {
        ls_net_warn(net, "listen on IPv6",
                    "'%s' has only IPv6 addresses, but this node %s. No node can connect to it "
                    "over IPv6: enable IPv6 or free the port, then restart this node",
                    host, err.text);
    }
}

static void own_name_is_ipv6(struct ls_net *net)
{
    if (net->listen_default) {
        ls_ipv6_needed(net, net->advertise_host);
        return;
    }
    ls_net_warn(net, "listen on IPv6",
                "this node's address '%s' is IPv6 only, but gmcast.listen_addr is IPv4 only. No "
                "node can connect to it there: set gmcast.listen_addr=%s://[::]:%u",
                net->advertise_host, net->scheme, (unsigned)net->port);
}

static void own_name_resolved(void *ctx, enum ls_rc rc, const struct ls_dns_result *result,
                              const char *why)
{
    struct ls_net *net = ctx;

    net->own_query = NULL;
    net->own_lookup_us = rc == LS_OK ? INT64_MAX : ls_clock_us() + LOOKUP_AGAIN_US;
    if (ls_ipv6_only(result)) {
        own_name_is_ipv6(net);
    }
}

void ls_ipv6_tick(struct ls_net *net, int64_t now_us)
{
    const char *host = net->advertise_host;

    if (now_us < net->own_lookup_us || net->own_query != NULL || !listens_on_ipv4_only(net)) {
        return;
    }
    net->own_lookup_us = INT64_MAX;
    if (strchr(host, ':') != NULL) {
        own_name_is_ipv6(net);
    } else if (host[0] != '\0' && !ls_address_is_numeric(host)) {
        net->own_lookup_us = now_us + LOOKUP_AGAIN_US;
        (void)ls_dns_resolve(net->loop, host, net->port, own_name_resolved, net, &net->own_query);
    }
}

void ls_ipv6_destroy(struct ls_net *net)
{
    if (net->own_query != NULL) {
        ls_dns_cancel(net->own_query);
    }
    ls_tcp_listener_close(net->listener_ipv6);
}
