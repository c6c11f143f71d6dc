/* See prefetch.h. */
#include "gcomm/core/prefetch.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/election.h"
#include "gcomm/core/leader.h"
#include "gcomm/core/lineage.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/reconfigure.h"
#include "gcomm/core/store.h"

static bool is_at_hand(struct ls_core *c, const struct ls_core_log *log, struct ls_need need)
{
    if (log->prepare == NULL || log->prepare(log->ctx, &need)) {
        return true;
    }
    c->awaits_read = true;
    return false;
}

bool core_prefetch_entry(struct ls_core *c, uint64_t index)
{
    return is_at_hand(c, &c->log, (struct ls_need){.kind = LS_NEED_ENTRY, .index = index});
}

bool core_prefetch_payload(struct ls_core *c, const struct ls_entry *e)
{
    return is_at_hand(
        c, &c->log, (struct ls_need){.kind = LS_NEED_PAYLOAD, .index = e->index, .size = e->size});
}

bool core_prefetch_pos(struct ls_core *c, uint64_t index)
{
    return index <= c->base.index || index >= c->last.index || core_prefetch_entry(c, index);
}

/* ---- a joiner ---- */

/* The checks of a joiner are rehearsed on a log that only shows what is at hand. Their results are
 * discarded; what counts is whether they missed something. */
struct rehearsal {
    struct ls_core *core;
    struct ls_core_log log;
    bool later;
    bool missed;
};

static bool rehearse(struct rehearsal *r, struct ls_need need)
{
    need.later = r->later;
    bool at_hand = is_at_hand(r->core, &r->log, need);
    r->missed |= !at_hand;
    return at_hand;
}

static bool rehearse_entry(void *ctx, uint64_t index, struct ls_entry *out)
{
    struct rehearsal *r = ctx;

    return rehearse(r, (struct ls_need){.kind = LS_NEED_ENTRY, .index = index}) &&
           r->log.entry_get(r->log.ctx, index, out);
}

static bool rehearse_seqno(void *ctx, int64_t seqno, struct ls_log_pos *out)
{
    struct rehearsal *r = ctx;

    return rehearse(r, (struct ls_need){.kind = LS_NEED_SEQNO, .seqno = seqno}) &&
           r->log.find_seqno(r->log.ctx, seqno, out);
}

static void begin(struct rehearsal *r, struct ls_core *c, bool later)
{
    *r = (struct rehearsal){.core = c, .log = c->log, .later = later};
    c->log =
        (struct ls_core_log){.entry_get = rehearse_entry, .find_seqno = rehearse_seqno, .ctx = r};
}

static bool end(struct rehearsal *r)
{
    r->core->log = r->log;
    return !r->missed;
}

/* The last entry is not read now, but it is once another one follows. */
static void rehearse_pos(struct rehearsal *r, uint64_t index)
{
    if (index > r->core->base.index && index <= r->core->last.index) {
        (void)rehearse(r, (struct ls_need){.kind = LS_NEED_ENTRY, .index = index});
    }
}

/* For a joiner whose log starts again. `config` admits it. */
static void rehearse_history(struct ls_core *c, const struct peer *p,
                             const struct ls_config *config)
{
    struct ls_log_pos base;

    (void)core_lineage_lacks_commit(c, p, config);
    if (core_lineage_wanted(c, p) >= 0) {
        (void)core_lineage_check(c, p, config, &base);
    }
}

bool core_prefetch_admission(struct ls_core *c, struct peer *p)
{
    const struct want *w = &p->reach.want;
    struct rehearsal r;
    struct ls_log_pos pos;

    if (c->log.prepare == NULL) {
        return true;
    }
    struct ls_config next = c->latest;
    core_lineage_link(c, &next);
    next.view_seqno = c->last.seqno + 1;

    begin(&r, c, true);
    rehearse_pos(&r, p->join.pos.index);
    if (w->known && w->index != 0) {
        rehearse_pos(&r, w->index);
    } else if (w->known) {
        (void)rehearse_seqno(&r, w->seqno, &pos);
    }
    if (!core_reconfigure_can_continue(c, p) && !r.missed) {
        rehearse_history(c, p, &next);
    }
    p->join.awaits_cut = !r.missed;
    if (p->join.awaits_cut) {
        (void)rehearse_seqno(&r, c->cut_committed, &pos);
        (void)rehearse_seqno(&r, c->cut, &pos);
        p->join.awaits_cut = r.missed;
    }
    return end(&r);
}

bool core_prefetch_welcome(struct ls_core *c, struct peer *p)
{
    struct rehearsal r;
    struct ls_log_pos pos;

    if (c->log.prepare == NULL) {
        return true;
    }
    begin(&r, c, false);
    rehearse_pos(&r, p->join.pos.index);
    if (!core_reconfigure_can_continue(c, p) && !r.missed) {
        rehearse_history(c, p, &c->committed);
        (void)rehearse_seqno(&r, c->cut_committed, &pos);
    }
    return end(&r);
}

bool core_prefetch_holds_cut(const struct ls_core *c)
{
    for (uint32_t i = 0; i < c->peer_count; i++) {
        const struct peer *p = &c->peers[i];

        if (p->join.awaits_cut && p->join.wanted && p->up && !core_is_leaving(c)) {
            return true;
        }
    }
    return false;
}

/* ---- a candidate ---- */

void core_prefetch_defer_fetch(struct ls_core *c, const struct ls_uuid *from,
                               const struct ls_log_pos *pos)
{
    struct peer *p = core_peers_find(c, from);

    p->fetch.term = c->term;
    p->fetch.pos = *pos;
    if (c->now_us - p->fetch.told_us >= c->params.heartbeat_us) {
        struct ls_msg *m = core_send(c, from, LS_MSG_ENTRIES);

        *m = (struct ls_msg){.type = m->type, .flags = LS_APPEND_READING, .term = m->term};
        m->u.append.first = 1;
        p->fetch.told_us = c->now_us;
    }
}

static void resume_fetch(struct ls_core *c, struct peer *p)
{
    struct ls_msg m = {.type = LS_MSG_FETCH, .term = p->fetch.term, .u.fetch.pos = p->fetch.pos};

    p->fetch.term = 0;
    if (m.term != 0 && p->up) {
        core_election_on_fetch(c, &p->id, &m);
    }
}

void core_prefetch_resume(struct ls_core *c)
{
    if (!c->awaits_read || c->role == LS_ROLE_LEFT) {
        return;
    }
    c->awaits_read = false;
    core_peers_recheck_acks(c);
    for (uint32_t i = 0; i < c->peer_count; i++) {
        resume_fetch(c, &c->peers[i]);
    }
    if (c->role == LS_ROLE_LEADER) {
        core_leader_resume(c);
        core_reconfigure_propose(c);
    }
}
