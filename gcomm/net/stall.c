/* Detects main connections that are stalled, so that a new connection can replace them.
 *
 * During a partition TCP doubles its retransmission timer, so the old connection stays silent after
 * the heal for about as long as the partition lasted, and for ever if a firewall has lost its
 * state. A connection is stalled when the peer's kernel has acknowledged nothing for STALL_US. The
 * peer is then dialled again, and the old connection stays in use until a new one has brought the
 * peer's HELLO: a stall alone reports nothing to the replication engine. A process that is stopped
 * or does not read causes no stall, because its kernel still answers. */
#include "gcomm/net/internal.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

constexpr int64_t STALL_US =
    2'000'000; /* after a shorter partition TCP retransmits within about a second */
#define STALL_ROUND_TRIPS 4
constexpr int64_t IDLE_US =
    1'000'000; /* then a PING: both sides must notice, since only one may be able to dial */

/* A message or a bulk payload is partly transferred, in either direction. */
static bool is_transferring(const struct ls_net *net, const struct peer *p)
{
    for (const struct conn *c = net->conns; c != NULL; c = c->next) {
        if (c->peer == p && c->state == CONN_UP && (c->out.bytes > 0 || c->in_len > c->in_pos)) {
            return true;
        }
    }
    return p->jobs != NULL;
}

/* A replacement restarts every transfer from its first byte. Waiting as long as the transfer has
 * run lets a large write-set finish on a lossy link. */
static int64_t stall_limit_us(const struct conn *c)
{
    return STALL_US + STALL_ROUND_TRIPS * ls_tcp_round_trip_us(c->tcp) +
           (c->stall.progress_us - c->stall.transfer_us);
}

static void sample(struct conn *c, int64_t now_us)
{
    struct stall *s = &c->stall;
    uint64_t acked_bytes;
    bool owed = ls_tcp_awaits_ack(c->tcp, &acked_bytes);
    bool progress = acked_bytes != s->acked_bytes;

    if (progress || !owed) {
        if (s->progress_us == 0 || !is_transferring(c->net, c->peer)) {
            s->transfer_us = now_us;
        }
        s->acked_bytes = acked_bytes;
        s->progress_us = now_us;
        s->owed_us = 0;
    }
    if (progress || owed) {
        s->active_us = now_us;
    }
    if (owed && s->owed_us == 0) {
        s->owed_us = now_us;
    }
    s->stalled =
        owed && now_us - s->owed_us >= STALL_US && now_us - s->owed_us >= stall_limit_us(c);
}

static void check(struct conn *c, int64_t now_us)
{
    struct ls_net *net = c->net;
    bool was_stalled = c->stall.stalled;
    char id[LS_NET_SHORT_ID_SIZE];

    sample(c, now_us);
    if (c->stall.stalled && !was_stalled) {
        ls_short_id(&c->peer->id, id);
        ls_info("(%s, '%s') peer %s with addr %s://%s has acknowledged no packet for %lld s, "
                "trying a new connection",
                net->short_id, net->listen_text, id, net->scheme, c->peer->shown,
                (long long)((now_us - c->stall.owed_us) / 1000000));
        ls_dial_again(c);
    } else if (now_us - c->stall.active_us >= IDLE_US) {
        c->stall.active_us = now_us;
        ls_conn_signal(c, LS_FRAME_PING, 0);
    }
}

void ls_stall_tick(struct ls_net *net, int64_t now_us)
{
    for (struct peer *p = net->peers; p != NULL; p = p->next) {
        if (p->main != NULL && !p->main->broken) {
            check(p->main, now_us);
        }
    }
}

void ls_stall_replace(struct peer *p)
{
    struct conn *c = p->main;

    if (c == NULL || !c->stall.stalled) {
        return;
    }
    sample(c, ls_clock_us());
    if (c->stall.stalled) {
        c->dropped = true; /* no reconnect: the new connection is there */
        ls_tcp_reset_on_close(c->tcp);
        ls_conn_close(c, "it is stalled, and a new connection replaces it");
    }
}
