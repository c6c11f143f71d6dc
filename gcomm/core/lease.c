/* Confirms that the leader still leads (rule 7).
 *
 * Received messages do not prove that: they may have been delayed by a partition or a stalled
 * process while the other nodes elected a new leader. So the leader asks, one round at a time, and
 * a quorum's answers in its term prove that it led when the round began (Raft section 6.4.1). A
 * follower that answers takes the request as a heartbeat, and votes for no other node within
 * election_min_us of it.
 *
 * The requests are those of causal reads (read_index.c), whose rounds have smaller numbers. Their
 * index is the shortest round trip to the receiver in microseconds, or 0. */
#include "gcomm/core/lease.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/election.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/placement.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/read_index.h"
#include "gcomm/core/reconfigure.h"

#define LEASE_ROUND (UINT64_C(1) << 63)
constexpr int64_t LEASE_RETRY_US = 1'000'000; /* an answer that takes longer was lost */
constexpr int64_t MARGIN_US = 50'000;         /* clocks differ by less in election_min_us */
constexpr int64_t TRANSFER_US =
    1'000'000; /* by then a CAMPAIGN message has taken effect, or never will */

static bool answered(struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p;

    if (ls_uuid_equal(id, &c->me.id)) {
        return true;
    }
    p = core_peers_find(c, id);
    return p != NULL && p->lease_round == c->lease.round;
}

static void note_majority(struct ls_core *c)
{
    if (c->lease.open && core_quorum_majority(c, answered)) {
        c->lease.open = false;
        c->lease.confirmed_us = c->lease.sent_us;
        c->lease.backed_us = c->now_us;
    }
}

static bool is_transferring(const struct ls_core *c)
{
    return c->lease.transferred_us != 0 && c->now_us - c->lease.transferred_us < TRANSFER_US;
}

bool core_lease_is_followed(struct ls_core *c)
{
    return core_quorum_majority(c, core_reconfigure_is_fresh) && !is_transferring(c);
}

static void ask_all(struct ls_core *c)
{
    c->lease.round = (c->lease.round + 1) | LEASE_ROUND;
    c->lease.open = true;
    c->lease.sent_us = c->now_us;
    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        if (p->up && core_quorum_votes(c, &p->id)) {
            core_read_index_ask(c, p, c->lease.round)->u.read.index =
                (uint64_t)p->placement.lease_rtt_us;
            core_placement_asked(c, p, c->lease.round);
        }
    }
    note_majority(c); /* a sole voter needs no answer */
}

void core_lease_tick(struct ls_core *c)
{
    int64_t wait_us = c->lease.open ? LEASE_RETRY_US : c->params.heartbeat_us;

    LS_ASSERT(c->role == LS_ROLE_LEADER);
    if (c->lease.sent_us == 0 || c->now_us - c->lease.sent_us >= wait_us) {
        ask_all(c);
    }
    c->lease.sure_until_us = 0;
    if (c->lease.confirmed_us != 0 && core_lease_is_followed(c)) {
        c->lease.sure_until_us = c->lease.confirmed_us + c->params.election_min_us - MARGIN_US;
    }
}

/* Only a follower of the sender answers a lease round, since the answer promises to elect no other
 * node for a while. */
bool core_lease_may_answer(struct ls_core *c, const struct ls_uuid *from, const struct ls_msg *m)
{
    if ((m->u.read.round & LEASE_ROUND) == 0) {
        return true;
    }
    if (!ls_uuid_equal(&c->leader_id, from) ||
        c->now_us - c->follower.leader_heard_us >= c->params.election_min_us) {
        return false;
    }
    core_election_note_leader_heard(c);
    /* A leader that asks again before its round would time out has had a quorum of answers.
     * Heartbeats do not show that: they continue for a while when both nodes are cut off from the
     * rest. */
    if (c->now_us - c->lease.asked_us < LEASE_RETRY_US - MARGIN_US) {
        c->lease.backed_us = c->now_us;
    }
    c->lease.asked_us = c->now_us;
    c->read_lease.leader_rtt_us = (int64_t)m->u.read.index;
    return true;
}

bool core_lease_answer(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    if ((m->u.read.round & LEASE_ROUND) == 0) {
        return false;
    }
    if (c->role != LS_ROLE_LEADER || m->term != c->term) {
        return true;
    }
    core_placement_answered(c, p, m->u.read.round);
    if (m->u.read.round == c->lease.round) {
        p->lease_round = m->u.read.round;
        note_majority(c);
    }
    return true;
}

void core_lease_reset(struct ls_core *c)
{
    c->lease.open = false;
    c->lease.confirmed_us = 0;
    c->lease.sure_until_us = 0;
    c->lease.sent_us = 0;
}

void core_lease_transfer(struct ls_core *c, const struct ls_uuid *to)
{
    c->lease.transferred_us = c->now_us;
    c->lease.sure_until_us = 0;
    core_send(c, to, LS_MSG_CAMPAIGN);
}
