/* Read index for causal reads (rule 25): one round trip to a quorum, without a clock.
 *
 * A round asks every voter for the highest index that it has acknowledged. Whatever was
 * committed before the round began was acknowledged by a quorum, so the highest answer of a
 * quorum covers it. The reader waits until its own commit index passes that. If the term or the
 * configuration changes meanwhile the entry may be gone, and the round starts again. All readers
 * that wait when a round starts share it. A reader that begins under a lease (rule 32) needs none.
 */
#include "gcomm/core/read_index.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/epoch.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/leader.h"
#include "gcomm/core/lease.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/read_grant.h"
#include "gcomm/core/read_lease.h"
#include "gcomm/core/read_pledge.h"
#include "gcomm/core/site.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

/* The highest index that this node may have acknowledged, also before a restart: its whole log,
 * once that ends with an entry of this term. Only this term's leader made that entry, so the log
 * equals the leader's up to there, and has all commits of older terms. Until then it returns false:
 * the log may end in a stale tail, and the reader would wait for entries that never commit.
 * The leader omits the entries that it has not sent, so no read waits for a beat (rule 69). */
static bool acknowledged(const struct ls_core *c, uint64_t *index)
{
    *index = c->role == LS_ROLE_LEADER ? core_leader_exposed(c) : c->last.index;
    return c->last.term == c->term;
}

static bool answered(struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p;
    uint64_t index;

    if (ls_uuid_equal(id, &c->me.id)) {
        return acknowledged(c, &index);
    }
    p = core_peers_find(c, id);
    return p != NULL && p->read_round == c->reads.round;
}

struct ls_msg *core_read_index_ask(struct ls_core *c, const struct peer *p, uint64_t round)
{
    struct ls_msg *m = core_send(c, &p->id, LS_MSG_READ_REQ);

    m->u.read.round = round;
    m->u.read.index = 0;
    return m;
}

static void send_round(struct ls_core *c)
{
    c->reads.sent_us = c->now_us;
    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        if (p->up && p->read_round != c->reads.round && core_quorum_votes(c, &p->id)) {
            core_read_index_ask(c, p, c->reads.round);
        }
    }
}

static void start_round(struct ls_core *c)
{
    c->reads.round++;
    c->reads.running = true;
    c->reads.target = 0;
    c->reads.term = c->term;
    c->reads.config = c->config_index;
    for (size_t i = 0; i < c->reads.count; i++) {
        c->reads.waiters[i].round = c->reads.waiters[i].index == 0 ? c->reads.round : 0;
    }
    send_round(c);
}

static void ready(struct ls_core *c, uint64_t token, uint64_t index, bool leased)
{
    struct ls_action *a = core_act(c, LS_ACT_READ_READY);

    a->u.read.token = token;
    a->u.read.index = index;
    a->u.read.leased = leased;
}

/* Answers the readers that began under a lease. After a change of term or configuration their
 * entry may be gone, and they need a round. So they do if a pledged one does not come. */
static void finish_leased(struct ls_core *c)
{
    const struct pledge *open = c->reads.count > 0 ? core_read_pledge_oldest(c) : NULL;
    size_t kept = 0;
    bool need_round = false;

    for (size_t i = 0; i < c->reads.count; i++) {
        struct read_waiter w = c->reads.waiters[i];
        const bool is_pledged = open != NULL && open->serial <= w.pledges;

        if (w.index != 0 && (!core_read_lease_is_current(c, &w.view) ||
                             (is_pledged && core_read_pledge_is_overdue(c, open)))) {
            w.index = 0;
            need_round = true;
        }
        if (w.index != 0 && w.index <= c->commit && !is_pledged) {
            ready(c, w.token, w.index, true);
        } else {
            c->reads.waiters[kept++] = w;
        }
    }
    c->reads.count = kept;
    if (need_round && !c->reads.running) {
        start_round(c);
    }
}

static void finish_round(struct ls_core *c)
{
    size_t kept = 0;
    bool need_round = false;

    for (size_t i = 0; i < c->reads.count; i++) {
        if (c->reads.waiters[i].round == c->reads.round) {
            ready(c, c->reads.waiters[i].token, c->reads.target, false);
        } else {
            need_round |= c->reads.waiters[i].index == 0;
            c->reads.waiters[kept++] = c->reads.waiters[i];
        }
    }
    c->reads.count = kept;
    c->reads.running = false;
    if (need_round) {
        start_round(c);
        core_read_index_progress(c);
    }
}

void core_read_index_progress(struct ls_core *c)
{
    finish_leased(c);
    if (!c->reads.running) {
        return;
    }
    if (c->reads.term != c->term || c->reads.config != c->config_index) {
        start_round(c);
    }
    if (c->reads.target == 0 && core_quorum_majority(c, answered)) {
        uint64_t target = 0;
        (void)acknowledged(c, &target);
        for (uint32_t i = 0; i < c->peer_count; i++) {
            if (c->peers[i].read_round == c->reads.round && c->peers[i].read_index > target) {
                target = c->peers[i].read_index;
            }
        }
        c->reads.target = target > 0 ? target : c->commit;
    }
    if (c->reads.target != 0 && c->commit >= c->reads.target) {
        finish_round(c);
    }
}

void core_read_index_on_event(struct ls_core *c, uint64_t token)
{
    struct read_waiter w = {
        .token = token, .pledges = c->read_lease.pledges, .view = core_read_lease_view(c)};

    if (!core_is_primary(c)) {
        struct ls_action *a = core_act(c, LS_ACT_READ_FAILED);
        a->u.read.token = token;
        a->u.read.index = 0;
        return;
    }
    if (c->reads.count == c->reads.cap) {
        size_t cap = c->reads.cap == 0 ? 16 : 2 * c->reads.cap;
        struct read_waiter *grown = ls_resize(c->reads.waiters, cap * sizeof(*grown));
        c->reads.waiters = grown;
        c->reads.cap = cap;
    }
    bool leased = core_read_lease_read(c, &w.index);
    c->reads.waiters[c->reads.count++] = w;
    if (leased) {
        finish_leased(c);
    } else if (!c->reads.running) {
        start_round(c);
        core_read_index_progress(c); /* a sole voter needs no answer */
    }
}

void core_read_index_on_request(struct ls_core *c, const struct ls_uuid *from,
                                const struct ls_msg *m)
{
    struct peer *p = core_peers_find(c, from);
    struct ls_msg *r;
    uint64_t index;

    if (core_read_pledge_on_request(c, p, m)) {
        return;
    }
    if (p != NULL && core_epoch_is_past(c, p)) {
        return; /* terms of different epochs are not comparable */
    }
    if (m->term != c->term || !acknowledged(c, &index) || core_quorum_log_is_discarded(c) ||
        !core_lease_may_answer(c, from, m)) {
        return; /* the reader asks again */
    }
    core_site_on_round(c, m);
    bool granted =
        (m->u.read.round & READ_LEASE_ROUND) != 0 && p != NULL && core_read_grant_give(c, p);
    r = core_send(c, from, LS_MSG_READ_RESP);
    r->flags = granted ? LS_READ_GRANTED : 0;
    r->u.read.round = m->u.read.round;
    r->u.read.index = index;
}

void core_read_index_on_response(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    if (core_read_pledge_on_response(c, p, m) || core_lease_answer(c, p, m) ||
        core_read_lease_on_response(c, p, m) || core_site_on_answer(c, p, m)) {
        return;
    }
    if (!c->reads.running || m->u.read.round != c->reads.round) {
        return;
    }
    if (m->term != c->term) {
        return;
    }
    p->read_round = m->u.read.round;
    p->read_index = m->u.read.index;
    core_read_index_progress(c);
}

void core_read_index_fail(struct ls_core *c)
{
    for (size_t i = 0; i < c->reads.count; i++) {
        struct ls_action *a = core_act(c, LS_ACT_READ_FAILED);
        a->u.read.token = c->reads.waiters[i].token;
        a->u.read.index = 0;
    }
    c->reads.count = 0;
    c->reads.running = false;
    core_read_lease_drop(c);
}

void core_read_index_tick(struct ls_core *c)
{
    if (c->reads.running && c->reads.target == 0 && c->now_us - c->reads.sent_us > READ_RETRY_US) {
        send_round(c);
    }
    core_read_lease_tick(c);
    core_read_index_progress(c);
}
