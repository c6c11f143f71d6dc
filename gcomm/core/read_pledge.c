/* See read_pledge.h. The origin pledges in a READ_REQ beside its SUBMIT, and the other readers in
 * their READ_RESP. Both have the submission's id as the round, and the configuration as the index.
 * An acknowledgement would have to go by way of the leader, which takes half a round trip longer.
 *
 * No clock ends a pledge. It holds for an entry that is appended before the term or the
 * configuration changes. The nodes agree on that, because their logs equal the leader's. */
#include "gcomm/core/read_pledge.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/epoch.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/read_grant.h"
#include "gcomm/core/read_lease.h"

#define PLEDGE_ROUND (UINT64_C(1) << 59)

bool core_read_pledge_pays(const struct ls_core *c, int64_t rtt_us)
{
    return rtt_us > READ_NEAR_US && c->committed.format >= LS_FORMAT_11 && !c->params.ack_all;
}

static bool is_open(const struct ls_core *c, const struct pledge *pledge)
{
    return pledge->id != 0 && pledge->index == 0 && core_read_lease_is_current(c, &pledge->view);
}

static bool may_pledge(const struct ls_core *c)
{
    return c->role == LS_ROLE_FOLLOWER && core_is_primary(c) && c->pending_index == 0 &&
           c->last.index >= c->config_index;
}

static struct pledge begin(struct ls_core *c, uint64_t id)
{
    return (struct pledge){.id = id,
                           .view = core_read_lease_view(c),
                           .serial = ++c->read_lease.pledges,
                           .since_us = c->now_us};
}

static void send_pledge(struct ls_core *c, const struct peer *p, uint8_t type, uint64_t id)
{
    struct ls_msg *m = core_send(c, &p->id, type);

    m->u.read.round = PLEDGE_ROUND | id;
    m->u.read.index = c->config_index;
}

/* An origin that needs other followers for its quorum waits for their entry in any case. */
void core_read_pledge_ask(struct ls_core *c, uint64_t id)
{
    struct read_lease_state *l = &c->read_lease;

    if (!c->follower.leased || !core_read_pledge_pays(c, l->leader_rtt_us) || !may_pledge(c) ||
        is_open(c, &l->pledge) || !core_quorum_pair_is_majority(c, &c->me.id, &c->leader_id)) {
        return;
    }
    for (uint32_t i = 0; i < c->peer_count; i++) {
        const struct peer *p = &c->peers[i];

        if (p->up && !ls_uuid_equal(&p->id, &c->leader_id) &&
            core_read_grant_is_reader(&c->latest, &p->id)) {
            l->pledge = l->pledge.id == id ? l->pledge : begin(c, id);
            send_pledge(c, p, LS_MSG_READ_REQ, id);
        }
    }
}

/* The id that a message pledges; 0: it is of another kind of round. */
static uint64_t id_of(const struct ls_msg *m)
{
    return m->u.read.round / PLEDGE_ROUND == 1 ? m->u.read.round % PLEDGE_ROUND : 0;
}

static bool is_current(const struct ls_core *c, const struct peer *p, const struct ls_msg *m)
{
    return p != NULL && !core_epoch_is_past(c, p) && m->term == c->term && may_pledge(c) &&
           m->u.read.index == c->config_index;
}

/* An origin pledges only when its last pledge has an entry. So a further one may take the place of
 * an open one here: the reads that wait for it get the earlier entry too. */
bool core_read_pledge_on_request(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    const uint64_t id = id_of(m);

    if (id == 0 || !is_current(c, p, m)) {
        return id != 0;
    }
    struct peer_read_lease *l = &p->read_lease;
    if (l->appended.incarnation == p->incarnation && l->appended.id >= id) {
        return true; /* the entry has overtaken the request, and is acknowledged as usual */
    }
    if (!is_open(c, &l->pledge)) {
        l->pledge = begin(c, id);
    } else if (id > l->pledge.id) {
        l->pledge.id = id;
    } else {
        return true;
    }
    send_pledge(c, p, LS_MSG_READ_RESP, id);
    return true;
}

void core_read_pledge_count(struct peer *p, uint64_t index)
{
    if (index > p->read_lease.pledged) {
        p->read_lease.pledged = index;
    }
}

bool core_read_pledge_on_response(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    const uint64_t id = id_of(m);
    const struct pledge *own = &c->read_lease.pledge;

    if (id != 0 && id == own->id && is_current(c, p, m) &&
        core_read_lease_is_current(c, &own->view)) {
        p->read_lease.answered = id;
        core_read_pledge_count(p, own->index);
    }
    return id != 0;
}

/* If the pledge is for this entry, makes the reads since then wait for it, and returns true. */
static bool redeem(struct ls_core *c, struct pledge *pledge, const struct ls_entry *e)
{
    if (pledge->id != e->sub.id || !is_open(c, pledge)) {
        return false;
    }
    pledge->index = e->index;
    if (e->index > c->follower.highest_ack) {
        c->follower.highest_ack = e->index;
    }
    for (size_t i = 0; i < c->reads.count; i++) {
        struct read_waiter *w = &c->reads.waiters[i];

        if (w->index != 0 && w->index < e->index && w->pledges >= pledge->serial) {
            w->index = e->index;
        }
    }
    return true;
}

static void note_appended(struct peer_read_lease *l, const struct ls_sub_id *sub)
{
    if (l->appended.incarnation != sub->incarnation || l->appended.id < sub->id) {
        l->appended = *sub;
    }
}

void core_read_pledge_appended(struct ls_core *c, const struct ls_entry *e)
{
    if (c->role != LS_ROLE_FOLLOWER || e->type != LS_ENTRY_WRITESET || core_is_big_id(e->sub.id)) {
        return;
    }
    struct peer *origin = core_peers_find(c, &e->sub.origin);

    if (origin != NULL) {
        note_appended(&origin->read_lease, &e->sub);
        if (redeem(c, &origin->read_lease.pledge, e)) {
            core_read_pledge_count(origin, e->index);
        }
    } else if (ls_uuid_equal(&e->sub.origin, &c->me.id) && redeem(c, &c->read_lease.pledge, e)) {
        for (uint32_t i = 0; i < c->peer_count; i++) {
            if (c->peers[i].read_lease.answered == e->sub.id) {
                core_read_pledge_count(&c->peers[i], e->index);
            }
        }
    }
}

const struct pledge *core_read_pledge_oldest(const struct ls_core *c)
{
    const struct pledge *oldest = is_open(c, &c->read_lease.pledge) ? &c->read_lease.pledge : NULL;

    for (uint32_t i = 0; c->read_lease.pledges != 0 && i < c->peer_count; i++) {
        const struct pledge *pledge = &c->peers[i].read_lease.pledge;

        if (is_open(c, pledge) && (oldest == NULL || pledge->serial < oldest->serial)) {
            oldest = pledge;
        }
    }
    return oldest;
}

bool core_read_pledge_is_overdue(const struct ls_core *c, const struct pledge *pledge)
{
    return c->now_us - pledge->since_us > READ_LEASE_US;
}
