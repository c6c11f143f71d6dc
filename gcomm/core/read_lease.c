/* The holder's side of a read lease (rule 32; Moraru, Andersen and Kaminsky, "Paxos Quorum Leases",
 * 2014). While it has causal readers, a node asks the voters for a lease every RENEW_US.
 *
 * The lease counts from when the round began. The leader's answer promises that nothing after the
 * last entry that it has sent commits without this node. A quorum's answers show that every later
 * leader is elected after the round began, and that leader waits for this node too (read_grant.c).
 */
#include "gcomm/core/read_lease.h"

#include "gcomm/core/leader.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/read_grant.h"
#include "gcomm/core/read_index.h"
#include "gcomm/core/read_pledge.h"
#include "gcomm/core/readers.h"

constexpr int64_t HELD_US = READ_LEASE_US / 10 * 9; /* two clocks may differ by a tenth */
constexpr int64_t RENEW_US = 100'000;
constexpr int64_t IDLE_US = 2'000'000; /* without a read for this long, the lease runs out */

struct read_view core_read_lease_view(const struct ls_core *c)
{
    return (struct read_view){
        .term = c->term, .config = c->config_index, .pending = c->pending_index};
}

bool core_read_lease_is_current(const struct ls_core *c, const struct read_view *view)
{
    return view->term == c->term && view->config == c->config_index &&
           view->pending == c->pending_index;
}

static bool may_hold(const struct ls_core *c)
{
    return core_is_primary(c) && !core_is_leaving(c) && !ls_uuid_is_zero(&c->leader_id) &&
           (c->role == LS_ROLE_LEADER || c->role == LS_ROLE_FOLLOWER) &&
           core_read_grant_is_reader(&c->committed, &c->me.id) &&
           core_read_grant_is_reader(&c->latest, &c->me.id);
}

bool core_read_lease_is_held(const struct ls_core *c)
{
    const struct read_lease_state *l = &c->read_lease;

    return c->now_us < l->until_us && core_read_lease_is_current(c, &l->view) && may_hold(c);
}

static bool answered(struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p = core_peers_find(c, id);

    return ls_uuid_equal(id, &c->me.id) ||
           (p != NULL && p->read_lease.round == c->read_lease.round);
}

static void finish_round(struct ls_core *c)
{
    struct read_lease_state *l = &c->read_lease;

    if (l->granted != 0 && core_quorum_majority(c, answered)) {
        l->open = false;
        l->floor = l->granted;
        l->until_us = l->asked_us + HELD_US;
    }
}

static void renew(struct ls_core *c)
{
    struct read_lease_state *l = &c->read_lease;
    bool current = core_read_lease_is_current(c, &l->view);

    if (!may_hold(c) ||
        (current && c->now_us - l->asked_us < (l->open ? 2 * RENEW_US : RENEW_US))) {
        return;
    }
    if (c->role == LS_ROLE_LEADER && !core_read_grant_suits_leader(c)) {
        return;
    }
    if (!current) {
        l->until_us = 0;
        l->view = core_read_lease_view(c);
    }
    l->round = (l->round + 1) | READ_LEASE_ROUND;
    l->open = true;
    l->asked_us = c->now_us;
    l->granted = c->role == LS_ROLE_LEADER ? core_leader_exposed(c) : 0;
    if (c->role == LS_ROLE_LEADER) {
        l->own_until_us = c->now_us + READ_LEASE_US;
    }
    for (uint32_t i = 0; i < c->peer_count; i++) {
        if (c->peers[i].up && core_quorum_votes(c, &c->peers[i].id)) {
            core_read_index_ask(c, &c->peers[i], l->round);
        }
    }
    finish_round(c); /* a sole voter needs no answer */
}

/* Other nodes can commit before this one knows, but only what it has acknowledged or pledged. */
static uint64_t leased_index(const struct ls_core *c)
{
    uint64_t index = c->follower.highest_ack;

    index = index > c->read_lease.floor ? index : c->read_lease.floor;
    index = index > c->early.index ? index : c->early.index; /* rule 57 */
    return index > c->commit ? index : c->commit;
}

/* It ends halfway to IDLE_US, so that a read comes as an event in time to keep the lease. */
struct ls_leased_read ls_core_leased_read(const struct ls_core *core)
{
    const struct read_lease_state *l = &core->read_lease;
    int64_t wanted_us = l->wanted_until_us - IDLE_US / 2;

    if (!core_read_lease_is_held(core) || leased_index(core) > core->commit ||
        core_read_pledge_oldest(core) != NULL) {
        return (struct ls_leased_read){};
    }
    return (struct ls_leased_read){.index = core->commit,
                                   .until_us = l->until_us < wanted_us ? l->until_us : wanted_us};
}

bool core_read_lease_read(struct ls_core *c, uint64_t *index)
{
    struct read_lease_state *l = &c->read_lease;

    if (c->now_us < l->wanted_until_us) { /* a lone read, as of a monitor, gains nothing */
        core_readers_note_use(c);
    }
    l->wanted_until_us = c->now_us + IDLE_US;
    if (!core_read_lease_is_held(c)) {
        renew(c);
        return false;
    }
    *index = leased_index(c);
    return true;
}

void core_read_lease_tick(struct ls_core *c)
{
    core_readers_tick(c);
    if (c->now_us < c->read_lease.wanted_until_us) {
        renew(c);
    }
}

bool core_read_lease_on_response(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    struct read_lease_state *l = &c->read_lease;

    if ((m->u.read.round & READ_LEASE_ROUND) == 0) {
        return false;
    }
    if (l->open && m->u.read.round == l->round && m->term == c->term &&
        core_read_lease_is_current(c, &l->view)) {
        p->read_lease.round = l->round;
        if ((m->flags & LS_READ_GRANTED) != 0) {
            l->granted = m->u.read.index;
        }
        finish_round(c);
    }
    return true;
}

void core_read_lease_drop(struct ls_core *c)
{
    c->read_lease.open = false;
    c->read_lease.until_us = 0;
}
