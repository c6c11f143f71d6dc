/* Keeps removed nodes and revoked keys out (rule 52). The replication engine decides. */
#include "gcomm/net/internal.h"

static const char *judge(const struct conn *c, const struct ls_uuid *id)
{
    const struct ls_net_callbacks *cb = &c->net->cb;
    struct ls_key_id chain[LS_TLS_CHAIN_MAX];
    size_t count = ls_tcp_peer_keys(c->tcp, chain);

    return cb->judge != NULL ? cb->judge(cb->ctx, id, chain, count) : NULL;
}

const char *ls_judge_hello(struct conn *c, const struct ls_hello *h)
{
    const char *why = judge(c, &h->id);

    if (why != NULL) {
        ls_net_warn(c->net, ls_conn_warn_key(c),
                    "node '%s' at %s is refused, because it was removed or its key is revoked. "
                    "Stop and disable it",
                    h->name, c->addr);
    }
    if (why != NULL && c->endpoint != NULL) {
        c->endpoint->pause_us = LS_NET_PAUSE_REFUSED_US;
    }
    return why;
}

void ls_judge_refused(struct conn *c, const char *text)
{
    const struct endpoint *e = c->endpoint;

    if (e != NULL && ((e->sources | e->named) & ~(unsigned)SOURCE_GOSSIP) != 0 &&
        c->net->cb.refused != NULL) {
        c->net->cb.refused(c->net->cb.ctx, c->addr, text);
    }
}

void ls_net_judge_again(struct ls_net *net)
{
    for (const struct conn *c = net->conns; c != NULL; c = c->next) {
        if (c->state != CONN_CLOSED && c->state != CONN_CONNECTING && !c->broken &&
            c->peer != NULL && !c->peer->member && judge(c, &c->peer->id) != NULL) {
            ls_net_drop(net, &c->peer->id, "it was removed, or its key is revoked");
        }
    }
}
