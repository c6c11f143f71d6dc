/* The network's part of an SST: see sst.h. */
#include "gcomm/net/internal.h"

#include <errno.h>
#include <string.h>

bool ls_net_sst_peer(struct ls_net *net, const struct ls_uuid *peer, struct ls_net_sst_peer *out)
{
    const struct peer *p = ls_peer_find(net, peer);

    if (p == NULL || p->main == NULL) {
        return false;
    }
    *out = (struct ls_net_sst_peer){p->incarnation, p->main->sst_methods};
    return true;
}

void ls_net_sst_report(struct ls_net *net, const struct ls_uuid *peer, uint64_t bytes)
{
    const struct peer *p = ls_peer_find(net, peer);

    if (p != NULL && p->main != NULL) {
        ls_conn_signal(p->main, LS_FRAME_SST_BYTES, bytes);
    }
}

/* Needs no main connection, so that the SST resumes as soon as a partition heals. */
bool ls_net_sst_dial(struct ls_net *net, const struct ls_net_sst_id *id, struct ls_error *err)
{
    struct peer *p = ls_peer_find(net, &id->peer);
    struct conn *c;

    if (net->isolated || p == NULL || p->dial[0] == '\0') {
        (void)ls_error_set(err, LS_E_CLOSED, "%s",
                           net->isolated ? "this node is isolated" : "its address is not known");
        return false;
    }
    if (!ls_dial_connect(net, p->dial, LS_HELLO_SST, &c, err)) {
        return false;
    }
    c->peer = p;
    c->sst = *id;
    return true;
}

enum ls_rc ls_sst_check(struct conn *c, const struct ls_hello *h, struct ls_error *err)
{
    const struct ls_net *net = c->net;

    if (c->dialled) {
        return LS_OK; /* the joiner has answered, so it is the process that requested the SST */
    }
    if (net->sst.expects == NULL) {
        return ls_error_set(err, LS_E_INVAL, "it receives no SST on its replication port");
    }
    if (h->sst_incarnation != net->incarnation) {
        return ls_error_set(err, LS_E_INVAL, "the joiner has restarted since it requested the SST");
    }
    c->sst = (struct ls_net_sst_id){h->id, h->incarnation, h->sst_index, ls_tcp_is_secure(c->tcp)};
    return net->sst.expects(net->sst.ctx, &c->sst, err);
}

/* Neither side sends more until the other has its HELLO, so no byte stays behind in a buffer. */
void ls_sst_hand_over(struct conn *c)
{
    struct ls_net *net = c->net;
    struct ls_tcp_detached *tcp = NULL;

    c->sst.encrypted = ls_tcp_is_secure(c->tcp);
    if (c->out.bytes == 0 && c->in_pos == c->in_len) {
        tcp = ls_tcp_detach(c->tcp);
    }
    if (tcp == NULL) {
        ls_conn_close(c, "invalid handshake");
        return;
    }
    c->tcp = NULL;
    c->state = CONN_CLOSED;
    net->sst.connected(net->sst.ctx, &c->sst, tcp);
}

void ls_sst_closed(struct conn *c, const char *why)
{
    bool refused =
        c->dropped || c->tls_error == LS_E_PROTO || strcmp(why, strerror(ECONNREFUSED)) == 0;

    c->net->sst.not_connected(c->net->sst.ctx, &c->sst, why, refused);
}
