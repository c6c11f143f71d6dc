/* Decides which messages pass between the network and the core; see gate.h. */
#include "gcomm/core/gate.h"

static bool is_vote(uint8_t type)
{
    return type == LS_MSG_VOTE_REQ || type == LS_MSG_VOTE_RESP;
}

bool ls_gate_ignores(const struct ls_gate *g, const struct ls_start_peer *peer)
{
    return ls_start_peers_is_wary(g->rule) && !g->bootstraps &&
           !ls_start_peers_leads_to(g->rule, &g->now, peer);
}

/* The leader of that epoch would truncate the commits that only this log has. */
static bool is_declined(const struct ls_gate *g, const struct ls_start_peer *peer)
{
    return !ls_uuid_is_zero(&g->declined) && ls_uuid_equal(&g->declined, &peer->epoch_id);
}

/* Silence shows a peer that this node does not count for its quorum. */
bool ls_gate_may_send(const struct ls_gate *g, const struct ls_start_peer *peer, uint8_t type)
{
    if (type == LS_MSG_EPOCH) {
        return true;
    }
    if (is_declined(g, peer) || (type == LS_MSG_VOTE_REQ && g->old_release)) {
        return false;
    }
    return type == LS_MSG_JOIN ? !g->stays_empty && ls_start_peers_may_ask(g->rule, &g->now, peer)
                               : !ls_gate_ignores(g, peer);
}

/* A bootstrapped copy has this cluster's state UUID and a later epoch. Its entries contradict the
 * log, so the core would discard the database. Its epoch still counts (rule 17), because it may be
 * the cluster that an operator has chosen. */
static bool is_foreign_leader(const struct ls_gate *g, const struct ls_start_peer *peer)
{
    const struct ls_config *c = g->now.config;

    return !ls_uuid_is_zero(&peer->epoch_id) && !ls_uuid_equal(&peer->epoch_id, &c->epoch_id) &&
           ls_uuid_equal(&peer->group, &c->group) &&
           !ls_start_peers_leads_to(g->rule, &g->now, peer);
}

/* The tiebreaker is in no roster of rule 55. With it, this node could resume the old epoch while
 * the source begins a new one. */
static bool is_outside_roster(const struct ls_gate *g, const struct ls_start_peer *peer)
{
    return g->has_source && (ls_config_is_tiebreaker(g->core.config, &peer->id) ||
                             ls_config_is_tiebreaker(g->core.old, &peer->id));
}

/* Nodes that were removed together may be a quorum of their last configuration. They are not told
 * the later epoch, which would keep them from electing a leader (rule 17), so they do not vote. */
bool ls_gate_may_receive(const struct ls_gate *g, const struct ls_start_peer *peer, uint8_t type)
{
    return type == LS_MSG_EPOCH || !(ls_gate_ignores(g, peer) || is_declined(g, peer) ||
                                     is_outside_roster(g, peer) || (g->removed && is_vote(type)) ||
                                     (type == LS_MSG_APPEND && is_foreign_leader(g, peer)));
}

/* A process that is primary without this component's admission must not keep out the member whose
 * id it has. */
bool ls_gate_is_twin(const struct ls_gate *g, const struct ls_start_peer *peer)
{
    const struct ls_member *m = ls_config_find(g->now.config, &peer->id);

    return g->core.primary && peer->primary && (m == NULL || m->incarnation != peer->incarnation);
}
