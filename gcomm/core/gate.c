/* Decides which messages pass between the network and the core, and whether this node accepts
 * an admission, which may replace its log and then its database; see gate.h. */
#include "gcomm/core/gate.h"

#include <string.h>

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

/* ---- this node's address ---- */

constexpr int64_t OWN_DIAL_US = 3'000'000; /* behind NAT, its own address may lead nowhere */

const struct ls_member *ls_gate_find_double(const struct ls_config *c, const struct ls_uuid *self)
{
    const struct ls_member *me = ls_config_find(c, self);

    for (uint32_t i = 0; me != NULL && me->addr[0] != '\0' && i < c->count; i++) {
        if (&c->members[i] != me && strcmp(c->members[i].addr, me->addr) == 0) {
            return &c->members[i];
        }
    }
    return NULL;
}

/* A donor would send this node's SST to that member. But it may be this node's former self, or each
 * node may have guessed the same local address, so the address is dialled. */
static enum ls_gate_verdict judge_address(const struct ls_gate *g, const struct ls_gate_welcome *w)
{
    const struct ls_member *m = ls_gate_find_double(w->msg->u.welcome.config, &g->rule->self);

    if (m == NULL || g->rule->welcomed || w->ev->arbitrator) {
        return LS_GATE_ACCEPT;
    }
    if (ls_uuid_equal(&w->at_own_address, &m->id)) {
        return LS_GATE_ADDRESS_TAKEN;
    }
    return ls_uuid_is_zero(&w->at_own_address) && w->dialled_us < OWN_DIAL_US ? LS_GATE_DIAL_SELF
                                                                              : LS_GATE_ACCEPT;
}

/* ---- this node's commits (rules 35 and 50) ---- */

static struct ls_start_answer answer_of(const struct ls_gate *g, const struct ls_msg *m)
{
    const struct ls_config *config = m->u.welcome.config;

    return (struct ls_start_answer){
        .joined = {config->group, m->u.welcome.joined_pos.seqno},
        .epoch_id = config->epoch_id,
        .diverged = (m->flags & LS_WELCOME_DIVERGED) != 0 &&
                    ls_uuid_equal(&config->group, &g->core.config->group),
        .lineage = (m->flags & LS_WELCOME_LINEAGE) != 0 ? m->u.welcome.lineage : 0,
        .lacks_commit = (m->flags & LS_WELCOME_LACKS_COMMIT) != 0,
        .rank = ls_epoch_rank(config->epoch, &config->epoch_id),
        .takeover = config->takeover,
        .continued = m->u.welcome.from_log ? m->u.welcome.base.seqno : 0,
    };
}

/* An arbitrator has nothing but its log, and no certification results. */
static int64_t newest_commit(const struct ls_gate *g, const struct ls_gate_welcome *w,
                             int64_t shown)
{
    if (w->ev->arbitrator) {
        return w->committed(w->ctx, INT64_MAX);
    }
    return ls_start_newest_commit(w->ev, w->committed(w->ctx, shown), w->recent_base,
                                  g->core.database_seqno, g->rule->welcomed);
}

/* Rule 50. It holds for an IST too, which truncates what this log does not know to be committed. */
static bool is_left_out(const struct ls_gate *g, const struct ls_gate_welcome *w,
                        struct ls_start_evidence ev, const struct ls_start_answer *answer,
                        struct ls_start_plan *plan)
{
    const struct ls_core_status *st = &g->core;
    const struct ls_gtid *position = &w->plan->position;

    /* It has discarded its log, and the former identity knew the epoch. */
    if (st->config->count == 0) {
        ev.files.base_seqno = w->plan->set_aside ? ev.files.base_seqno : position->seqno;
        return w->plan->offers_view && answer->lineage != LS_LINEAGE_PROVEN &&
               ls_uuid_equal(&position->uuid, &answer->joined.uuid) &&
               ls_start_taken_over(&ev, answer, ev.files.member_rank,
                                   w->plan->set_aside ? ev.files.last_commit : position->seqno,
                                   plan);
    }
    const uint64_t rank = ls_epoch_rank(st->config->epoch, &st->config->epoch_id);
    if (!ls_uuid_equal(&st->config->group, &answer->joined.uuid) ||
        !ls_rank_supersedes(answer->rank, rank)) {
        return false;
    }
    const int64_t last =
        st->database_seqno > st->last.seqno ? st->database_seqno : newest_commit(g, w, INT64_MAX);
    ev.files.base_seqno = w->base_seqno;
    return ls_start_taken_over(&ev, answer, rank, last, plan);
}

static void judge_commits(const struct ls_gate *g, const struct ls_gate_welcome *w,
                          struct ls_start_plan *plan)
{
    const struct ls_start_answer answer = answer_of(g, w->msg);
    const bool welcomed = g->rule->welcomed;
    const bool own_epoch = ls_uuid_equal(&answer.epoch_id, &g->core.config->epoch_id);
    struct ls_start_evidence ev = *w->ev;

    if (welcomed) {
        ev.given_up.uuid = ls_uuid_zero; /* it has other data by now */
    }
    if (is_left_out(g, w, ev, &answer, plan) || w->msg->u.welcome.from_log || w->ignores_quorum ||
        (ev.arbitrator && own_epoch)) {
        return;
    }
    /* After an admission the log may have been replaced, and the position is of the one before.
     * An early commit that its own epoch lacks was never acknowledged (rule 57). */
    const bool shown = w->plan->log_usable && !welcomed && !(w->was_early && own_epoch);
    ls_start_welcomed(&ev, &answer,
                      newest_commit(g, w, shown ? w->plan->position.seqno : LS_SEQNO_UNDEFINED),
                      ls_start_is_by_view(w->plan, &answer) && !welcomed, plan);
}

enum ls_gate_verdict ls_gate_judge(const struct ls_gate *g, const struct ls_gate_welcome *w,
                                   struct ls_start_plan *plan)
{
    const struct ls_config *config = w->msg->u.welcome.config;
    const struct ls_member *me = ls_config_find(config, &g->rule->self);

    *plan = (struct ls_start_plan){.action = LS_START_CONTINUE};
    /* A leader of this release may have to reset a voter's log before it can raise the format. */
    if (ls_config_is_outdated(config) && w->leader_is_older) {
        return !g->core.primary && me != NULL ? LS_GATE_OUTDATED : LS_GATE_IGNORE;
    }
    const enum ls_gate_verdict address = judge_address(g, w);
    if (address != LS_GATE_ACCEPT) {
        return address;
    }
    if ((w->msg->flags & LS_WELCOME_VOTER) == 0 && me != NULL &&
        me->incarnation == w->incarnation && w->guarded && !g->core.primary) {
        judge_commits(g, w, plan);
    }
    if (plan->action != LS_START_REFUSE) {
        return LS_GATE_ACCEPT;
    }
    if (w->ev->arbitrator) {
        return LS_GATE_STAY_OUT;
    }
    return ls_start_peers_awaits_other(g->rule, &g->now, config) ? LS_GATE_AWAIT_OTHER
                                                                 : LS_GATE_LEAVE;
}
