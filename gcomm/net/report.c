/* Exchanges reports with a peer, and measures the round trip to it.
 *
 * The round trip is timed with a PING. The kernel's estimate is no
 * use on a quiet connection, because it includes delayed acknowledgements. */
#include "gcomm/net/internal.h"

#include "wsrep/os/clock.h"

void ls_net_send_report(struct ls_net *net, const struct ls_uuid *to, const struct ls_report *r)
{
    struct peer *p = ls_peer_find(net, to);
    uint8_t frame[LS_REPORT_FRAME_MAX];

    if (p == NULL || p->main == NULL) {
        return;
    }
    /* Even and not 0, unlike the values of the other PINGs. */
    ls_conn_signal(p->main, LS_FRAME_PING, (uint64_t)ls_clock_us() * 2);
    ls_conn_send(p->main, frame, ls_report_encode(r, p->main->version, frame));
}

void ls_report_pong(struct conn *c, uint64_t value)
{
    int64_t took_us = ls_clock_us() - (int64_t)(value / 2);

    if (value != 0 && value % 2 == 0 && took_us >= 0) {
        c->round_trips_us[c->round_trip_count++ % ROUND_TRIPS] = took_us;
    }
}

bool ls_report_frame(struct conn *c, const struct ls_frame *f, const uint8_t *body)
{
    struct ls_report_texts texts;
    struct ls_report r;

    if (f->payload_size != 0 || !ls_report_decode(body, f->body_size, c->version, &r, &texts)) {
        return false;
    }
    if (c->net->cb.report != NULL) {
        c->net->cb.report(c->net->cb.ctx, &c->peer->id, &r);
    }
    return true;
}

bool ls_net_get_link(struct ls_net *net, const struct ls_uuid *peer, struct ls_net_link *out)
{
    const struct peer *p = ls_peer_find(net, peer);

    if (p == NULL || p->main == NULL) {
        return false;
    }
    *out = (struct ls_net_link){.received_bytes = p->main->received_bytes, .round_trip_us = -1};
    for (size_t i = 0; i < ROUND_TRIPS && i < p->main->round_trip_count; i++) {
        int64_t us = p->main->round_trips_us[i];
        out->round_trip_us = i == 0 || us < out->round_trip_us ? us : out->round_trip_us;
    }
    return true;
}
