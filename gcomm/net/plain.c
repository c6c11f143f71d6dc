/* See plain.h. */
#include "gcomm/net/plain.h"

#include "gcomm/net/internal.h"

enum ls_net_security ls_net_security(struct ls_net *net, const struct ls_uuid *peer)
{
    const struct peer *p = ls_peer_find(net, peer);

    if (p == NULL || p->main == NULL || p->main->broken) {
        return LS_NET_UNCONNECTED;
    }
    return ls_tcp_is_secure(p->main->tcp) ? LS_NET_ENCRYPTED : LS_NET_PLAIN;
}

void ls_net_try_tls(struct ls_net *net, const struct ls_uuid *peer)
{
    if (ls_net_security(net, peer) == LS_NET_PLAIN) {
        ls_conn_break(ls_peer_find(net, peer)->main, "a connection with TLS is to replace it");
    }
}

void ls_net_end_plain(struct ls_net *net)
{
    net->tls_dynamic = false;
    for (struct conn *c = net->conns; c != NULL; c = c->next) {
        if (c->state != CONN_CLOSED && !ls_tcp_is_secure(c->tcp)) {
            ls_conn_break(c, "this node admits no plain connections any more");
        }
    }
}

bool ls_net_admits_plain(const struct ls_net *net)
{
    return net->tls == NULL || net->tls_dynamic;
}
