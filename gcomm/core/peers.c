/* The table of peers: their connections, and what each has acknowledged. */
#include "gcomm/core/peers.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/bulk.h"
#include "gcomm/core/election.h"
#include "gcomm/core/epoch.h"
#include "gcomm/core/follower.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/leader.h"
#include "gcomm/core/lease.h"
#include "gcomm/core/placement.h"
#include "gcomm/core/prefetch.h"
#include "gcomm/core/reach.h"
#include "gcomm/core/reconfigure.h"
#include "gcomm/core/roles.h"
#include "gcomm/core/store.h"
#include "gcomm/core/submit.h"
#include "gcomm/core/writer.h"
#include "gcomm/core/writer_lease.h"

#include <string.h>

struct peer *core_peers_find(const struct ls_core *c, const struct ls_uuid *id)
{
    for (uint32_t i = 0; i < c->peer_count; i++) {
        if (ls_uuid_equal(&c->peers[i].id, id)) {
            return &c->peers[i];
        }
    }
    return NULL;
}

bool core_peers_is_member(const struct ls_core *c, const struct ls_uuid *id)
{
    return ls_config_find(&c->old, id) != NULL ||
           (c->pending_index != 0 && ls_config_find(&c->latest, id) != NULL);
}

/* NULL only when the table is full of members and live connections. */
struct peer *core_peers_get(struct ls_core *c, const struct ls_uuid *id)
{
    struct peer *p = core_peers_find(c, id);

    if (p != NULL) {
        return p;
    }
    if (c->peer_count < PEERS_MAX) {
        p = &c->peers[c->peer_count++];
    } else {
        for (uint32_t i = 0; i < c->peer_count && p == NULL; i++) {
            if (!c->peers[i].up && !core_peers_is_member(c, &c->peers[i].id)) {
                p = &c->peers[i];
            }
        }
        if (p == NULL) {
            return NULL;
        }
    }
    memset(p, 0, sizeof(*p));
    p->id = *id;
    p->heard_us = c->now_us;
    p->progress.applied = -1;
    if (c->role == LS_ROLE_LEADER) {
        core_leader_track(c, p, c->last.index);
    }
    return p;
}

void core_peers_on_up(struct ls_core *c, const struct ls_uuid *id, uint64_t incarnation,
                      uint16_t format)
{
    struct peer *p = core_peers_get(c, id);
    bool fresh;

    if (p == NULL) {
        core_log(c, LS_LOGGER_WARN,
                 "Too many peers: ignoring node %s. Check for nodes that use this "
                 "wsrep_cluster_name by mistake",
                 LS_UUID_STR(id));
        return;
    }
    p->up = true;
    p->format = format;
    p->unreachable = false;
    core_bulk_peer_up(c, id);
    p->heard_us = c->now_us;
    p->join.welcomed_us = 0;
    p->refused_us = 0; /* the last refusal may have been lost with the old connection */
    p->join.rebased_us = 0;
    p->epoch_known = false;
    p->fetch.term = 0;
    p->key_known = false;
    core_epoch_send(c, id);
    core_reach_peer_up(c, p);
    p->progress.probed_us = 0;
    core_placement_forget_late(p);
    fresh = p->incarnation != incarnation;
    core_writer_peer_up(c, p, fresh);
    if (fresh) {
        p->incarnation = incarnation;
        p->met_us = c->now_us;
        p->join.wanted = false;
        p->join.heard = false;
        p->join.heard_need_state = false;
        p->wants_leave = false;
        p->wants_weight = false;
        p->progress.nonprimary = false;
        p->progress.in_sst = false;
        p->progress.reader_known = false;
        p->progress.applied = -1;
        core_submit_forget_ids(p);
    }
    if (c->role == LS_ROLE_LEADER) {
        /* what was in flight on the old connection may be lost */
        core_leader_track(c, p, p->progress.match > 0 ? p->progress.match : c->last.index);
        core_leader_heartbeat(c, p);
        c->leader.append_due = true;
    } else if (ls_uuid_equal(id, &c->leader_id)) {
        c->follower.leader_suspected = false;
        core_election_reset(c);
        c->follower.ack_index = 0; /* our last acknowledgement may have been lost */
        c->submit.sent_term = 0; /* so may submissions: resend them; the leader drops duplicates */
    }
    core_submit_bulk_resend(c, id, fresh);
    if (c->role == LS_ROLE_CANDIDATE) {
        p->vote.asked = false;
        core_election_voter_up(c, id);
    }
}

void core_peers_on_down(struct ls_core *c, const struct ls_uuid *id, bool unreachable)
{
    struct peer *p = core_peers_find(c, id);

    if (p == NULL) {
        return;
    }
    p->up = false;
    p->unreachable = unreachable;
    p->unreachable_us = c->now_us;
    core_writer_lease_peer_down(c, p);
    if (!core_roles_is_replica(c, id)) {
        core_lease_reset(c);
    }
    if (ls_uuid_equal(id, &c->leader_id) && c->role != LS_ROLE_LEADER) {
        /* Rule 13: a closed connection makes the leader suspect. A short random delay keeps two
         * followers from campaigning at the same moment. */
        int64_t soon = c->now_us + 5000 + (int64_t)ls_prng_below(&c->prng, 40000);
        c->follower.leader_suspected = true;
        if (soon < c->candidate.due_us) {
            c->candidate.due_us = soon;
        }
    }
    if (c->role == LS_ROLE_CATCHUP && ls_uuid_equal(id, &c->candidate.catchup_from)) {
        c->candidate.due_us = c->now_us;
    }
    if (c->role == LS_ROLE_LEADER && unreachable) {
        core_reconfigure_propose(c);
    }
}

/* Counts the bytes of a long message as a heartbeat (rule 13). On a slow link a huge entry takes
 * long, and the sender's other messages queue behind it. A node that campaigned or turned
 * non-primary meanwhile would be sent it again from the start, every time. Only an APPEND shows
 * that the sender still leads: a leader that has stepped down sends other messages. */
void core_peers_on_arriving(struct ls_core *c, const struct ls_uuid *id, uint8_t type)
{
    struct peer *p = core_peers_find(c, id);

    if (p == NULL || !p->up || c->params.isolated || core_epoch_is_past(c, p)) {
        return;
    }
    p->heard_us = c->now_us;
    if (type == LS_MSG_APPEND && c->role == LS_ROLE_FOLLOWER && ls_uuid_equal(id, &c->leader_id)) {
        core_follower_arriving(c);
    } else if (type == LS_MSG_ENTRIES && c->role == LS_ROLE_CATCHUP &&
               ls_uuid_equal(id, &c->candidate.catchup_from)) {
        core_election_reset(c);
    }
}

/* An acknowledgement counts if it is of this term and has our own log's chain hash (rule 2). One
 * that is ahead of our log is kept until the log reaches it. */
static void recheck_ack(struct ls_core *c, struct peer *p)
{
    struct ls_log_pos mine;
    uint64_t verified = c->role == LS_ROLE_LEADER ? c->last.index : c->follower.matched.index;

    if (p->ack_term != c->term || p->ack.index <= p->acked || p->ack.index > verified ||
        p->ack.index < c->base.index) {
        return;
    }
    if (!core_prefetch_pos(c, p->ack.index) || !core_store_pos_at(c, p->ack.index, &mine)) {
        return;
    }
    if (!ls_hash128_equal(mine.chain, p->ack.chain)) {
        core_log(c, LS_LOGGER_ERROR,
                 "Node %s has diverged: its log differs from this node's at entry %llu, so its "
                 "acknowledgement is not counted. If this repeats, restart that node without its "
                 "grastate.dat, for an SST",
                 LS_UUID_STR(&p->id), (unsigned long long)p->ack.index);
        p->ack_term = 0;
        return;
    }
    p->acked = p->ack.index;
}

void core_peers_recheck_acks(struct ls_core *c)
{
    for (uint32_t i = 0; i < c->peer_count; i++) {
        if (c->peers[i].ack_term == c->term && c->peers[i].ack.index > c->peers[i].acked) {
            recheck_ack(c, &c->peers[i]);
        }
    }
}
