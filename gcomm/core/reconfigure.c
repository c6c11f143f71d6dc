/* The leader's changes of the configuration: it removes leaving and failed members, admits joiners
 * and promotes learners (rules 8 to 10 and 13). */
#include "gcomm/core/reconfigure.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/bulk.h"
#include "gcomm/core/early_vote.h"
#include "gcomm/core/epoch.h"
#include "gcomm/core/format.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/lineage.h"
#include "gcomm/core/member_requests.h"
#include "gcomm/core/members.h"
#include "gcomm/core/missing.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/plan.h"
#include "gcomm/core/prefetch.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/reach.h"
#include "gcomm/core/readers.h"
#include "gcomm/core/roles.h"
#include "gcomm/core/site.h"
#include "gcomm/core/store.h"
#include "gcomm/core/tiebreaker.h"
#include "gcomm/core/writer.h"

#include <stdio.h>
#include <string.h>

constexpr int64_t NEAR_US = 5'000'000;
constexpr int64_t LEAVE_DELAY_US = 500'000;

bool core_reconfigure_is_quorum_lost(const struct ls_core *c, int64_t limit_us)
{
    return c->now_us - c->quorum_seen_us > (c->params.isolated ? 0 : limit_us);
}

static bool heard_since(struct ls_core *c, const struct ls_uuid *id, int64_t limit_us)
{
    const struct peer *p = core_peers_find(c, id);

    if (ls_uuid_equal(id, &c->me.id)) {
        return true;
    }
    if (p != NULL && c->role == LS_ROLE_LEADER && core_epoch_is_ahead(c, p)) {
        return false; /* it is in a later epoch, and does not follow us (rule 17) */
    }
    return !c->params.isolated && p != NULL && p->up && c->now_us - p->heard_us <= limit_us;
}

/* How long the peer may be silent while it writes the entries in flight. */
static int64_t writing_us(const struct peer *p)
{
    return p != NULL ? (int64_t)(p->progress.inflight_bytes / WRITE_BYTES_PER_US) : 0;
}

static bool heard_within(struct ls_core *c, const struct ls_uuid *id, int64_t limit_us)
{
    if (c->role == LS_ROLE_LEADER) {
        limit_us += writing_us(core_peers_find(c, id));
    }
    return heard_since(c, id, limit_us);
}

bool core_reconfigure_is_heard(struct ls_core *c, const struct ls_uuid *id)
{
    return heard_within(c, id, c->params.quiet_us);
}

bool core_reconfigure_is_fresh(struct ls_core *c, const struct ls_uuid *id)
{
    return heard_since(c, id, c->params.heartbeat_us * 5 / 2);
}

bool core_reconfigure_is_seen(struct ls_core *c, const struct ls_uuid *id)
{
    return heard_within(c, id, c->params.suspect_us);
}

bool ls_core_sees(struct ls_core *core, const struct ls_uuid *id)
{
    return core_reconfigure_is_seen(core, id);
}

/* A refused reconnect shows that the process is gone. A crashed voter still stays for quiet_us,
 * where that does no harm. If all nodes crash in quick succession, the last ones must not shrink
 * the cluster first: only they could then restart it, and not any quorum of the original
 * members. */
static bool has_crashed(struct ls_core *c, const struct ls_member *m, const struct peer *p)
{
    return !p->up && p->unreachable &&
           (m->role != LS_MEMBER_VOTER || c->now_us - p->unreachable_us >= c->params.quiet_us ||
            core_quorum_vote_hinders(c, &m->id));
}

/* Removal needs the leader's own evidence (rule 13): a reconnect that was refused, or silence. */
static bool has_failed(struct ls_core *c, const struct ls_member *m)
{
    const struct peer *p = core_peers_find(c, &m->id);
    int64_t heard_us = c->leader.since_us; /* before our election it had no reason to send to us */

    if (ls_uuid_equal(&m->id, &c->me.id)) {
        return false;
    }
    if (core_member_requests_is_evicted(c, &m->id)) {
        return true;
    }
    if (p != NULL && (has_crashed(c, m, p) || core_epoch_is_other_cluster(c, p))) {
        return true;
    }
    if (p != NULL && p->heard_us > heard_us) {
        heard_us = p->heard_us;
    }
    return c->now_us - heard_us > c->params.suspect_us + writing_us(p);
}

/* Whether the configuration keeps its quorum after the loss of any one member. */
static bool can_spare_one(const struct ls_config *config)
{
    uint32_t total = ls_config_votes(config);

    for (uint32_t i = 0; i < config->count; i++) {
        if (2 * (total - core_quorum_weight(config, &config->members[i].id)) <= total) {
            return false;
        }
    }
    return true;
}

/* Delays the removal of a leaving member. When all nodes are stopped together (a site shuts down,
 * all pods are deleted), the first ones must not shrink the cluster to the last, whose disk every
 * restart would then need. If all connected data nodes turn out to be leaving, none is removed
 * (all_leave()), and any quorum of them can restart the cluster. */
static bool may_remove_leaver(const struct ls_core *c, int64_t since_us)
{
    return c->now_us - since_us >= LEAVE_DELAY_US || !can_spare_one(&c->latest);
}

static bool all_leave(struct ls_core *c)
{
    if (!core_is_leaving(c) || c->commit != c->last.index || !can_spare_one(&c->latest)) {
        return false;
    }
    for (uint32_t i = 0; i < c->latest.count; i++) {
        const struct ls_member *m = &c->latest.members[i];
        const struct peer *p = core_peers_find(c, &m->id);
        if (p != NULL && p->up && !m->no_data && !m->replica && !p->wants_leave) {
            return false;
        }
    }
    return true;
}

static void leave_together(struct ls_core *c)
{
    LS_ASSERT(core_is_leaving(c) && c->commit == c->last.index);
    for (uint32_t i = 0; i < c->peer_count; i++) {
        if (c->peers[i].wants_leave) {
            core_members_refuse(c, &c->peers[i], LS_REFUSE_REMOVED, "all nodes are shutting down");
        }
    }
    core_members_left(c, "left together with all other nodes");
}

static bool change_leavers(struct ls_core *c, struct ls_config *next)
{
    bool changed = false;

    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        const struct ls_member *m = p->wants_leave ? ls_config_find(next, &p->id) : NULL;
        if (m != NULL && m->incarnation == p->leave_incarnation &&
            may_remove_leaver(c, p->leave_us)) {
            changed |= ls_config_remove(next, &p->id);
        }
    }
    return changed;
}

static const char *why_failed(struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p = core_peers_find(c, id);

    if (core_member_requests_is_evicted(c, id)) {
        return "is evicted";
    }
    return p != NULL && core_epoch_is_other_cluster(c, p) ? "has joined another cluster"
                                                          : "does not answer";
}

static bool change_failed(struct ls_core *c, struct ls_config *next)
{
    bool changed = false;

    for (uint32_t i = 0; i < c->latest.count; i++) {
        const struct ls_member *m = &c->latest.members[i];
        if (has_failed(c, m)) {
            changed |= ls_config_remove(next, &m->id);
        }
    }
    return changed;
}

static const struct ls_member *find_at(const struct ls_config *config, const char *addr)
{
    for (uint32_t i = 0; i < config->count; i++) {
        if (strcmp(config->members[i].addr, addr) == 0) {
            return &config->members[i];
        }
    }
    return NULL;
}

/* Logs removals once they are proposed; they are computed in every tick until they can commit. A
 * node that leaves logs that itself. */
static void log_removals(struct ls_core *c, const struct ls_config *next)
{
    for (uint32_t i = 0; i < c->latest.count; i++) {
        const struct ls_member *m = &c->latest.members[i];
        const struct ls_member *in_place = find_at(next, m->addr);
        if (ls_config_find(next, &m->id) != NULL) {
            continue;
        }
        if (has_failed(c, m)) {
            core_log(c, LS_LOGGER_INFO, "suspecting node: %s (%s) %s: removing it from the cluster",
                     LS_UUID_STR(&m->id), m->name, why_failed(c, &m->id));
        } else if (m->addr[0] != '\0' && in_place != NULL) {
            core_log(c, LS_LOGGER_INFO,
                     "Node %s (%s) joins at the address of member %s, which is removed",
                     LS_UUID_STR(&in_place->id), in_place->name, LS_UUID_STR(&m->id));
        }
    }
}

bool core_reconfigure_can_continue(struct ls_core *c, const struct peer *p)
{
    struct ls_log_pos mine;

    return !p->join.need_state && !p->reach.declined && p->join.pos.index > 0 &&
           p->join.pos.index >= c->base.index && core_store_pos_at(c, p->join.pos.index, &mine) &&
           ls_hash128_equal(mine.chain, p->join.pos.chain);
}

/* Removes a disconnected member whose address the joiner has. The joiner is that node with a new
 * disk, so the old member cannot return, and its vote would be missed in the next outage. */
static void replace_lost(struct ls_core *c, const struct ls_member *m, struct ls_config *next)
{
    for (uint32_t i = next->count; i-- > 0;) {
        const struct ls_member old = next->members[i];
        const struct peer *p = core_peers_find(c, &old.id);
        if (m->addr[0] != '\0' && strcmp(old.addr, m->addr) == 0 && (p == NULL || !p->up) &&
            !ls_uuid_equal(&old.id, &m->id) && !ls_uuid_equal(&old.id, &c->me.id)) {
            ls_config_remove(next, &old.id);
        }
    }
}

/* The tiebreaker returns as a voter, or the members would need each other again while it catches
 * up. It is a learner after all if the voters could then not commit. */
static void readmit_tiebreaker(struct ls_core *c, struct peer *p, struct ls_config *next)
{
    struct ls_member *m = &next->members[ls_config_index_of(next, &p->id)];

    LS_ASSERT(m->role == LS_MEMBER_LEARNER && !m->replica);
    m->role = LS_MEMBER_VOTER;
    if (!core_quorum_members_suffice(c, next, core_reconfigure_can_commit)) {
        m->role = LS_MEMBER_LEARNER;
    }
    p->progress.pace.lost = true; /* ack.level=all does not wait for its IST (rule 24) */
}

/* Admits a node, or a new incarnation of a member. A voter stays one only if it has kept the log
 * with which it voted and acknowledged. */
static bool admit(struct ls_core *c, struct peer *p, struct ls_config *next)
{
    const struct ls_member *old = ls_config_find(next, &p->id);
    struct ls_member m = p->join.member;

    LS_ASSERT(c->role == LS_ROLE_LEADER && !core_is_leaving(c));
    LS_ASSERT(p->up && p->join.wanted);
    core_roles_admit(c, &m);
    m.role = !m.replica && old != NULL && old->role == LS_MEMBER_VOTER &&
                     core_reconfigure_can_continue(c, p)
                 ? LS_MEMBER_VOTER
                 : LS_MEMBER_LEARNER;
    /* A new process that can continue its log has its data. */
    m.early_vote =
        m.role == LS_MEMBER_VOTER && old->early_vote && old->incarnation == m.incarnation;
    m.state = LS_NODE_JOINER;
    m.joined_index = c->last.index + 1;
    ls_config_remove(next, &p->id);
    replace_lost(c, &m, next);
    if (!ls_config_add(next, &m)) {
        core_members_refuse(c, p, LS_REFUSE_FULL,
                            "the cluster has reached its maximum number of members");
        p->join.wanted = false;
        return false;
    }
    if (!m.replica && ls_config_is_tiebreaker(&c->latest, &p->id) &&
        core_reconfigure_can_continue(c, p)) {
        readmit_tiebreaker(c, p, next);
    }
    return true;
}

/* The joiner rebuilds its certification index from the entries above the commit cut (contract 2.4).
 * Without all of them it would get other certification results than ours (P2). */
bool core_reconfigure_find_joiner_base(struct ls_core *c, struct ls_log_pos *base)
{
    if (!c->log.find_seqno(c->log.ctx, c->cut_committed, base)) {
        *base = c->base;
    }
    return base->seqno <= c->cut_committed;
}

void core_reconfigure_postpone_join(struct ls_core *c, struct peer *p)
{
    LS_ASSERT(c->role == LS_ROLE_LEADER);
    core_members_refuse(c, p, LS_REFUSE_HISTORY,
                        "the leader's write-set log does not reach back to the commit cut yet; the "
                        "join is retried");
    p->join.wanted = false; /* or every tick would make a view for it */
}

/* Whether the node is admitted, so that it no longer holds back the commit cut, but has had no
 * WELCOME yet. */
static bool is_waiting(const struct ls_config *config, const struct peer *p)
{
    const struct ls_member *m = ls_config_find(config, &p->id);

    return m != NULL && m->incarnation == p->join.member.incarnation &&
           m->role == LS_MEMBER_LEARNER && m->state == LS_NODE_JOINER;
}

static bool change_joiners(struct ls_core *c, struct ls_config *next)
{
    bool changed = false;
    struct ls_log_pos base;

    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        /* It may have asked before its eviction. */
        p->join.wanted &= !core_member_requests_is_evicted(c, &p->id);
        if (!p->join.wanted || !p->up || core_format_refuses(c, p) ||
            !core_prefetch_admission(c, p) || core_reach_defers_join(c, p)) {
            continue;
        }
        if (is_waiting(next, p) && !core_reconfigure_can_continue(c, p) &&
            !core_reconfigure_find_joiner_base(c, &base)) {
            core_reconfigure_postpone_join(c, p);
        } else {
            changed |= admit(c, p, next);
        }
    }
    return changed;
}

/* A leader that is no member was elected as the tiebreaker. change_nonprimary() admits it. */
static void add_self(const struct ls_core *c, struct ls_config *next)
{
    struct ls_member me = c->me;

    if (ls_config_find(next, &me.id) == NULL) {
        LS_ASSERT(ls_config_is_tiebreaker(&c->latest, &me.id) && core_is_joining(c));
        me.role = LS_MEMBER_VOTER;
        (void)ls_config_add(next, &me);
    }
}

/* Records which members are stalled, so that all nodes choose the same donor (rule 14). */
static bool change_stalls(const struct ls_core *c, struct ls_config *next)
{
    bool changed = false;

    for (uint32_t i = 0; i < next->count; i++) {
        struct ls_member *m = &next->members[i];
        const struct peer *p = core_peers_find(c, &m->id);
        const uint8_t before = m->stalled;

        if (ls_uuid_equal(&m->id, &c->me.id)) {
            m->stalled = c->params.stalled != 0;
        } else if (p != NULL && p->progress.reader_known && p->incarnation == m->incarnation) {
            m->stalled = p->progress.stalled;
        }
        changed |= m->stalled != before;
    }
    return changed;
}

/* Admits again the members that are non-primary, this node included: a new view with the same
 * members (rule 10). */
static bool change_nonprimary(struct ls_core *c, struct ls_config *next)
{
    bool changed = false;

    for (uint32_t i = 0; i < next->count; i++) {
        struct ls_member *m = &next->members[i];
        struct peer *p = core_peers_find(c, &m->id);
        bool me = ls_uuid_equal(&m->id, &c->me.id);
        if (me ? (core_needs_view(c) || core_is_joining(c))
               : (p != NULL && p->up && p->progress.nonprimary && !p->join.wanted &&
                  p->incarnation == m->incarnation)) {
            if (me && core_is_joining(c)) {
                uint8_t role = m->role;
                *m = c->me; /* restarted: name and addresses may be new */
                m->role = role;
            }
            m->joined_index = c->last.index + 1;
            m->state = LS_NODE_JOINER;
            changed = true;
            if (p != NULL) {
                /* One view for each report, even if no further acknowledgement arrives. */
                p->progress.nonprimary = false;
                core_bulk_withdraw(c, &p->id);
            }
        }
    }
    return changed;
}

/* After a total outage the configuration still shows complete data for members that the leader has
 * not met since. They may never return, and joiners would wait for them as donors. A member that is
 * running reports its state again when it sees UNDEFINED. */
static void reset_unmet_states(struct ls_core *c, struct ls_config *next)
{
    for (uint32_t i = 0; i < next->count; i++) {
        struct ls_member *m = &next->members[i];
        const struct peer *p = core_peers_find(c, &m->id);
        if (!ls_uuid_equal(&m->id, &c->me.id) && ls_node_is_full(m->state) &&
            (p == NULL || p->incarnation != m->incarnation)) {
            m->state = LS_NODE_UNDEFINED;
        }
    }
}

/* Whether a learner has caught up enough to be promoted (Raft section 4.2.1).
 *
 * If the other voters are a quorum without it, it must keep pace: it holds what was committed an
 * election timeout ago. A learner that lags and receives nothing might be needed for a quorum after
 * a failure, when no node may have the entries that it lacks.
 *
 * If they are not, as beside a sole voter, every commit would wait for those entries, and for ever
 * if the learner then lost its log. So it must hold all that is committed. A distant learner never
 * does under write load, and a permanent sole voter is worse than a short wait, so keeping pace for
 * NEAR_US is enough too. */
static bool holds_enough(struct ls_core *c, struct peer *p, const struct ls_config *next)
{
    uint32_t total = ls_config_votes(next);
    uint32_t others = total - core_quorum_weight(next, &p->id);

    LS_ASSERT(core_quorum_is_voter(next, &p->id));
    if (p->progress.match < c->leader.commit_then) {
        p->progress.near_us = 0;
    } else if (p->progress.near_us == 0) {
        p->progress.near_us = c->now_us;
    }
    return p->progress.match >= c->commit ||
           (p->progress.near_us != 0 &&
            (2 * others > total || c->now_us - p->progress.near_us > NEAR_US));
}

static bool change_promotions(struct ls_core *c, struct ls_config *next)
{
    LS_ASSERT(c->pending_index == 0 && c->commit >= c->term_first);
    for (uint32_t i = 0; i < next->count; i++) {
        struct ls_member *m = &next->members[i];
        struct peer *p = core_peers_find(c, &m->id);
        bool full = ls_node_is_full(m->state);
        if (m->role == LS_MEMBER_LEARNER && (!m->replica || core_roles_wants_vote(c, m)) &&
            p != NULL && p->up && p->progress.match > 0 &&
            (full || core_early_vote_is_wanted(next, m, p))) {
            m->role = LS_MEMBER_VOTER;
            if (holds_enough(c, p, next)) {
                m->early_vote = !full;
                m->replica = m->stays_replica = 0;
                return true; /* one at a time, so that each is checked against the quorum */
            }
            m->role = LS_MEMBER_LEARNER;
        }
    }
    return false;
}

/* The configuration does not show that yet: a leader that is leaving admits no node. */
static bool may_have_lost_data(const struct ls_core *c, const struct ls_member *m)
{
    const struct peer *p = core_peers_find(c, &m->id);

    if (p == NULL) {
        return false;
    }
    return p->incarnation != m->incarnation ? !p->join.heard || p->join.heard_need_state
                                            : p->join.wanted && p->join.need_state;
}

static bool has_possible_leader(const struct ls_core *c, const struct ls_config *config)
{
    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_member *m = &config->members[i];
        if (ls_member_votes_with_data(m) && !may_have_lost_data(c, m)) {
            return true;
        }
    }
    return false;
}

/* A member whose entries our log lacks must become a learner and receive an SST. That change needs
 * a commit itself, so a quorum that depended on this member would wait for ever. */
bool core_reconfigure_can_commit(struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p = core_peers_find(c, id);

    return core_reconfigure_is_heard(c, id) &&
           (ls_uuid_equal(id, &c->me.id) || (p != NULL && p->progress.match >= c->base.index));
}

/* One change at a time, only after an entry of our own term is committed (rule 8), and only when
 * the members now alive can commit it. */
void core_reconfigure_propose(struct ls_core *c)
{
    struct ls_config next;
    bool is_view;
    bool changed;

    if (c->role != LS_ROLE_LEADER) {
        return;
    }
    core_tiebreaker_review(c);
    if (!core_quorum_majority(c, core_reconfigure_can_commit)) {
        core_members_rebase_voters(c);
    }
    if (c->pending_index != 0 || c->term_first == 0 || c->commit < c->term_first ||
        core_is_removed(c)) {
        return;
    }
    if (core_is_leaving(c) && core_members_is_last(c)) {
        core_members_left(c, "left as the last member");
        return;
    }
    if (all_leave(c)) {
        leave_together(c);
        return;
    }
    next = c->latest;
    if (core_quorum_majority_of(c, &c->old, core_reconfigure_can_commit) &&
        core_site_switch(c, &next)) {
        core_members_propose_config(c, &next, false, false);
        return;
    }
    is_view = change_leavers(c, &next);
    is_view |= change_failed(c, &next);
    if (core_is_leaving(c)) {
        /* An empty configuration could never commit, so the last member leaves without an entry. */
        is_view |= ls_config_count_without_replicas(&next) > 1 &&
                   may_remove_leaver(c, c->leave_us) && ls_config_remove(&next, &c->me.id);
    } else {
        add_self(c, &next);
        is_view |= change_joiners(c, &next);
        is_view |= change_nonprimary(c, &next);
    }
    if (!has_possible_leader(c, &next)) {
        /* No remaining member could ever lead. A leaving leader first promotes a learner, if it
         * can. Otherwise it leaves without confirmation, and the cluster waits for its return. */
        next = c->latest;
        is_view = false;
    }
    if (core_tiebreaker_holds_back(c, &next)) {
        return;
    }
    is_view |= core_plan_needs_view(c);
    changed = core_member_requests_apply_weights(c, &next);
    changed |= core_format_apply(c, &next);
    changed |= core_readers_apply(c, &next);
    changed |= change_stalls(c, &next);
    changed |= !is_view && core_roles_demote(c, &next);
    changed |= core_early_vote_review(c, &next);
    changed |= core_missing_has_request(c);
    changed |= core_plan_has_request(c);
    changed |= c->leader.restates;
    changed |= core_writer_appoint(c, &next);
    if (!is_view && !change_promotions(c, &next) && !changed) {
        return;
    }
    if (!core_quorum_majority_of(c, &c->old, core_reconfigure_can_commit) ||
        !core_quorum_members_suffice(c, &next, core_reconfigure_can_commit)) {
        return;
    }
    if (is_view) {
        reset_unmet_states(c, &next);
        core_lineage_link(c, &next);
    }
    log_removals(c, &next);
    core_missing_record(c, &next);
    core_plan_record(c, &next);
    core_roles_proposed(c, &next);
    core_members_propose_config(c, &next, is_view, false);
    core_quorum_advance_commit(c);
}
