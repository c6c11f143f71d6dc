/* Creates and destroys a core, dispatches its events, and reports its status. */
#include "gcomm/core/core.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/arbitrator.h"
#include "gcomm/core/bulk.h"
#include "gcomm/core/ddl_recovery.h"
#include "gcomm/core/early_commit.h"
#include "gcomm/core/early_vote.h"
#include "gcomm/core/election.h"
#include "gcomm/core/epoch.h"
#include "gcomm/core/follower.h"
#include "gcomm/core/format.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/keys.h"
#include "gcomm/core/leader.h"
#include "gcomm/core/member_requests.h"
#include "gcomm/core/members.h"
#include "gcomm/core/missing.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/placement.h"
#include "gcomm/core/plan.h"
#include "gcomm/core/prefetch.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/reach.h"
#include "gcomm/core/read_index.h"
#include "gcomm/core/read_lease.h"
#include "gcomm/core/reconfigure.h"
#include "gcomm/core/roles.h"
#include "gcomm/core/site.h"
#include "gcomm/core/store.h"
#include "gcomm/core/submit.h"
#include "gcomm/core/tiebreaker.h"
#include "gcomm/core/writer.h"
#include "gcomm/core/writer_lease.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t STALL_US =
    100'000; /* a longer gap between two steps means that this process stalled */
constexpr int64_t STALL_DRAIN_US =
    1'000'000;                            /* messages that queued up in a stall are read by then */
#define TERM_LEAP_MAX (UINT64_C(1) << 32) /* more elections than a node can have missed */

void ls_core_params_default(struct ls_core_params *p)
{
    *p = (struct ls_core_params){
        .heartbeat_us = 100000,
        .election_min_us = 500000,
        .election_max_us = 900000,
        .quiet_us = 1500000,
        .suspect_us = LS_CORE_SUSPECT_US,
        .inactive_us = 15000000,
        .writer_stall_us = LS_WRITER_STALL_US,
        .tiebreaker_wait_us = 30000000,
        .big_bytes = LS_CORE_BIG_BYTES,
        .window_bytes = 8 * 1024 * 1024,
        .window_entries = 8192,
        .fetch_entries = 512,
        .cut_interval = 128,
        .lag_limit = 16384,
        .lag_us = 5000000,
        .sync_majority = 0,
        .ignore_quorum = 0,
        .ignore_sb = 0,
    };
}

struct ls_core *ls_core_create(const struct ls_core_start *start, struct ls_error *err)
{
    struct ls_core *c = calloc(1, sizeof(*c));
    enum ls_rc rc;

    if (c == NULL) {
        (void)ls_error_set(err, LS_E_NOMEM, "no memory for the ordering core");
        return NULL;
    }
    c->me = start->me;
    c->params = start->params;
    c->log = start->log;
    c->keep = start->keep;
    c->site.start_seqno = start->position >= 0 ? start->position : start->unlogged_position;
    c->site.superseded_by = start->superseded_by;
    c->stores_views = start->stores_views;
    c->lineage = start->lineage;
    /* The clock may be wrong, and peers ignore a term that leaps too far. */
    c->first_term = start->first_term < TERM_LEAP_MAX ? start->first_term : 0;
    c->term = start->term > start->last.term ? start->term : start->last.term;
    c->joined_term = c->term;
    c->vote = start->term == c->term ? start->vote : ls_uuid_zero;
    c->follower.nack_index = UINT64_MAX;
    c->applied = -1;
    c->follower.applied_sent = -1;
    ls_prng_seed(&c->prng, start->seed);
    c->peers = calloc(PEERS_MAX, sizeof(*c->peers));
    c->submit.own = calloc(OWN_MAX, sizeof(*c->submit.own));
    c->bulk.done = calloc(BIG_DONE, sizeof(*c->bulk.done));
    if (!core_submit_create(c) || c->peers == NULL || c->submit.own == NULL ||
        c->bulk.done == NULL) {
        (void)ls_error_set(err, LS_E_NOMEM, "no memory for the ordering core");
        ls_core_destroy(c);
        return NULL;
    }
    rc = core_store_load(c, start, err);
    if (rc != LS_OK) {
        ls_core_destroy(c);
        return NULL;
    }
    return c;
}

void ls_core_destroy(struct ls_core *core)
{
    if (core == NULL) {
        return;
    }
    ls_core_actions_done(core);
    for (size_t i = 0; i < core->control_count; i++) {
        if (core->controls[i].type == LS_ENTRY_CONFIG) {
            free(core->controls[i].u.config);
        }
    }
    free(core->controls);
    core_submit_destroy(core);
    free(core->peers);
    free(core->submit.own);
    free(core->bulk.payloads);
    free(core->bulk.done);
    free(core->reads.waiters);
    free(core->actions);
    free(core->scratch);
    free(core);
}

/* On the leader, refuses a message that only a member may send, so that a removed node finds
 * out. */
static bool refuse_nonmember(struct ls_core *c, struct peer *p)
{
    if (c->role != LS_ROLE_LEADER || core_peers_is_member(c, &p->id)) {
        return false;
    }
    core_members_refuse(c, p, LS_REFUSE_REMOVED, "this node is not a member of the cluster");
    return true;
}

static void on_message(struct ls_core *c, const struct ls_event *ev)
{
    const struct ls_uuid *from = &ev->u.message.from;
    const struct ls_msg *m = ev->u.message.msg;
    /* The handshake refuses a peer with this node's id, which could speak in its name. */
    struct peer *p = ls_uuid_equal(from, &c->me.id) ? NULL : core_peers_get(c, from);
    bool leads = m->type == LS_MSG_APPEND || m->type == LS_MSG_VOTE_REQ; /* or campaigns */

    if (p == NULL || c->role == LS_ROLE_LEFT || c->role == LS_ROLE_IDLE || c->params.isolated) {
        return;
    }
    if (m->term > c->term + TERM_LEAP_MAX) {
        return; /* adopted, it would reach every disk, and the terms would soon run out */
    }
    if (core_epoch_ignores_copy(c, p, m) ||
        (m->type == LS_MSG_JOIN && ev->u.message.unvetted && ls_core_needs_vetting(c, from))) {
        return;
    }
    if (m->type == LS_MSG_REACH) {
        /* Does not refresh heard_us, because a node sends it whichever leader it follows. */
        core_reach_on_message(p, m);
        return;
    }
    if (m->type == LS_MSG_WRITE_ABILITY) { /* the same holds for these two */
        core_writer_on_write_ability(c, p, m);
        return;
    }
    if (m->type == LS_MSG_PROMISE) {
        core_writer_lease_on_message(c, p, m);
        return;
    }
    if ((leads && core_epoch_ignores_leader(c, p)) || core_site_ignores(c, p, m)) {
        return;
    }
    p->heard_us = c->now_us;
    if (leads && core_epoch_is_past(c, p)) {
        return; /* it learns from our EPOCH message that it is out of date */
    }
    switch (m->type) {
    case LS_MSG_APPEND:
        core_follower_on_append(c, from, m, ev->u.message.payload_here);
        break;
    case LS_MSG_ACK:
        if ((m->flags & LS_ACK_WRITTEN) != 0) {
            core_early_commit_on_written(c, p, m);
        } else if (core_tiebreaker_is_needed(c, p) || !refuse_nonmember(c, p)) {
            core_leader_on_ack(c, p, m);
        }
        break;
    case LS_MSG_NACK:
        if (core_tiebreaker_is_needed(c, p) || !refuse_nonmember(c, p)) {
            core_leader_on_nack(c, p, m);
        }
        break;
    case LS_MSG_VOTE_REQ:
        if (!refuse_nonmember(c, p)) {
            core_election_on_vote_req(c, from, m);
        }
        break;
    case LS_MSG_VOTE_RESP:
        core_election_on_vote_resp(c, p, m);
        break;
    case LS_MSG_FETCH:
        core_election_on_fetch(c, from, m);
        break;
    case LS_MSG_ENTRIES:
        core_election_on_entries(c, from, m);
        break;
    case LS_MSG_SUBMIT:
        if (!refuse_nonmember(c, p)) {
            core_submit_on_message(c, p, m);
        }
        break;
    case LS_MSG_HELD:
        if (!refuse_nonmember(c, p)) {
            core_bulk_on_held(c, p, m);
        }
        break;
    case LS_MSG_READ_REQ:
        core_read_index_on_request(c, from, m);
        break;
    case LS_MSG_READ_RESP:
        core_read_index_on_response(c, p, m);
        break;
    case LS_MSG_JOIN:
        core_members_on_join(c, p, m);
        break;
    case LS_MSG_WELCOME:
        core_members_on_welcome(c, from, m);
        break;
    case LS_MSG_REFUSE:
        core_members_on_refuse(c, p, m);
        break;
    case LS_MSG_LEAVE:
        core_members_on_leave(c, p, m);
        break;
    case LS_MSG_CAMPAIGN:
        /* A request that was queued while this process stalled may be long out of date. The leader
         * that sent it, and still leads, would lose its term for nothing. */
        if (m->term == c->term && c->role == LS_ROLE_FOLLOWER &&
            ls_uuid_equal(from, &c->leader_id) && core_quorum_is_voter(&c->old, &c->me.id) &&
            core_election_may_campaign(c) &&
            (c->resumed_us == 0 || c->now_us - c->resumed_us > STALL_DRAIN_US)) {
            core_election_campaign(c, true);
        }
        break;
    case LS_MSG_EPOCH:
        core_epoch_on_message(c, p, m);
        core_site_on_epoch(c, p);
        break;
    case LS_MSG_CHANGE:
        if (m->u.change.kind == LS_RECONFIG_SITE || m->u.change.kind == LS_RECONFIG_SUPERSEDED) {
            core_site_on_change(c, p, m);
        } else if (!core_keys_on_message(c, p, m)) {
            core_member_requests_on_message(c, p, m);
        }
        break;
    case LS_MSG_SPARE:
        core_leader_on_spare(c, p, m);
        break;
    default:
        core_log(c, LS_LOGGER_WARN,
                 "Ignoring a message of unknown type %u from node %s. Check that all nodes run "
                 "compatible versions of Lockstep",
                 m->type, LS_UUID_STR(from));
        break;
    }
}

/* Takes a stall of this process (stopped, or on an overloaded machine) out of the timeouts. The
 * peers were not silent meanwhile: their messages wait to be read (rule 13). */
static void discount_stall(struct ls_core *c)
{
    int64_t lost = c->now_us - c->stepped_us - STALL_US;
    bool first = c->stepped_us == 0;

    c->stepped_us = c->now_us;
    if (first) {
        core_writer_lease_start(c);
    }
    if (first || lost <= 0) {
        return;
    }
    if (lost > c->params.election_min_us) {
        c->resumed_us = c->now_us;
    }
    c->follower.leader_heard_us += lost;
    c->quorum_seen_us += lost;
    c->candidate.due_us += lost;
    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        p->heard_us = p->heard_us + lost < c->now_us ? p->heard_us + lost : c->now_us;
        p->writer.asked_us += p->writer.asked_us != 0 ? lost : 0;
        p->placement.asked_us += p->placement.asked_us != 0 ? lost : 0;
    }
}

static void on_tick(struct ls_core *c)
{
    if (c->role == LS_ROLE_LEFT || c->role == LS_ROLE_IDLE) {
        return;
    }
    core_store_refresh_base(c);
    core_prefetch_resume(c); /* the host may have had no memory for a read */
    if (c->role == LS_ROLE_LEADER) {
        core_leader_tick(c);
    } else {
        core_follower_tick(c);
        core_election_tick(c);
    }
    if (c->role != LS_ROLE_LEFT) {
        core_writer_tick(c);
        core_members_tick(c);
        core_member_requests_tick(c);
        core_keys_tick(c);
        core_site_tick(c);
        core_tiebreaker_tick(c);
        core_epoch_force_tick(c);
        core_epoch_split_brain_tick(c);
        core_ddl_recovery_tick(c);
        core_read_index_tick(c);
        core_bulk_tick(c);
        core_submit_bulk_tick(c);
        core_submit_cancelled_tick(c);
        if (c->role == LS_ROLE_FOLLOWER) {
            core_submit_resend(c);
        }
        core_arbitrator_tick(c);
    }
}

void ls_core_step(struct ls_core *core, const struct ls_event *event)
{
    struct ls_core *c = core;

    LS_ASSERT(c->action_count == 0);
    c->controls_moved = false;
    if (event->now_us > c->now_us) {
        c->now_us = event->now_us;
    }
    discount_stall(c);
    switch (event->type) {
    case LS_EV_TICK:
        on_tick(c);
        break;
    case LS_EV_BOOTSTRAP:
        core_epoch_recall(c, event->u.bootstrap.former);
        if (core_site_may_bootstrap(c, &event->u.bootstrap.group, event->u.bootstrap.take_over)) {
            core_epoch_bootstrap(c, &event->u.bootstrap.group, event->u.bootstrap.seqno,
                                 event->u.bootstrap.format);
        }
        break;
    case LS_EV_JOIN:
        core_members_start_join(c, event->u.join.need_state != 0);
        core_ddl_recovery_start(c, event->u.join.interrupted_ddl != 0);
        if (!ls_uuid_is_zero(&event->u.join.fetch_from) &&
            core_site_may_bootstrap(c, &c->latest.group, event->u.join.take_over)) {
            core_arbitrator_start_fetch(c, &event->u.join.fetch_from);
        }
        break;
    case LS_EV_LEAVE:
        core_members_start_leave(c, event->u.inconsistent);
        break;
    case LS_EV_MESSAGE:
        on_message(c, event);
        break;
    case LS_EV_PEER_UP:
        core_peers_on_up(c, &event->u.peer.peer, event->u.peer.incarnation, event->u.peer.format);
        break;
    case LS_EV_PEER_DOWN:
        core_peers_on_down(c, &event->u.peer.peer, event->u.peer.unreachable != 0);
        break;
    case LS_EV_ARRIVING:
        core_peers_on_arriving(c, &event->u.arriving.from, event->u.arriving.type);
        break;
    case LS_EV_RETRANSMITTED:
        core_placement_retransmitted(c, &event->u.id);
        break;
    case LS_EV_SUBMIT:
        core_early_vote_on_submit(c, event);
        core_submit_on_event(c, event);
        break;
    case LS_EV_CANCEL:
        core_submit_on_cancel(c, event->u.submit.id);
        break;
    case LS_EV_PAYLOAD_HELD:
        core_bulk_on_held_event(c, event);
        break;
    case LS_EV_LOG_HELD:
        if (event->u.index > c->log_held && event->u.index <= c->last.index) {
            c->log_held = event->u.index;
            c->follower.ack_due = true;
            c->leader.append_due = true;
        }
        break;
    case LS_EV_LOG_WRITTEN:
        core_store_written(c, event->u.index);
        break;
    case LS_EV_LOG_READ:
        core_prefetch_resume(c);
        break;
    case LS_EV_DELIVERED:
        c->delivered = event->u.index;
        c->leader.append_due = c->role == LS_ROLE_LEADER;
        break;
    case LS_EV_APPLIED:
        c->applied = event->u.seqno;
        break;
    case LS_EV_READ:
        core_read_index_on_event(c, event->u.token);
        break;
    case LS_EV_PARAMS:
        c->params = event->u.params;
        break;
    case LS_EV_FORCE_PRIMARY:
    case LS_EV_TAKE_OVER:
        core_site_force(c, event->type == LS_EV_TAKE_OVER);
        break;
    case LS_EV_ABSTAIN:
        core_election_abstain(c, event->u.abstains);
        break;
    case LS_EV_DECLINED:
        core_site_on_declined(c, &event->u.id);
        break;
    case LS_EV_SWITCH_SITE:
        core_site_request_switch(c, &event->u.id);
        break;
    case LS_EV_WEIGHT:
        core_member_requests_set_weight(c, event->u.weight);
        break;
    case LS_EV_RAISE_FORMAT:
        core_format_request(c, event->u.format);
        break;
    case LS_EV_REACH:
        core_reach_on_event(c, event);
        break;
    case LS_EV_EVICT:
        core_member_requests_evict(c, &event->u.id);
        break;
    case LS_EV_KEY:
        core_keys_set_own(c, &event->u.node.key);
        return;
    case LS_EV_REMOVE:
        core_keys_request_removal(c, &event->u.node);
        break;
    case LS_EV_PLAN:
        core_plan_request(c, &c->me.id, &event->u.plan);
        break;
    case LS_EV_FORGET:
        core_missing_request_forget(c, &event->u.id);
        break;
    case LS_EV_ROLE:
        core_roles_request(c, &event->u.role.id, event->u.role.replica);
        break;
    case LS_EV_FLUSH:
        if (c->role == LS_ROLE_LEADER) {
            core_leader_flush(c, event->u.index);
        } else if (c->role == LS_ROLE_FOLLOWER) {
            core_follower_flush(c);
        }
        core_early_commit_flush(c);
        return;
    default:
        LS_ASSERT(!"unknown event");
    }
    core_quorum_advance_commit(c);
    core_epoch_announce(c);
    core_site_end_step(c);
}

void ls_core_get_status(const struct ls_core *core, struct ls_core_status *out)
{
    out->role = (uint8_t)core->role;
    out->term = core->term;
    out->leader = core->leader_id;
    out->last = core->last;
    out->commit = core->commit;
    out->primary = core_is_primary(core);
    out->replica = core_roles_is_own_replica(core);
    out->majority = !core_reconfigure_is_quorum_lost(core, core->params.quiet_us);
    out->in_touch = !core_reconfigure_is_quorum_lost(core, core->params.heartbeat_us * 5 / 2);
    out->unbacked_us =
        core->now_us -
        (core_quorum_votes(core, &core->me.id) ? core->lease.backed_us : core->quorum_seen_us);
    out->forcing = core->epoch.force_until_us != 0;
    out->may_force = core_epoch_may_force(core);
    out->force_failed = core->epoch.force_failed;
    out->cut = core->cut;
    out->pending = 0;
    for (int i = 0; i < 2; i++) {
        out->pending += (uint32_t)(core->submit.windows[i].next - core->submit.windows[i].low);
    }
    out->buffered = core->bulk.count;
    out->read_lease = core_read_lease_is_held(core);
    out->split_brain = false;
    for (uint32_t i = 0; i < core->peer_count; i++) {
        out->split_brain |= core->peers[i].split_brain_logged;
    }
    out->database_seqno = core_site_database_seqno(core);
    out->superseded = core_site_is_superseded(core);
    out->switching_to = core_site_switching_to(core);
    out->switch_withdrawals = core->site.withdrawal.count;
    out->leader_since_us = core->leader.since_us;
    out->sure_until_us = core->role == LS_ROLE_LEADER ? core->lease.sure_until_us : 0;
    out->writer_until_us = core_writer_lease_until_us(core);
    out->writer = &core->committed.writer;
    core_writer_get_moves(core, &out->moves);
    out->behind_us =
        core->follower.behind_index != 0 ? core->now_us - core->follower.behind_since_us : 0;
    out->config = &core->latest;
    out->old = &core->old;
    out->evicted = core->evicted;
    out->evicted_count = core->evicted_count;
}

int64_t ls_core_member_applied(const struct ls_core *core, const struct ls_uuid *id)
{
    const struct peer *p = core_peers_find(core, id);

    if (core->role != LS_ROLE_LEADER) {
        return LS_SEQNO_UNDEFINED;
    }
    return ls_uuid_equal(id, &core->me.id) ? core->applied
           : p != NULL                     ? p->progress.applied
                                           : LS_SEQNO_UNDEFINED;
}

/* Whether the leader keeps its log for this peer. A member whose progress is still unknown in this
 * term may need all of it. A replica gets only what the log keeps in any case. */
static bool pins(const struct ls_core *c, const struct peer *p, uint64_t min_match)
{
    return (core_peers_is_member(c, &p->id) || (p->up && core_tiebreaker_is_needed(c, p))) &&
           !core_roles_is_replica(c, &p->id) &&
           (p->progress.match == 0 || p->progress.match >= min_match);
}

/* Whether a quorum of the old and of the latest configuration holds this entry. */
static bool is_held_by_quorum(const struct ls_core *c, uint64_t index)
{
    const struct ls_config *configs[] = {&c->old, &c->latest};

    for (size_t k = 0; k < 2; k++) {
        uint32_t sum = 0;
        for (uint32_t i = 0; i < configs[k]->count; i++) {
            const struct ls_uuid *id = &configs[k]->members[i].id;
            const struct peer *p = core_peers_find(c, id);
            if (ls_uuid_equal(id, &c->me.id) || (p != NULL && p->progress.match >= index)) {
                sum += core_quorum_weight(configs[k], id);
            }
        }
        if (2 * sum <= ls_config_votes(configs[k])) {
            return false;
        }
    }
    return true;
}

uint64_t ls_core_needed_index(const struct ls_core *core, uint64_t min_match)
{
    struct ls_log_pos at_cut;
    uint64_t needed = core->commit;

    if (ls_uuid_is_zero(&core->leader_id) && !core->params.isolated) {
        return core->base.index + 1; /* the next leader may need our log for a voter that lags */
    }
    if (core->me.no_data) {
        return core->follower.spare + 1 < needed ? core->follower.spare + 1 : needed;
    }
    if ((core->log.find_segment != NULL ? core->log.find_segment : core->log.find_seqno)(
            core->log.ctx, core->cut_committed, &at_cut) &&
        at_cut.index + 1 < needed) {
        needed = at_cut.index + 1;
    }
    if (core->role == LS_ROLE_LEADER) {
        if (!is_held_by_quorum(core, min_match)) {
            min_match = 0; /* the quorum needs a member that lacks it */
        }
        for (uint32_t i = 0; i < core->peer_count; i++) {
            const struct peer *p = &core->peers[i];
            if (pins(core, p, min_match) && p->progress.match + 1 < needed) {
                needed = p->progress.match > core->base.index ? p->progress.match + 1
                                                              : core->base.index + 1;
            }
        }
    }
    return needed;
}
