/* The leader has no state for an IST, which is only its stream. It takes a member for the receiver
 * of one while that is joining, has no donor, and reports an applied seqno. */
#include "plugin/provider/transfer/ist_sender.h"

#include "plugin/provider/node/node.h"
#include "plugin/provider/transfer/context.h"

#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>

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
