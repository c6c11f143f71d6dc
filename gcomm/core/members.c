/* Membership as this node sees it: joining, leaving, the effects of a committed configuration, and
 * loss of quorum (rules 8 to 11, 16 and 17).
 *
 * A restarted voter keeps voting, because its log counts after a total outage, while it asks to be
 * admitted to the server's view again. Until then it commits but delivers nothing. A node that has
 * only lost quorum stays a member and needs a new view. states.h names these states. */
#include "gcomm/core/members.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/bulk.h"
#include "gcomm/core/ddl_recovery.h"
#include "gcomm/core/early_commit.h"
#include "gcomm/core/election.h"
#include "gcomm/core/epoch.h"
#include "gcomm/core/follower.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/keys.h"
#include "gcomm/core/leader.h"
#include "gcomm/core/lease.h"
#include "gcomm/core/lineage.h"
#include "gcomm/core/member_requests.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/prefetch.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/reach.h"
#include "gcomm/core/read_index.h"
#include "gcomm/core/reconfigure.h"
#include "gcomm/core/roles.h"
#include "gcomm/core/site.h"
#include "gcomm/core/store.h"
#include "gcomm/core/submit.h"
#include "gcomm/core/tiebreaker.h"
#include "gcomm/core/trust.h"

#include <stdio.h>
#include <string.h>

void core_members_propose_config(struct ls_core *c, struct ls_config *next, bool is_view,
                                 bool is_bootstrap)
{
    uint8_t *buf = core_scratch(c, LS_CONFIG_MAX_BYTES);
    struct ls_writer w = ls_writer_init(buf, LS_CONFIG_MAX_BYTES);
    uint32_t size;
    bool ok;

    /* Rule 8: one change at a time, after an entry of this term, and within the epoch. */
    LS_ASSERT(is_bootstrap ? is_view : c->pending_index == 0);
    LS_ASSERT(is_bootstrap || (c->term_first != 0 && c->commit >= c->term_first));
    LS_ASSERT(is_bootstrap || ls_uuid_equal(&next->epoch_id, &c->latest.epoch_id));
    LS_ASSERT(ls_config_votes(next) > 0);
    LS_ASSERT(!is_bootstrap || ls_config_tiebreaker(next) == NULL); /* rule 71 */
    /* This entry is the whole migration of a cluster that an earlier release has left (rule 27). */
    if (ls_config_is_outdated(next)) {
        next->format = LS_RECORD_FORMAT_LOWEST;
    }
    LS_ASSERT(next->count > 0 && next->format <= LS_RECORD_FORMAT);
    LS_ASSERT(is_bootstrap || next->format >= c->latest.format);
    LS_ASSERT(is_bootstrap || ls_uuid_equal(&next->group, &c->latest.group));
    next->is_view = is_view;
    next->is_bootstrap = is_bootstrap;
    if (is_bootstrap) {
        next->writer = (struct ls_appointment){.number = next->writer.number};
    }
    if (is_view) {
        next->view = core_lineage_next_view(c, next);
        next->view_seqno = c->stores_views ? c->last.seqno + 1 : 0;
    }
    ok = ls_config_encode(next, &w);
    LS_ASSERT(ok);
    size = (uint32_t)(w.pos - buf);
    core_leader_propose(c, LS_ENTRY_CONFIG, NULL, is_view ? LS_EF_SEQNO : 0, size,
                        ls_hash64(buf, size), buf);
}

static void become_primary(struct ls_core *c)
{
    core_states_view(&c->states, VIEW_ON_ADMIT);
    c->lease.backed_us = c->now_us; /* a quorum has just committed the view */
    /* A primary component does not give way to a later epoch. */
    c->epoch.highest = (struct epoch){.number = 0};
}

static void act_welcome(struct ls_core *c, bool from_log, const struct ls_log_pos *base,
                        int64_t base_cut, const struct ls_log_pos *joined,
                        const struct ls_config *config)
{
    struct ls_config *copy = core_scratch(c, sizeof(*copy));
    struct ls_action *a;

    LS_ASSERT(core_is_joining(c));
    *copy = *config;
    core_roles_admitted(c, config);
    core_states_join(&c->states, JOIN_ON_ADMIT);
    c->ddl.interrupted = false;
    c->ddl.chosen = false;
    /* The admitting view may have been delivered already, before the server was shown a non-primary
     * one. The node then stays non-primary, and its acknowledgements ask for another view. */
    if (!core_needs_view(c) || !from_log || joined->index > c->commit_reported) {
        become_primary(c);
    }
    c->quorum_seen_us = c->now_us;
    a = core_act(c, LS_ACT_WELCOME);
    a->u.welcome.from_log = from_log;
    a->u.welcome.fate = (uint8_t)c->fate;
    c->fate = LS_DATA_UNDECIDED;
    c->lineage = (struct ls_lineage){};
    a->u.welcome.base = *base;
    a->u.welcome.base_cut = base_cut;
    a->u.welcome.joined = *joined;
    a->u.welcome.config = copy;
}

void core_members_start_join(struct ls_core *c, bool need_state)
{
    if (c->role != LS_ROLE_IDLE) {
        return;
    }
    core_states_join(&c->states, need_state ? JOIN_ON_NEED_SST : JOIN_ON_ASK);
    c->asked_us = c->now_us - JOIN_INTERVAL_US;
    if (core_quorum_votes(c, &c->me.id)) {
        core_follower_become(c, &ls_uuid_zero);
    } else {
        c->role = LS_ROLE_JOINER;
        core_act_role(c);
    }
}

static void end(struct ls_core *c, enum ls_logger_level level, const char *text)
{
    struct ls_action *a;

    if (c->role == LS_ROLE_LEFT) {
        return;
    }
    core_submit_drop_all(c);
    core_read_index_fail(c);
    c->role = LS_ROLE_LEFT;
    c->leader_id = ls_uuid_zero;
    core_states_view(&c->states, VIEW_ON_LEFT);
    core_act_role(c);
    a = core_act(c, LS_ACT_LEFT);
    a->u.log.level = (uint8_t)level;
    snprintf(a->u.log.text, sizeof(a->u.log.text), "%s", text);
}

void core_members_left(struct ls_core *c, const char *text)
{
    end(c, LS_LOGGER_INFO, text);
}

void core_members_failed(struct ls_core *c, const char *text)
{
    end(c, LS_LOGGER_ERROR, text);
}

bool core_members_is_last(const struct ls_core *c)
{
    return c->latest.count == 1 ||
           (c->pending_index == 0 && ls_config_count_without_replicas(&c->latest) == 1 &&
            core_quorum_is_voter(&c->latest, &c->me.id));
}

void core_members_start_leave(struct ls_core *c, bool inconsistent)
{
    if (c->role == LS_ROLE_LEFT || core_is_leaving(c)) {
        return;
    }
    core_states_leave(&c->states, LEAVE_ON_ASK);
    c->leaves_inconsistent = inconsistent;
    c->leave_us = c->now_us;
    c->leave_due_us = c->now_us + LEAVE_LIMIT_US;
    c->asked_us = c->now_us - LEAVE_INTERVAL_US;
    if (c->role == LS_ROLE_IDLE || core_is_joining(c) || !core_is_primary(c)) {
        core_members_left(c, "left while non-primary");
    } else if (core_members_is_last(c)) {
        core_members_left(c, "left as the last member");
    } else if (c->role == LS_ROLE_LEADER) {
        core_reconfigure_propose(c);
    } else {
        core_members_tick(c);
    }
}

/* ---- what a committed configuration means ---- */

/* Whether the joiner has committed entries that the cluster lacks. That happens to members of the
 * previous epoch when a component is formed without a quorum of it. */
static bool has_diverged(struct ls_core *c, const struct peer *p)
{
    struct ls_log_pos mine;

    if (!p->join.need_state && p->join.pos.index < c->base.index) {
        /* Our log does not reach back: go by the epoch. */
        return p->epoch_known && !ls_uuid_equal(&p->epoch.id, &c->latest.epoch_id);
    }
    return p->join.pos.index > c->last.index ||
           (p->join.pos.index > c->base.index && core_store_pos_at(c, p->join.pos.index, &mine) &&
            !ls_hash128_equal(mine.chain, p->join.pos.chain));
}

static struct ls_msg *welcome_to(struct ls_core *c, struct peer *p, bool from_log,
                                 const struct ls_log_pos *base, const struct ls_log_pos *joined,
                                 const struct ls_config *config)
{
    struct ls_config *copy = core_scratch(c, sizeof(*copy));
    struct ls_msg *m;

    LS_ASSERT(c->role == LS_ROLE_LEADER);
    LS_ASSERT(joined->index <= c->commit); /* the node may discard its log on this word */
    *copy = *config;
    m = core_send(c, &p->id, LS_MSG_WELCOME);
    m->u.welcome.from_log = from_log;
    m->u.welcome.base = *base;
    m->u.welcome.base_cut = c->cut_committed;
    m->u.welcome.joined_index = joined->index;
    m->u.welcome.joined_pos = *joined;
    m->u.welcome.config = copy;
    core_leader_track(c, p, base->index);
    c->leader.append_due = true;
    return m;
}

static void send_welcome(struct ls_core *c, struct peer *p, const struct ls_log_pos *joined,
                         const struct ls_config *config)
{
    struct ls_msg *m;
    struct ls_log_pos base = {};
    bool from_log = core_reconfigure_can_continue(c, p);
    struct ls_log_pos before;

    if (from_log) {
        base = p->join.pos;
    } else {
        if (!core_reconfigure_find_joiner_base(c, &base)) {
            core_reconfigure_postpone_join(c, p);
            return;
        }
        if (base.index >= joined->index && core_store_pos_at(c, joined->index - 1, &before)) {
            base = before;
        }
    }
    m = welcome_to(c, p, from_log, &base, joined, config);
    m->flags = !from_log && has_diverged(c, p) ? LS_WELCOME_DIVERGED : 0;
    if (m->flags != 0 && core_lineage_lacks_commit(c, p, config)) {
        m->flags |= LS_WELCOME_LACKS_COMMIT;
    }
    if (!from_log && core_lineage_wanted(c, p) >= 0) {
        core_lineage_answer(c, p, m);
    }
    core_reach_welcome_sent(c, p, m);
    p->join.wanted = false;
    p->join.welcomed_us = c->now_us;
    p->progress.match = 0;
    p->progress.in_sst = false;
    p->ack = (struct ls_log_pos){};
    p->acked = 0;
}

/* Where a voter's log starts again: at the commit cut, and at a committed entry. Control entries
 * take no seqno, so the last entry at the cut may be one that waits for this very voter. */
static bool find_voter_base(struct ls_core *c, struct ls_log_pos *base)
{
    return core_reconfigure_find_joiner_base(c, base) &&
           (base->index <= c->commit ||
            (core_prefetch_pos(c, c->commit) && core_store_pos_at(c, c->commit, base)));
}

/* Resets the log of a voter that the quorum needs, and whose log ends before ours begins (rule 11).
 * Such a node would normally become a learner and receive an SST, but that change needs a commit.
 * Every committed entry that it has acknowledged precedes our base, which is committed too. So its
 * log may restart there, as with a Raft snapshot (section 7), and it stays a voter. Its database is
 * older than the new log, so it does not lead, and asks for an SST. */
void core_members_rebase_voters(struct ls_core *c)
{
    struct ls_log_pos base;

    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        struct ls_log_pos joined;
        if (!p->up || !p->join.wanted || !p->join.need_state || !core_quorum_votes(c, &p->id) ||
            p->progress.match >= c->base.index ||
            (p->join.rebased_us != 0 && c->now_us - p->join.rebased_us < WELCOME_RETRY_US) ||
            !core_prefetch_admission(c, p) || !core_prefetch_pos(c, c->config_index) ||
            !find_voter_base(c, &base)) {
            continue;
        }
        joined = base;
        if (c->config_index > base.index && !core_store_pos_at(c, c->config_index, &joined)) {
            continue;
        }
        welcome_to(c, p, false, &base, &joined, &c->committed)->flags = LS_WELCOME_VOTER;
        p->join.rebased_us = c->now_us;
        core_log(c, LS_LOGGER_INFO,
                 "The quorum needs node %s, whose write-set log ends before the leader's begins. "
                 "Resetting its log so that it can acknowledge; it will receive an SST",
                 LS_UUID_STR(&p->id));
    }
}

void core_members_transfer_to_best(struct ls_core *c)
{
    const struct peer *best = NULL;

    LS_ASSERT(c->role == LS_ROLE_LEADER);
    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        const struct ls_member *m = ls_config_find(&c->committed, &p->id);
        if (p->up && m != NULL) {
            core_leader_heartbeat(c, p); /* carries the commit of our removal */
            if (ls_member_votes_with_data(m) &&
                (best == NULL || p->progress.match > best->progress.match)) {
                best = p;
            }
        }
    }
    if (best != NULL) {
        core_lease_transfer(c, &best->id);
    }
}

static void admit_self(struct ls_core *c, const struct ls_member *me, uint64_t index)
{
    struct ls_log_pos joined;

    if (me->joined_index != index || core_site_is_superseded(c)) {
        return;
    }
    if (core_is_joining(c)) {
        if (me->role == LS_MEMBER_VOTER && !core_needs_sst(c) &&
            core_store_pos_at(c, index, &joined)) {
            act_welcome(c, true, &joined, c->cut_committed, &joined, &c->committed);
        } /* else WELCOME comes from the leader, with the place to start from */
    } else if (core_needs_view(c)) {
        become_primary(c);
        core_act(c, LS_ACT_PRIMARY);
    }
}

void core_members_config_committed(struct ls_core *c, const struct ls_config *before,
                                   uint64_t index)
{
    const struct ls_member *me = ls_config_find(&c->committed, &c->me.id);
    struct ls_log_pos joined;

    if (c->role == LS_ROLE_IDLE || c->role == LS_ROLE_LEFT) {
        return;
    }
    core_bulk_origin_gone(c, &c->committed);
    core_member_requests_evictions_committed(c);
    if (me != NULL && me->incarnation == c->me.incarnation) {
        admit_self(c, me, index);
    } else if (me == NULL && core_is_leaving(c)) {
        core_states_leave(&c->states, LEAVE_ON_REMOVAL);
    } else if (me == NULL && !core_is_joining(c)) {
        /* The leader took this node for failed: ask for admission again. */
        core_log(c, LS_LOGGER_INFO, "This node was removed from the cluster. Rejoining");
        if (core_is_primary(c)) {
            core_members_nonprimary(c);
        }
        core_states_join(&c->states, JOIN_ON_ASK);
    }
    if (c->role != LS_ROLE_LEADER) {
        return;
    }
    core_tiebreaker_committed(c, before);
    for (uint32_t i = 0; i < before->count; i++) {
        struct peer *p = core_peers_find(c, &before->members[i].id);
        if (p != NULL && ls_config_find(&c->committed, &p->id) == NULL) {
            p->wants_leave = false;
            core_leader_heartbeat(c, p); /* a leaving node waits for the commit of its removal */
        }
    }
    if (core_is_removed(c)) {
        core_members_transfer_to_best(c);
        return;
    }
    if (me != NULL ? me->role != LS_MEMBER_VOTER
                   : !ls_config_is_tiebreaker(&c->committed, &c->me.id)) {
        /* This node was elected under an older configuration. The new one takes its vote away. */
        core_members_transfer_to_best(c);
        core_follower_become(c, &ls_uuid_zero);
        return;
    }
    for (uint32_t i = 0; i < c->committed.count; i++) {
        const struct ls_member *m = &c->committed.members[i];
        struct peer *p = core_peers_find(c, &m->id);
        if (m->joined_index == index && p != NULL && p->join.wanted && p->up &&
            p->join.member.incarnation == m->incarnation && core_prefetch_welcome(c, p) &&
            (m->role == LS_MEMBER_LEARNER || core_reconfigure_can_continue(c, p)) &&
            core_store_pos_at(c, index, &joined)) {
            /* A voter whose log cannot be continued after all gets no answer until it is a
             * learner. */
            send_welcome(c, p, &joined, &c->committed);
        }
    }
}

/* ---- another cluster ---- */

/* Rule 35. This node may have the only copy of acknowledged commits, and nothing shows why another
 * cluster has its cluster's name. */
static bool protects_data_from(const struct ls_core *c, const struct ls_uuid *group)
{
    return !ls_uuid_is_zero(&c->keep) && !ls_uuid_equal(&c->keep, group);
}

static bool sees_own_cluster(const struct ls_core *c)
{
    bool sees = false;

    for (uint32_t i = 0; i < c->peer_count; i++) {
        const struct peer *p = &c->peers[i];
        sees |= p->up && p->epoch_known && p->primary && ls_uuid_equal(&p->epoch.group, &c->keep);
    }
    return sees;
}

static void log_data_protected(struct ls_core *c, const struct peer *p)
{
    int64_t database = c->lineage.position.seqno;

    if (!p->primary || ls_uuid_equal(&c->refused_group, &p->epoch.group) || sees_own_cluster(c)) {
        return;
    }
    c->refused_group = p->epoch.group;
    core_log(
        c, LS_LOGGER_ERROR,
        "Not joining node %s: it is in another cluster (state UUID %s), and this node's data (%s, "
        "up to seqno %lld) would be lost. To keep them, stop that cluster. To discard them, %s",
        LS_UUID_STR(&p->id), LS_UUID_STR(&p->epoch.group), LS_UUID_STR(&c->keep),
        (long long)(database > c->last.seqno ? database : c->last.seqno),
        c->me.no_data ? "stop the arbitrator, empty the arbitrator's directory and start it"
                      : "run 'lockstepctl follow' here, or remove grastate.dat while this "
                        "node is stopped");
}

static void send_leave(struct ls_core *c, const struct ls_uuid *to)
{
    struct ls_msg *m = core_send(c, to, LS_MSG_LEAVE);

    if (c->leaves_inconsistent) {
        m->flags |= LS_LEAVE_INCONSISTENT;
    }
    m->u.leave.id = c->me.id;
    m->u.leave.incarnation = c->me.incarnation;
}

/* ---- messages ---- */

/* The list is a table of the server, which can be read only in a primary component. So it holds
 * back no node without which there might never be one. A new node repeats its request. */
bool ls_core_needs_vetting(const struct ls_core *core, const struct ls_uuid *id)
{
    return core->role == LS_ROLE_LEADER && !core_peers_is_member(core, id) &&
           !core_quorum_votes(core, id);
}

void core_members_on_join(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    core_ddl_recovery_on_join(p, m);
    core_reach_on_join(c, p, m);
    if (c->role != LS_ROLE_LEADER) {
        /* A joiner asks all its peers, and only a leader admits it. Without a leader, a removed
         * node would hear nothing from us, since only voters are asked for votes. So it is sent our
         * epoch. */
        if (!core_is_primary(c) && !core_quorum_votes_as_member(c, &p->id)) {
            core_epoch_send(c, &p->id);
        }
        return;
    }
    if (!ls_uuid_equal(&m->u.join.me.id, &p->id) || m->u.join.me.incarnation != p->incarnation) {
        core_members_refuse(
            c, p, LS_REFUSE_DUPLICATE,
            "the node UUID in the join request differs from that of the connection");
        return;
    }
    if (ls_trust_is_removed(&c->latest, &p->id)) {
        core_members_refuse(c, p, LS_REFUSE_EVICTED, ls_trust_refusal(LS_TRUST_REMOVED));
        return;
    }
    if (core_member_requests_is_evicted(c, &p->id)) {
        core_members_refuse(c, p, LS_REFUSE_EVICTED,
                            "this node was evicted (evs.evict) or removed. After 'lockstepctl "
                            "remove', it needs a new invitation. Otherwise set evs.evict to an "
                            "empty value on a member and restart this node");
        return;
    }
    /* Withdraw here and not at the admission. The request may be outdated, and then the origin
     * still waits for the submissions that follow it on the connection. */
    core_bulk_withdraw(c, &p->id);
    if (p->join.welcomed_us != 0 && c->now_us - p->join.welcomed_us < WELCOME_RETRY_US) {
        return; /* it was sent before our WELCOME arrived */
    }
    /* A node whose WELCOME was lost gets a new view too, because it must rebuild its certification
     * index from the commit cut in force at its admission. */
    p->join.member = m->u.join.me;
    p->join.pos = m->u.join.pos;
    p->join.need_state = m->u.join.need_state != 0;
    p->join.lineage = (m->flags & LS_JOIN_LINEAGE) != 0 ? m->u.join.lineage : (struct ls_lineage){};
    p->join.last_commit =
        (m->flags & LS_JOIN_COMMIT) != 0 ? m->u.join.last_commit : (struct ls_log_pos){};
    p->join.wanted_us = p->join.wanted ? p->join.wanted_us : c->now_us;
    p->join.wanted = true;
    core_reconfigure_propose(c);
}

/* A log has no entry of a later term than the leader's, and does not start after the admitting
 * entry. The commit cut of a new log is at or before its base. */
static bool is_valid_welcome(const struct ls_msg *m)
{
    const struct ls_log_pos *base = &m->u.welcome.base;
    const struct ls_log_pos *joined = &m->u.welcome.joined_pos;

    return joined->term <= m->term && base->term <= joined->term &&
           base->index <= m->u.welcome.joined_index && base->seqno <= joined->seqno &&
           (m->u.welcome.from_log || m->u.welcome.base_cut <= base->seqno);
}

static void follow(struct ls_core *c, const struct ls_uuid *leader)
{
    /* The matches may be with another leader, even in this term if its epoch differs. */
    core_follower_forget_matches(c);
    c->role = LS_ROLE_FOLLOWER;
    c->leader_id = *leader;
    c->follower.leader_heard_us = c->now_us;
    core_election_reset(c);
    core_act_role(c);
}

/* See core_members_rebase_voters(). Only the leader can tell that this node votes: a tiebreaker may
 * be one by an entry that is neither in this log nor committed yet. */
static void on_rebase(struct ls_core *c, const struct ls_uuid *from, const struct ls_msg *m)
{
    const struct ls_log_pos *base = &m->u.welcome.base;
    struct ls_log_pos mine;

    if (!core_needs_sst(c) || m->term < c->term ||
        !ls_uuid_equal(&m->u.welcome.config->epoch_id, &c->latest.epoch_id) ||
        base->index < c->base.index || /* its log reaches ours */
        (core_store_pos_at(c, base->index, &mine) && ls_hash128_equal(mine.chain, base->chain)) ||
        !core_early_commit_may_drop(c, 0)) {
        return;
    }
    if (m->term > c->term) {
        core_follower_set_term(c, m->term);
    }
    core_log(c, LS_LOGGER_INFO,
             "This node's write-set log ends at entry %llu, the leader's begins at %llu. Resetting "
             "the log so that the cluster has quorum; an SST follows",
             (unsigned long long)c->last.index, (unsigned long long)base->index);
    follow(c, from);
    core_store_reset_log(c, base, m->u.welcome.base_cut, m->u.welcome.config,
                         m->u.welcome.joined_index, core_has_diverged(c));
}

void core_members_on_welcome(struct ls_core *c, const struct ls_uuid *from, const struct ls_msg *m)
{
    const struct ls_config *config = m->u.welcome.config;
    const struct ls_member *me = ls_config_find(config, &c->me.id);
    bool other = c->latest.count > 0 && !ls_uuid_equal(&config->group, &c->latest.group);
    bool rebase = (m->flags & LS_WELCOME_VOTER) != 0;

    if (!core_is_joining(c) || (!rebase && (me == NULL || me->incarnation != c->me.incarnation))) {
        return;
    }
    if (!is_valid_welcome(m) || (other && m->u.welcome.from_log)) {
        core_log(c, LS_LOGGER_WARN,
                 "Ignoring the admission by node %s: its log positions are invalid. This node asks "
                 "to join again",
                 LS_UUID_STR(from));
        return;
    }
    if (rebase) {
        on_rebase(c, from, m);
        return;
    }
    if (protects_data_from(c, &config->group)) {
        /* the request went out before its epoch was known */
        send_leave(c, from);
        return;
    }
    if (other) {
        /* Our log is of another cluster, and is discarded. Terms and votes count only within one
         * cluster state UUID, and this node starts here as a learner that has promised nothing. */
        if (!core_needs_sst(c)) { /* the provider warns of the data that the SST replaces */
            core_log(c, LS_LOGGER_INFO,
                     "The cluster state UUID is %s, this node's was %s: discarding the write-set "
                     "log of the old cluster (up to seqno %lld)",
                     LS_UUID_STR(&config->group), LS_UUID_STR(&c->latest.group),
                     (long long)c->last.seqno);
        }
        c->term = 0;
    }
    if (m->term < c->term && c->role != LS_ROLE_JOINER &&
        ls_uuid_equal(&config->epoch_id, &c->latest.epoch_id)) {
        return; /* a stale leader of our epoch; one of another epoch learns our term by NACK */
    }
    if (m->term > c->term) {
        core_follower_set_term(c, m->term);
    }
    if (core_site_has_left_out_data(c, m)) {
        core_states_join(&c->states, JOIN_ON_DIVERGE);
    }
    if (m->u.welcome.from_log && (m->u.welcome.base.index > c->last.index || core_needs_sst(c))) {
        return; /* requested before we knew that an IST is impossible; JOIN is repeated */
    }
    if (!m->u.welcome.from_log && !core_early_commit_may_drop(c, 0)) {
        return;
    }
    c->keep = config->group;
    core_reach_on_welcome(c, from, m);
    follow(c, from);
    /* Divergence counts only within one cluster: another cluster's data has no position here
     * anyway. */
    bool diverged = (core_has_diverged(c) || (m->flags & LS_WELCOME_DIVERGED) != 0) &&
                    ls_uuid_equal(&config->group, &c->latest.group);
    if (m->u.welcome.from_log) {
        if (m->u.welcome.joined_pos.index > c->config_index) {
            core_store_catch_up_config(c, config, &m->u.welcome.joined_pos);
        }
    } else {
        c->fate = core_lineage_on_welcome(c, m, diverged);
        c->awaits_data = !c->me.no_data;
        c->verdicts_upto = m->u.welcome.joined_index;
        c->joined_term = m->u.welcome.joined_pos.term; /* stored in the new log's context */
        core_store_reset_log(c, &m->u.welcome.base, m->u.welcome.base_cut, config,
                             m->u.welcome.joined_index, diverged);
    }
    act_welcome(c, m->u.welcome.from_log, &m->u.welcome.base, m->u.welcome.base_cut,
                &m->u.welcome.joined_pos, config);
    if (m->u.welcome.from_log) {
        core_store_act_commit(c);
    }
}

void core_members_refuse(struct ls_core *c, struct peer *p, uint8_t reason, const char *text)
{
    struct ls_msg *m;

    if (!p->up || (p->refused_us != 0 && c->now_us - p->refused_us < REFUSE_INTERVAL_US)) {
        return;
    }
    p->refused_us = c->now_us;
    m = core_send(c, &p->id, LS_MSG_REFUSE);
    m->u.refuse.reason = reason;
    snprintf(m->u.refuse.text, sizeof(m->u.refuse.text), "%s", text);
}

/* Logs a refusal now and then. The peer repeats it while its cause lasts, and a slow link delivers
 * many at once. */
static void log_refusal(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    if (p->refusal_logged == m->u.refuse.reason &&
        c->now_us - p->refusal_logged_us < REFUSAL_LOG_US) {
        return;
    }
    p->refusal_logged = m->u.refuse.reason;
    p->refusal_logged_us = c->now_us;
    core_log(c, LS_LOGGER_INFO, "Node %s reports: %s", LS_UUID_STR(&p->id), m->u.refuse.text);
}

void core_members_on_refuse(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    switch (m->u.refuse.reason) {
    case LS_REFUSE_REMOVED:
    case LS_REFUSE_HISTORY:
        if (c->role == LS_ROLE_LEFT || c->role == LS_ROLE_LEADER || c->role == LS_ROLE_IDLE ||
            (m->u.refuse.reason == LS_REFUSE_REMOVED && core_is_joining(c))) {
            return;
        }
        if (m->u.refuse.reason == LS_REFUSE_REMOVED && !ls_uuid_is_zero(&c->leader_id) &&
            !ls_uuid_equal(&c->leader_id, &p->id)) {
            return; /* sent before we were admitted again; only our leader can say so */
        }
        if (core_is_leaving(c)) {
            core_members_left(c, "left the cluster");
            return;
        }
        if (m->term < c->term && core_is_primary(c)) {
            return; /* from a stale leader */
        }
        log_refusal(c, p, m);
        if (core_is_primary(c)) {
            core_members_nonprimary(c);
        }
        core_states_join(&c->states,
                         m->u.refuse.reason == LS_REFUSE_HISTORY ? JOIN_ON_NEED_SST : JOIN_ON_ASK);
        break;
    default:
        if (core_is_joining(c)) {
            core_log(c, LS_LOGGER_ERROR, "Node %s refused to admit this node: %s",
                     LS_UUID_STR(&p->id), m->u.refuse.text);
            core_members_left(c, m->u.refuse.text);
        }
        break;
    }
}

void core_members_on_leave(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    const struct ls_member *old;

    if (c->role != LS_ROLE_LEADER || !ls_uuid_equal(&m->u.leave.id, &p->id)) {
        return;
    }
    old = ls_config_find(&c->latest, &p->id);
    if (old == NULL || old->incarnation != m->u.leave.incarnation) {
        if (c->pending_index == 0) {
            core_members_refuse(c, p, LS_REFUSE_REMOVED, "this node has left the cluster");
        }
        return;
    }
    if (!p->wants_leave) {
        p->leave_us = c->now_us;
    }
    p->wants_leave = true;
    p->leaves_inconsistent = (m->flags & LS_LEAVE_INCONSISTENT) != 0;
    p->leave_incarnation = m->u.leave.incarnation;
    core_reconfigure_propose(c);
}

/* ---- duties of every node ---- */

void ls_core_get_seen(struct ls_core *c, struct ls_config *out)
{
    *out = c->committed;
    for (uint32_t i = out->count; i-- > 0;) {
        const struct ls_uuid id = out->members[i].id;
        if (!core_reconfigure_is_seen(c, &id)) {
            ls_config_remove(out, &id);
        }
    }
}

void core_members_nonprimary(struct ls_core *c)
{
    struct ls_config *seen = core_scratch(c, sizeof(*seen));

    LS_ASSERT(core_is_primary(c));
    ls_core_get_seen(c, seen);
    core_states_view(&c->states, VIEW_ON_NONPRIMARY);
    core_submit_drop_all(c);
    core_read_index_fail(c);
    core_act(c, LS_ACT_NONPRIMARY)->u.nonprimary.config = seen;
}

void core_members_send_join(struct ls_core *c)
{
    struct ls_log_pos pos;

    LS_ASSERT(core_is_joining(c) && c->role != LS_ROLE_LEADER);
    c->asked_us = c->now_us;
    /* Include what only the database knows to be committed. A component that was forced without
     * this node (pc.bootstrap) has other write-sets at those seqnos, and they would be skipped
     * here. */
    if (!core_store_pos_at(c, c->data_index > c->commit ? c->data_index : c->commit, &pos)) {
        pos = c->base;
    }
    for (uint32_t i = 0; i < c->peer_count && c->role != LS_ROLE_LEFT; i++) {
        struct ls_msg *m;
        const struct peer *p = &c->peers[i];
        if (!p->up || core_site_is_outdated(c, p) || core_epoch_contradicts(c, p)) {
            continue;
        }
        if (p->epoch_known && protects_data_from(c, &p->epoch.group)) {
            log_data_protected(c, p);
            continue;
        }
        if (core_lineage_needs_epoch(c, p)) {
            continue; /* the JOIN is repeated */
        }
        core_keys_offer(c, p);
        m = core_send(c, &p->id, LS_MSG_JOIN);
        m->u.join.me = core_roles_propose(c, p);
        m->u.join.pos = pos;
        m->u.join.epoch = c->latest.epoch;
        m->u.join.need_state = core_needs_sst(c);
        m->flags = core_ddl_recovery_is_eligible(c) ? LS_JOIN_INTERRUPTED_DDL : 0;
        core_lineage_offer(c, m);
        core_lineage_name_commit(c, p, m);
        core_reach_join_sent(c, m);
    }
}

void core_members_sample_commit(struct ls_core *c)
{
    if (c->now_us - c->leader.commit_sample_us >= c->params.election_min_us) {
        c->leader.commit_sample_us = c->now_us;
        c->leader.commit_then = c->leader.commit_sample;
        c->leader.commit_sample = c->commit;
    }
}

void core_members_tick(struct ls_core *c)
{
    if (core_is_leaving(c) && c->now_us >= c->leave_due_us) {
        core_members_left(c, "left without confirmation from the cluster");
        return;
    }
    if (core_is_leaving(c) && c->role != LS_ROLE_LEADER && !ls_uuid_is_zero(&c->leader_id) &&
        c->now_us - c->asked_us >= LEAVE_INTERVAL_US) {
        c->asked_us = c->now_us;
        send_leave(c, &c->leader_id);
    }
    if (core_needs_view(c) && c->role == LS_ROLE_FOLLOWER && !core_election_may_campaign(c) &&
        c->now_us - c->follower.leader_heard_us >
            (core_epoch_is_superseded(c) ? c->params.election_max_us : c->params.suspect_us)) {
        /* A node that never campaigns would not learn of its removal. */
        core_states_join(&c->states, JOIN_ON_ASK);
    }
    if (!core_is_primary(c) && c->now_us - c->follower.leader_heard_us > c->params.suspect_us &&
        core_epoch_has_failed(c)) {
        core_states_join(&c->states, JOIN_ON_ASK);
    }
    if (core_is_joining(c) && c->role != LS_ROLE_LEADER && c->role != LS_ROLE_LEFT &&
        c->now_us - c->asked_us >= JOIN_INTERVAL_US) {
        core_members_send_join(c);
    }
    if (core_is_primary(c) && core_reconfigure_is_quorum_lost(c, c->params.suspect_us) &&
        core_reconfigure_is_quorum_lost(c,
                                        c->params.suspect_us + core_election_leader_writes_us(c))) {
        if (!core_epoch_may_ignore_quorum(c)) {
            core_members_nonprimary(c);
        } else if (c->epoch.force_until_us == 0 && c->now_us >= c->epoch.force_hold_us) {
            core_epoch_force(c);
        }
    }
}
