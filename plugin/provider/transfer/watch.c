/* Each side of an SST knows half of its progress, and reports that to the other once a second: the
 * donor the size of its data, the joiner what has arrived. A tunnel counts that itself. */
#include "plugin/provider/transfer/watch.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/transfer/context.h"

#include "gcomm/net/sst.h"
#include "sst/transport/data_size.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t MEASURE_US = 1'000'000;
#define MEASURE_SHARE 20 /* with very many files, measuring takes at most 1/20 of the time */
constexpr uint64_t BYTES_MAX = (uint64_t)1 << 62; /* JSON's integers are signed */

/* `lock` is held. */
static void set_peer(struct ls_provider *p, const char *method, const struct ls_uuid *peer)
{
    struct ls_sst_watch *w = &p->transfer->watch;
    const struct ls_member *m = ls_config_find(&p->cluster.config, peer);

    w->peer = *peer;
    ls_text_copy(w->meter.peer, sizeof(w->meter.peer), m != NULL ? m->name : "");
    ls_text_copy(w->meter.method, sizeof(w->meter.method), method);
    w->meter.transport = "script";
    w->tunnelled = false;
}

void ls_watch_follow_tunnel(struct ls_provider *p)
{
    const struct ls_sst_transport *t = &p->transfer->transport;
    struct ls_sst_watch *w = &p->transfer->watch;
    struct ls_tunnel_status status;

    if (t->tunnel == NULL) {
        return;
    }
    ls_tunnel_get_status(t->tunnel, &status);
    w->meter.transport = "group";
    w->tunnelled = status.connected;
    if (status.connected) {
        w->meter.done = status.plain_bytes;
        w->meter.wire_bytes = status.wire_bytes;
    }
}

void ls_watch_begin_joiner(struct ls_provider *p)
{
    struct ls_sst_watch *w = &p->transfer->watch;

    ls_mutex_lock(&p->lock);
    ls_meter_start(&w->meter, LS_METER_WAITING, ls_clock_us());
    w->peer = ls_uuid_zero;
    w->since_ms = ls_clock_wall_ms();
    ls_mutex_unlock(&p->lock);
}

void ls_watch_granted(struct ls_provider *p, const char *method, const struct ls_uuid *donor)
{
    struct ls_sst_watch *w = &p->transfer->watch;

    ls_mutex_lock(&p->lock);
    if (w->meter.phase != LS_METER_OFF) {
        ls_meter_start(&w->meter, LS_METER_WAITING, ls_clock_us());
        set_peer(p, method, donor);
    }
    ls_mutex_unlock(&p->lock);
}

void ls_watch_measure(struct ls_provider *p)
{
    struct ls_sst_watch *w = &p->transfer->watch;
    int64_t begin_us = ls_clock_us();

    ls_mutex_lock(&p->lock);
    ls_watch_follow_tunnel(p);
    bool tunnelled = w->tunnelled;
    bool copying = w->meter.phase == LS_METER_WAITING || w->meter.phase == LS_METER_COPYING;
    bool sent = p->transfer->sst.delivered || p->transfer->sst.state == LS_SST_RECEIVED;
    ls_mutex_unlock(&p->lock);
    if (!copying || (!sent && begin_us < w->measure_us)) {
        return;
    }
    uint64_t bytes = tunnelled ? 0 : ls_data_size_received(p->server.data_dir, w->since_ms);
    w->measure_us = begin_us + MEASURE_US + MEASURE_SHARE * (ls_clock_us() - begin_us);
    ls_mutex_lock(&p->lock);
    w->meter.done = bytes > w->meter.done ? bytes : w->meter.done;
    if (sent) {
        w->meter.phase = LS_METER_PREPARING;
    }
    ls_mutex_unlock(&p->lock);
}

/* On a thread of its own, because commits would wait for an applier that did this. */
static void *estimate(void *arg)
{
    struct ls_provider *p = arg;
    struct ls_meter *m = &p->transfer->watch.meter;
    char method[LS_METER_METHOD_SIZE];

    ls_mutex_lock(&p->lock);
    memcpy(method, m->method, sizeof(method));
    ls_mutex_unlock(&p->lock);
    uint64_t bytes = ls_data_size_to_send(p->server.data_dir, method);
    ls_mutex_lock(&p->lock);
    m->total = bytes;
    ls_mutex_unlock(&p->lock);
    return NULL;
}

void ls_watch_begin_donor(struct ls_provider *p, const char *method, const struct ls_uuid *joiner)
{
    struct ls_sst_watch *w = &p->transfer->watch;

    ls_watch_end(p, false);
    ls_mutex_lock(&p->lock);
    ls_meter_start(&w->meter, LS_METER_WAITING, ls_clock_us());
    w->meter.sends = true;
    set_peer(p, method, joiner);
    w->estimates = ls_thread_start(&w->estimator, "ls-sst-size", estimate, p);
    ls_mutex_unlock(&p->lock);
}

void ls_watch_end(struct ls_provider *p, bool succeeded)
{
    struct ls_sst_watch *w = &p->transfer->watch;
    char bytes[LS_METER_BYTES_SIZE], wire[LS_METER_BYTES_SIZE];

    ls_mutex_lock(&p->lock);
    struct ls_sst_watch was = *w;
    w->meter.phase = LS_METER_OFF;
    w->estimates = false;
    ls_mutex_unlock(&p->lock);
    if (was.estimates) {
        ls_thread_join(was.estimator);
    }
    const struct ls_meter *m = &was.meter;
    if (!succeeded || m->phase == LS_METER_OFF) {
        return;
    }
    const char *direction = m->sends ? "to" : "from";
    double seconds = (double)(ls_clock_us() - m->started_us) / 1e6;
    if (was.tunnelled) {
        ls_info("SST %s %s: %s in %.1f s, compressed to %s", direction, m->peer,
                ls_meter_bytes((double)m->done, bytes), seconds,
                ls_meter_bytes((double)m->wire_bytes, wire));
    } else {
        ls_info("SST %s %s: about %s in %.1f s", direction, m->peer,
                ls_meter_bytes((double)(m->sends ? m->total : m->done), bytes), seconds);
    }
}

void ls_watch_once_a_second(struct ls_provider *p)
{
    struct ls_sst_watch *w = &p->transfer->watch;
    char text[LS_METER_TEXT_SIZE];

    ls_mutex_lock(&p->lock);
    ls_watch_follow_tunnel(p);
    bool due = ls_meter_sample(&w->meter, ls_clock_us());
    struct ls_meter m = w->meter;
    struct ls_uuid peer = w->peer;
    ls_mutex_unlock(&p->lock);
    if (m.phase == LS_METER_OFF || ls_uuid_is_zero(&peer)) {
        return; /* a joiner that waits for a donor logs why */
    }
    ls_meter_text(&m, text);
    if (due) {
        ls_info("%s", text);
    }
    if (!m.sends && !atomic_load(&p->state.storage_up) && m.phase == LS_METER_COPYING) {
        ls_server_notify_manager(text);
    }
    struct ls_engine *e = ls_node_use_engine(p);
    if (e != NULL) {
        ls_net_sst_report(ls_engine_net(e), &peer, m.sends ? m.total : m.done);
        ls_node_drop_engine(p);
    }
}

void ls_watch_reported(void *ctx, const struct ls_uuid *peer, uint64_t bytes)
{
    struct ls_provider *p = ctx;
    struct ls_sst_watch *w = &p->transfer->watch;

    ls_mutex_lock(&p->lock);
    if (w->meter.phase != LS_METER_OFF && ls_uuid_equal(peer, &w->peer) && bytes < BYTES_MAX &&
        !(w->meter.sends && w->tunnelled)) {
        *(w->meter.sends ? &w->meter.done : &w->meter.total) = bytes;
    }
    ls_mutex_unlock(&p->lock);
}

void ls_watch_get(struct ls_provider *p, struct ls_meter *out)
{
    ls_mutex_lock(&p->lock);
    *out = p->transfer->watch.meter;
    ls_mutex_unlock(&p->lock);
    if (out->phase == LS_METER_OFF) {
        ls_ist_get(p, out);
    }
}

/* ---- the ISTs of other nodes ---- */

/* The leader has no state for an IST, which is only its stream. It takes a member for the receiver
 * of one while that is joining, has no donor, and reports an applied seqno. */

/* `lock` is held. */
static bool catches_up(const struct ls_provider *p, const struct ls_member *m)
{
    for (size_t i = 0; i < p->cluster.transfer_count; i++) {
        if (ls_uuid_equal(&p->cluster.transfers[i].joiner, &m->id)) {
            return false;
        }
    }
    return m->state != LS_NODE_SYNCED && m->state != LS_NODE_DONOR && !m->no_data &&
           !ls_uuid_equal(&m->id, &p->cluster.self);
}

/* `lock` is held. Forgets the ISTs that have ended. True: some member catches up. */
static bool review(struct ls_provider *p)
{
    const struct ls_config *c = &p->cluster.config;
    bool any = false;

    for (size_t i = 0; i < LS_MAX_MEMBERS; i++) {
        struct ls_ist_sent *s = &p->transfer->sent[i];
        const struct ls_member *m = ls_config_find(c, &s->id);
        if (m == NULL || m->incarnation != s->incarnation || !catches_up(p, m)) {
            s->meter.phase = LS_METER_OFF;
        }
        any = any || (i < c->count && catches_up(p, &c->members[i]));
    }
    return any;
}

/* There are as many places as members, and review() has freed those of former ones. */
static struct ls_ist_sent *place_of(struct ls_provider *p, const struct ls_uuid *id)
{
    struct ls_ist_sent *unused = NULL;

    for (size_t i = 0; i < LS_MAX_MEMBERS; i++) {
        struct ls_ist_sent *s = &p->transfer->sent[i];
        if (s->meter.phase == LS_METER_OFF) {
            unused = s;
        } else if (ls_uuid_equal(&s->id, id)) {
            return s;
        }
    }
    return unused;
}

/* `lock` is held. */
static void follow(struct ls_provider *p, const struct ls_member *m, int64_t applied)
{
    struct ls_ist_sent *s = place_of(p, &m->id);
    int64_t ordered = atomic_load(&p->delivered_seqno), now_us = ls_clock_us();
    char text[LS_METER_TEXT_SIZE];

    if (s == NULL || (s->meter.phase == LS_METER_OFF && applied >= ordered)) {
        return;
    }
    if (s->meter.phase == LS_METER_OFF) {
        *s = (struct ls_ist_sent){.id = m->id, .incarnation = m->incarnation, .base = applied};
        ls_meter_start(&s->meter, LS_METER_APPLYING, now_us);
        ls_text_copy(s->meter.peer, sizeof(s->meter.peer), m->name);
        s->meter.sends = true;
        s->meter.total = (uint64_t)(ordered - applied);
    }
    s->meter.done = applied > s->base ? (uint64_t)(applied - s->base) : 0;
    if (ls_meter_sample(&s->meter, now_us) && s->meter.done < s->meter.total) {
        ls_info("%s", ls_meter_text(&s->meter, text));
    }
}

void ls_ist_sender_once_a_second(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool any = review(p);
    ls_mutex_unlock(&p->lock);
    struct ls_engine_stats *stats = any ? malloc(sizeof(*stats)) : NULL;
    struct ls_engine *e = stats != NULL ? ls_node_use_engine(p) : NULL;
    if (e == NULL) {
        free(stats);
        return;
    }
    ls_engine_get_stats(e, stats);
    ls_node_drop_engine(p);
    ls_mutex_lock(&p->lock);
    for (uint32_t i = 0; stats->role == LS_ROLE_LEADER && i < stats->applied_count; i++) {
        const struct ls_member *m = ls_config_find(&p->cluster.config, &stats->applied[i].id);
        if (m != NULL && catches_up(p, m)) {
            follow(p, m, stats->applied[i].seqno);
        }
    }
    ls_mutex_unlock(&p->lock);
    free(stats);
}
