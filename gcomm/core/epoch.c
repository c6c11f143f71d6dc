/* Starts epochs and keeps them apart (rule 17).
 *
 * A new epoch starts whenever a primary component is formed without a quorum of the last one: by a
 * bootstrap, pc.bootstrap, pc.ignore_quorum or pc.ignore_sb. Its first entry is a configuration
 * that needs no quorum of the previous epoch.
 *
 * The previous epoch may continue elsewhere, in terms as high as ours, so terms do not keep the two
 * apart. Peers therefore announce their epochs; EPOCH precedes every other message of a new epoch
 * on the connection. A node accepts neither entries nor vote requests from an earlier epoch.
 *
 * A node that sees a later epoch forms no component itself. It asks for admission, and remembers
 * that epoch until it is admitted. This does not apply while the node is in a primary component,
 * with or without a leader: acknowledged commits are not discarded because an operator bootstrapped
 * another node. That node then does not count for the component's quorum either. The exception is a
 * takeover (site.c). */
#include "gcomm/core/epoch.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/arbitrator.h"
#include "gcomm/core/election.h"
#include "gcomm/core/follower.h"
#include "gcomm/core/format.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/lease.h"
#include "gcomm/core/lineage.h"
#include "gcomm/core/members.h"
#include "gcomm/core/missing.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/plan.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/reconfigure.h"
#include "gcomm/core/roles.h"
#include "gcomm/core/site.h"
#include "gcomm/core/store.h"

constexpr int64_t FORCE_TIMEOUT_US = 10'000'000;
constexpr int64_t SPLIT_BRAIN_REPEAT_US = 300'000'000;
constexpr int64_t SPLIT_BRAIN_DELAY_US =
    5'000'000; /* a node that is only moving between components causes no error */

static struct epoch epoch_of(const struct ls_config *config)
{
    return (struct epoch){.group = config->group, .number = config->epoch, .id = config->epoch_id};
}

/* Orders epochs of one cluster by number. The id breaks a tie, arbitrarily but alike on all
 * nodes. */
static int compare(const struct epoch *a, const struct epoch *b)
{
    if (a->number != b->number) {
        return a->number < b->number ? -1 : 1;
    }
    return ls_uuid_compare(&a->id, &b->id);
}

static bool same_epoch(const struct epoch *a, const struct epoch *b)
{
    return ls_uuid_equal(&a->group, &b->group) && compare(a, b) == 0;
}

bool core_epoch_is_past(const struct ls_core *c, const struct peer *p)
{
    struct epoch mine = epoch_of(&c->latest);

    if (!p->epoch_known || c->latest.count == 0) {
        return false;
    }
    return !ls_uuid_equal(&p->epoch.group, &mine.group) || compare(&p->epoch, &mine) < 0;
}

/* Whether this is an epoch of our cluster, and later than ours. */
static bool is_later(const struct ls_core *c, const struct epoch *e)
{
    struct epoch mine = epoch_of(&c->latest);

    return c->latest.count > 0 && ls_uuid_equal(&e->group, &mine.group) && compare(e, &mine) > 0;
}

bool core_epoch_is_ahead(const struct ls_core *c, const struct peer *p)
{
    return p->epoch_known && is_later(c, &p->epoch);
}

/* The first entry of the forced epoch got no further than our own log, and the other nodes are
 * still primary in the previous one. They ignore our vote requests and we ignore their entries, so
 * this node must ask for admission. */
bool core_epoch_has_failed(struct ls_core *c)
{
    bool survives = false;

    if (!c->latest.is_bootstrap || c->pending_index == 0) {
        return false;
    }
    for (uint32_t i = 0; i < c->peer_count; i++) {
        const struct peer *p = &c->peers[i];
        survives |= p->up && p->primary && core_epoch_is_past(c, p) &&
                    ls_uuid_equal(&p->epoch.group, &c->latest.group) &&
                    core_reconfigure_is_seen(c, &p->id);
    }
    return survives;
}

static bool later_is_known(const struct ls_core *c)
{
    bool known =
        is_later(c, &c->epoch.highest) || (core_site_is_superseded(c) && !core_site_takes_over(c));

    for (uint32_t i = 0; i < c->peer_count; i++) {
        known |= c->peers[i].up && core_epoch_is_ahead(c, &c->peers[i]);
    }
    return known;
}

/* This node is non-primary, or has lost quorum and is forcing a new component. */
static bool component_has_ended(const struct ls_core *c)
{
    return !core_is_primary(c) || c->epoch.force_until_us != 0;
}

bool core_epoch_is_superseded(const struct ls_core *c)
{
    return component_has_ended(c) && later_is_known(c);
}

bool core_epoch_ignores_leader(const struct ls_core *c, const struct peer *p)
{
    return !component_has_ended(c) && core_epoch_is_ahead(c, p) &&
           !ls_uuid_equal(&c->leader_id, &p->id) && !ls_uuid_equal(&c->epoch.forced_by, &p->id);
}

/* ---- copies of members, which have this node's epoch ---- */

static bool has_admitted(const struct ls_config *config, const struct peer *p)
{
    const struct ls_member *m = ls_config_find(config, &p->id);

    return m != NULL && m->incarnation == p->incarnation;
}

/* A process is primary only once a committed entry has admitted it. This log may merely lack that
 * entry, but then this node's leader falls silent, or sends it. */
static bool is_twin(const struct ls_core *c, const struct peer *p)
{
    return p->epoch_known && p->primary && ls_uuid_equal(&p->epoch.id, &c->latest.epoch_id) &&
           !has_admitted(&c->latest, p) && !has_admitted(&c->old, p);
}

/* A leader also hears peers that follow another one, so only its lease counts. */
static bool has_live_leader(struct ls_core *c)
{
    return c->role == LS_ROLE_LEADER
               ? core_lease_is_followed(c) && c->now_us - c->lease.backed_us < c->params.quiet_us
               : core_election_has_leader(c);
}

/* It outlasts this node's primary component, which may only have lost its leader. */
bool core_epoch_contradicts(const struct ls_core *c, const struct peer *p)
{
    return p->contradicted != 0 && p->contradicted == p->incarnation && !core_epoch_is_ahead(c, p);
}

bool core_epoch_ignores_copy(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    if (m->type != LS_MSG_EPOCH && core_epoch_contradicts(c, p)) {
        return true;
    }
    if (!core_is_primary(c)) {
        return false;
    }
    /* A removed member, which may think that it is primary, still gets its answers. */
    bool leads = m->type == LS_MSG_APPEND && m->term >= c->term;
    bool deposes = leads || (m->type == LS_MSG_NACK && m->term > c->term);
    bool displaces = deposes && !ls_uuid_equal(&p->id, &c->leader_id) && has_live_leader(c);
    /* A log that the leader cannot continue never learns of that leader's admission. */
    bool refuses = m->type == LS_MSG_REFUSE && !(m->u.refuse.reason == LS_REFUSE_HISTORY &&
                                                 ls_uuid_equal(&p->id, &c->leader_id));
    if (!(displaces || refuses) || !is_twin(c, p)) {
        return false;
    }
    p->twin = p->twin || leads;
    return true;
}

bool core_epoch_rejects_history(struct ls_core *c, struct peer *p)
{
    if (p == NULL || !core_is_primary(c) || core_epoch_is_ahead(c, p)) {
        return false;
    }
    p->contradicted = p->incarnation;
    core_log(c, LS_LOGGER_ERROR,
             "Ignoring node %s: its log contradicts what this primary component has committed. It "
             "runs on a copy of a member's data directory. Stop the nodes that run on copies",
             LS_UUID_STR(&p->id));
    if (ls_uuid_equal(&c->leader_id, &p->id)) {
        core_follower_become(c, &ls_uuid_zero);
    }
    return true;
}

/* ---- announcements ---- */

void core_epoch_send(struct ls_core *c, const struct ls_uuid *to)
{
    struct ls_msg *m;

    if (c->latest.count == 0 || c->role == LS_ROLE_IDLE || c->role == LS_ROLE_LEFT) {
        return;
    }
    m = core_send(c, to, LS_MSG_EPOCH);
    m->u.epoch.group = c->latest.group;
    m->u.epoch.epoch = c->latest.epoch;
    m->u.epoch.epoch_id = c->latest.epoch_id;
    m->u.epoch.primary = core_is_primary(c);
}

void core_epoch_announce(struct ls_core *c)
{
    struct epoch mine = epoch_of(&c->latest);

    if (c->latest.count == 0 || c->role == LS_ROLE_IDLE ||
        (same_epoch(&mine, &c->epoch.announced) &&
         core_is_primary(c) == c->epoch.announced_primary)) {
        return;
    }
    if (!same_epoch(&mine, &c->epoch.announced)) {
        c->epoch.entered_us = c->now_us;
    }
    c->epoch.announced = mine;
    c->epoch.announced_primary = core_is_primary(c);
    for (uint32_t i = 0; i < c->peer_count; i++) {
        if (c->peers[i].up) {
            core_epoch_send(c, &c->peers[i].id);
        }
    }
}

bool core_epoch_is_other_cluster(const struct ls_core *c, const struct peer *p)
{
    return p->epoch_known && p->primary && !ls_uuid_equal(&p->epoch.group, &c->latest.group);
}

static bool is_split_brain(struct ls_core *c, const struct peer *p)
{
    struct epoch mine = epoch_of(&c->latest);

    if (!core_is_primary(c) || !p->up || !p->epoch_known || !p->primary) {
        return false;
    }
    if (same_epoch(&p->epoch, &mine)) {
        return (p->twin || core_epoch_contradicts(c, p)) && !has_admitted(&c->latest, p);
    }
    /* The connection to a node without power stays up for a while. If that node was silent already
     * when this epoch began, its last word is no evidence. */
    if (c->epoch.entered_us - p->heard_us > c->params.suspect_us) {
        return false;
    }
    /* One of our members that is in an earlier epoch has just not heard of ours yet. */
    return core_epoch_is_other_cluster(c, p) || core_epoch_is_ahead(c, p) ||
           !core_peers_is_member(c, &p->id);
}

/* Logs that two primary components have one cluster name, with the same state UUID or not. Only an
 * operator can cause that, and only an operator can decide whose writes to keep, so neither gives
 * way by itself. A component that is merely restarted may form again, and prevail (rule 50). */
static void log_split_brain(struct ls_core *c, const struct peer *p)
{
    struct epoch mine = epoch_of(&c->latest);

    if (c->role != LS_ROLE_LEADER) {
        return; /* a follower only shows it in its status */
    }
    if (!core_epoch_is_other_cluster(c, p)) {
        core_log(c, LS_LOGGER_ERROR,
                 "Split brain: node %s is in another primary component of this cluster (epoch "
                 "%llu; this node: epoch %llu, seqno %lld). Both accept writes. Stop all nodes of "
                 "one component, and move their data directories aside before any starts again: "
                 "the transactions committed there since the split will be lost",
                 LS_UUID_STR(&p->id), (unsigned long long)p->epoch.number,
                 (unsigned long long)mine.number, (long long)c->last.seqno);
    } else {
        core_log(
            c, LS_LOGGER_ERROR,
            "Another cluster has this name (state UUID %s; this cluster: %s, seqno %lld). Change "
            "the wsrep_cluster_name of one. Or, to merge them, stop one, remove grastate.dat on "
            "its nodes and start them without --wsrep-new-cluster: all its data will be lost",
            LS_UUID_STR(&p->epoch.group), LS_UUID_STR(&mine.group), (long long)c->last.seqno);
    }
}

void core_epoch_split_brain_tick(struct ls_core *c)
{
    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        if (!is_split_brain(c, p)) {
            p->split_brain_us = 0;
            p->split_brain_logged = false;
        } else if (p->split_brain_us == 0) {
            p->split_brain_us = c->now_us;
        } else if (!p->split_brain_logged &&
                   c->now_us - p->split_brain_us >= SPLIT_BRAIN_DELAY_US) {
            p->split_brain_logged = true;
            log_split_brain(c, p);
        } else if (p->split_brain_logged &&
                   c->now_us - p->split_brain_us >= SPLIT_BRAIN_REPEAT_US) {
            p->split_brain_us = c->now_us;
            log_split_brain(c, p);
        }
    }
}

void core_epoch_on_message(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    p->epoch = (struct epoch){
        .group = m->u.epoch.group, .number = m->u.epoch.epoch, .id = m->u.epoch.epoch_id};
    p->epoch_known = true;
    p->primary = m->u.epoch.primary != 0;
    p->twin = false;
    if (c->latest.count == 0) {
        return;
    }
    if (!ls_uuid_equal(&p->epoch.group, &c->latest.group)) {
        return;
    }
    if (component_has_ended(c) && (!ls_uuid_equal(&c->epoch.highest.group, &p->epoch.group) ||
                                   compare(&p->epoch, &c->epoch.highest) > 0)) {
        c->epoch.highest = p->epoch;
    }
    if (core_epoch_is_superseded(c) &&
        (c->role == LS_ROLE_LEADER || c->role == LS_ROLE_CANDIDATE || c->role == LS_ROLE_CATCHUP)) {
        core_log(c, LS_LOGGER_INFO,
                 "Node %s is in epoch %llu of this cluster, this node in epoch %llu: the cluster "
                 "was bootstrapped without this node, which will join it instead of forming a "
                 "primary component",
                 LS_UUID_STR(&p->id), (unsigned long long)p->epoch.number,
                 (unsigned long long)c->latest.epoch);
        core_follower_become(c, &ls_uuid_zero);
    }
}

/* ---- bootstrap: a new epoch of this node alone ---- */

void core_epoch_recall(struct ls_core *c, const struct ls_config *former)
{
    if (former != NULL && c->role == LS_ROLE_JOINER && c->latest.count == 0 && core_needs_sst(c)) {
        core_states_join(&c->states, JOIN_ON_CHOSEN);
        c->role = LS_ROLE_IDLE;
        core_store_adopt_config(c, former, c->config_index);
    }
}

/* The missing nodes may have a quorum of the previous epoch, and know nothing of this one. */
static void log_left_behind(struct ls_core *c, const struct ls_config *first)
{
    uint32_t count = 0;

    for (uint32_t i = 0; i < first->missing_count; i++) {
        count += first->missing[i].absence == LS_ABSENCE_FAILED ||
                 first->missing[i].absence == LS_ABSENCE_OUTAGE;
    }
    if (count > 0 && !core_site_takes_over(c)) {
        core_log(c, LS_LOGGER_INFO, "This primary component begins without some former members. %s",
                 LS_ADVICE_MISSING_NODES);
    }
}

void core_epoch_bootstrap(struct ls_core *c, const struct ls_uuid *group, int64_t seqno,
                          uint16_t format)
{
    struct ls_config first = {};
    struct ls_member me = c->me;
    struct ls_action *a;

    if (c->role != LS_ROLE_IDLE) {
        return;
    }
    if (!core_site_takes_over(c) &&
        (ls_uuid_equal(&c->latest.group, group) ? core_roles_is_own_replica(c)
                                                : c->me.asks_replica)) {
        core_members_failed(c, "not bootstrapping: this node is a replica. Bootstrap a voter, and "
                               "start this node without --wsrep-new-cluster. If the voters are "
                               "lost for good, run 'lockstepctl recover'");
        return;
    }
    c->keep = *group;
    first.group = *group;
    first.epoch = c->latest.epoch + 1;
    first.epoch_id = ls_uuid_generate(&c->prng);
    first.view = ls_uuid_equal(&c->latest.group, group) ? c->latest.view : 0;
    first.format = core_format_at_bootstrap(c, group, format);
    me.role = LS_MEMBER_VOTER;
    me.state = LS_NODE_JOINED;
    ls_config_add(&first, &me);
    core_missing_record(c, &first); /* before the log is reset */
    log_left_behind(c, &first);
    core_plan_begin_epoch(c, &first, seqno);
    core_site_begin_epoch(c, &first, seqno);

    core_lineage_link(c, &first);
    if (c->last.seqno != seqno) {
        struct ls_log_pos base = c->last;
        struct ls_config none = {};
        base.seqno = seqno;
        /* Another history: no old entry may fit after it. */
        base.chain.lo ^= ls_prng_next(&c->prng);
        base.chain.hi ^= ls_prng_next(&c->prng);
        core_store_reset_log(c, &base, seqno, &none, base.index, false);
        core_lineage_link_database(c, &first, seqno);
    }
    first.members[0].joined_index = c->last.index + 1;

    c->term = (c->term > c->last.term ? c->term : c->last.term) + 1;
    c->vote = c->me.id;
    a = core_act(c, LS_ACT_PERSIST);
    a->u.persist.term = c->term;
    a->u.persist.vote = c->vote;
    c->role = LS_ROLE_LEADER;
    c->leader_id = c->me.id;
    c->leader.led_term = c->term;
    c->term_first = 0;
    core_states_join(&c->states, JOIN_ON_ASK); /* admitted by our own first entry */
    c->quorum_seen_us = c->now_us;
    /* nothing that was pending counts any more */
    core_store_adopt_config(c, &first, c->config_index);
    core_act_role(c);
    core_members_propose_config(c, &first, true, true);
    core_quorum_advance_commit(c);
}

/* ---- a forced primary component: a new epoch of the reachable nodes ---- */

/* Whether the reachable members have at least half of the votes. */
static bool is_half_seen(struct ls_core *c, const struct ls_config *config)
{
    uint32_t sum = 0;

    for (uint32_t i = 0; i < config->count; i++) {
        if (core_reconfigure_is_seen(c, &config->members[i].id)) {
            sum += core_quorum_weight(config, &config->members[i].id);
        }
    }
    return 2 * sum >= ls_config_votes(config);
}

bool core_epoch_may_ignore_quorum(struct ls_core *c)
{
    if (!core_epoch_may_force(c) || core_is_leaving(c)) {
        return false;
    }
    return c->params.ignore_quorum != 0 ||
           (c->params.ignore_sb != 0 && is_half_seen(c, &c->latest));
}

/* A learner with complete data may force one too, since it may be the only node left. So may a node
 * that was removed (rule 36). */
bool core_epoch_may_force(const struct ls_core *c)
{
    const struct ls_member *me = ls_config_find(&c->latest, &c->me.id);

    if (c->me.no_data || core_needs_sst(c) || c->awaits_data || later_is_known(c) ||
        (core_roles_is_own_replica(c) && !core_site_takes_over(c))) {
        return false;
    }
    if (core_site_takes_over(c)) {
        return c->latest.count > 0;
    }
    if (me == NULL) {
        return !core_is_primary(c) && core_arbitrator_is_all_that_is_left(c);
    }
    return me->role == LS_MEMBER_VOTER || ls_node_is_full(me->state);
}

/* Whether a reachable node is in a primary component. Forcing another would split the cluster. */
static bool sees_primary_peer(struct ls_core *c)
{
    for (uint32_t i = 0; i < c->peer_count; i++) {
        const struct peer *p = &c->peers[i];
        if (!core_is_primary(c) && p->up && p->epoch_known && p->primary &&
            ls_uuid_equal(&p->epoch.group, &c->latest.group) &&
            core_reconfigure_is_seen(c, &p->id)) {
            return true;
        }
    }
    return false;
}

/* The host knows which peers have the addresses of this cluster's nodes (rule 74). */
static bool sees_rival(const struct ls_core *c)
{
    bool sees = false;

    for (uint32_t i = 0; i < c->peer_count && c->candidate.abstains; i++) {
        sees |= c->peers[i].up && core_epoch_is_other_cluster(c, &c->peers[i]);
    }
    return sees;
}

static bool may_force(struct ls_core *c, const char **why)
{
    if (c->role == LS_ROLE_IDLE || c->role == LS_ROLE_LEFT || core_is_leaving(c)) {
        *why = "it is not connected to the cluster";
    } else if (core_site_is_superseded(c) && !core_site_takes_over(c)) {
        *why = "another site has taken over. If that is lost too, run 'lockstepctl recover'";
    } else if (later_is_known(c)) {
        *why = "another node is in a later epoch (it was bootstrapped), and this node will join it";
    } else if (sees_primary_peer(c)) {
        *why = "a reachable node is in one already. Fix the connections between this node and the "
               "other nodes; it then rejoins automatically";
    } else if (sees_rival(c)) {
        *why = "another cluster of this name runs at the address of one of its nodes. Stop that "
               "cluster first";
    } else if (core_roles_is_own_replica(c) && !core_site_takes_over(c)) {
        *why = "it is a replica. Set pc.bootstrap on a voter. If the voters are lost for good, run "
               "'lockstepctl recover'";
    } else if (ls_config_find(&c->latest, &c->me.id) == NULL && !core_epoch_may_force(c) &&
               !core_site_takes_over(c)) {
        *why = "it was removed from the cluster. Set pc.bootstrap on a node that was not. If no "
               "such node has data, stop this server and run 'lockstepctl recover'";
    } else if (!core_epoch_may_force(c)) {
        *why = "its data is incomplete, or it is an arbitrator. Set pc.bootstrap on a node that "
               "was Synced";
    } else {
        return true;
    }
    return false;
}

/* An operator's request overrides a later epoch that is only remembered. A connected node of that
 * epoch still prevents it. */
static void override_later_epoch(struct ls_core *c)
{
    if (!core_is_primary(c) && is_later(c, &c->epoch.highest)) {
        c->epoch.overridden = c->epoch.highest.number;
        c->epoch.highest = (struct epoch){.number = 0};
    }
}

/* Fetching a long log may outlast FORCE_TIMEOUT_US. The election timeout ends it if the source
 * falls silent. */
static bool is_adopting(const struct ls_core *c)
{
    return c->epoch.forcing && c->role == LS_ROLE_CATCHUP;
}

void core_epoch_force(struct ls_core *c)
{
    struct epoch highest = c->epoch.highest;
    uint64_t overridden = c->epoch.overridden;
    const char *why;

    if (is_adopting(c)) {
        return;
    }
    override_later_epoch(c);
    c->epoch.force_failed = !may_force(c, &why);
    if (c->epoch.force_failed) {
        c->epoch.highest = highest;
        c->epoch.overridden = overridden;
        core_log(c, LS_LOGGER_WARN, "This node cannot form a primary component: %s", why);
        return;
    }
    if (c->epoch.force_until_us == 0) {
        core_log(
            c, LS_LOGGER_INFO,
            "Forcing a primary component of the reachable nodes, without a quorum of the last one");
    }
    c->epoch.force_until_us = c->now_us + FORCE_TIMEOUT_US;
    core_election_campaign_forced(c);
}

/* Campaigns again until FORCE_TIMEOUT_US has passed, because a higher term may end an attempt. */
void core_epoch_force_tick(struct ls_core *c)
{
    if (c->epoch.force_until_us == 0 || is_adopting(c)) {
        return;
    }
    if (c->now_us >= c->epoch.force_until_us || core_epoch_is_superseded(c)) {
        core_log(c, LS_LOGGER_WARN,
                 "Failed to force a primary component: the attempt timed out, or another node was "
                 "bootstrapped meanwhile. This node is non-primary. Check wsrep_cluster_status on "
                 "all nodes before you set pc.bootstrap again");
        c->epoch.force_failed = true;
        c->epoch.force_until_us = 0;
        if (core_is_primary(c)) {
            core_members_nonprimary(c);
        }
        if (c->epoch.forcing) {
            core_follower_become(c, &ls_uuid_zero); /* or its campaign could still be won */
        }
    } else if (!c->epoch.forcing && (c->role == LS_ROLE_FOLLOWER || c->role == LS_ROLE_CANDIDATE) &&
               ls_uuid_is_zero(&c->leader_id) && core_epoch_may_force(c)) {
        core_election_campaign_forced(c);
    }
}

/* Two nodes force a component at once, and each has voted for itself. The lower id continues, in a
 * new term in which the other node can vote for it. */
bool core_epoch_force_wins_tie(struct ls_core *c, const struct ls_uuid *to, uint64_t term)
{
    if (!c->epoch.forcing || c->role != LS_ROLE_CANDIDATE) {
        return false;
    }
    if (ls_uuid_compare(&c->me.id, to) < 0) {
        if (term > c->term) {
            core_follower_set_term(c, term);
        }
        core_election_campaign_forced(c);
    } else {
        c->epoch.force_until_us = 0;
        c->epoch.force_hold_us = c->now_us + 2 * FORCE_WAIT_US;
        core_follower_become(c, &ls_uuid_zero);
        return false; /* answer the winner, which needs our vote and our log */
    }
    return true;
}

/* The voters, the arbitrator to fetch from, and nodes of our epoch that joined in our absence. */
bool core_epoch_force_includes(struct ls_core *c, const struct peer *p)
{
    struct epoch mine = epoch_of(&c->latest);

    return core_quorum_is_voter(&c->latest, &p->id) ||
           ls_uuid_equal(&p->id, &c->epoch.fetch_from) ||
           (p->epoch_known && same_epoch(&p->epoch, &mine));
}

bool core_epoch_force_has_answers(struct ls_core *c)
{
    bool due = !core_arbitrator_is_awaited(c);

    for (uint32_t i = 0; i < c->peer_count && c->now_us < c->epoch.answers_due_us; i++) {
        const struct peer *p = &c->peers[i];
        bool member = core_quorum_is_voter(&c->latest, &p->id);
        /* Replicas send each other nothing while they have a leader. */
        bool seen = core_reconfigure_is_seen(c, &p->id) ||
                    (p->up && (core_site_takes_over(c) || core_roles_is_replica(c, &p->id)));
        if (core_epoch_force_includes(c, p) && seen && !p->vote.granted &&
            (member || !p->vote.answered)) {
            due = false;
        }
    }
    return due;
}

bool core_epoch_may_have_data(const struct ls_core *c, const struct peer *p)
{
    const struct ls_member *m = ls_config_find(&c->latest, &p->id);

    return m == NULL ? !p->join.heard_need_state
                     : !m->no_data && (ls_member_votes_with_data(m) || ls_node_is_full(m->state)) &&
                           (!p->join.heard_need_state || p->incarnation == m->incarnation);
}

/* Looks for a reachable node that has refused its vote, perhaps because it cannot serve the entries
 * that we lack, and whose log is higher than that of every node that voted. The new component would
 * replace its data. Or, if this database is ahead of all those logs, it would reuse seqnos. */
bool core_epoch_force_would_lose_data(struct ls_core *c)
{
    struct ls_log_pos best = c->last;
    const struct peer *better = NULL;

    LS_ASSERT(c->role == LS_ROLE_CANDIDATE && c->epoch.forcing);
    for (uint32_t i = 0; i < c->peer_count; i++) {
        if (c->peers[i].vote.granted && ls_log_pos_is_higher(&c->peers[i].vote.pos, &best)) {
            best = c->peers[i].vote.pos;
        }
    }
    for (uint32_t i = 0; i < c->peer_count; i++) {
        const struct peer *p = &c->peers[i];
        if (core_epoch_force_includes(c, p) && p->vote.answered && !p->vote.granted &&
            (core_epoch_may_have_data(c, p) || core_arbitrator_is(c, &p->id)) &&
            !core_epoch_is_past(c, p) && core_reconfigure_is_seen(c, &p->id) &&
            ls_log_pos_is_higher(&p->vote.pos, &best)) {
            better = p;
        }
    }
    if (better == NULL &&
        (core_site_database_seqno(c) <= best.seqno ||
         (core_quorum_is_voter(&c->latest, &c->me.id) && !core_site_takes_over(c)))) {
        return false;
    }
    if (better == NULL) {
        core_log(c, LS_LOGGER_WARN,
                 "Not forming a primary component: an SST has brought this node's database to "
                 "seqno %lld, and "
                 "its log has only come to %lld. Stop this server, and run 'lockstepctl recover'",
                 (long long)core_site_database_seqno(c), (long long)best.seqno);
    } else if (core_arbitrator_is(c, &better->id)) {
        core_log(c, LS_LOGGER_WARN,
                 "Not forming a primary component: the arbitrator %s has commits up to seqno %lld, "
                 "this component up to %lld. It still follows a leader, or its log no longer "
                 "reaches back (gcache.size). If you stop it and retry here, they will be lost",
                 LS_UUID_STR(&better->id), (long long)better->vote.pos.seqno,
                 (long long)best.seqno);
    } else {
        core_log(
            c, LS_LOGGER_WARN,
            "Not forming a primary component: node %s has newer data (its log ends at seqno %lld, "
            "this component's at %lld). Set pc.bootstrap on that node. If you stop it and retry "
            "here, the transactions that only it has will be lost",
            LS_UUID_STR(&better->id), (long long)better->vote.pos.seqno, (long long)best.seqno);
    }
    c->epoch.force_failed = true;
    c->epoch.force_until_us = 0;
    c->epoch.force_hold_us = c->now_us + 2 * FORCE_WAIT_US;
    if (core_is_primary(c)) {
        core_members_nonprimary(c);
    }
    core_follower_become(c, &ls_uuid_zero);
    return true;
}

/* Only a voter or a replica whose log continues its database offers that log. The caller checks
 * that its leader is silent. */
bool core_epoch_may_vote_for_force(const struct ls_core *c)
{
    return !core_needs_sst(c) &&
           (core_roles_is_own_replica(c) ||
            (c->role != LS_ROLE_JOINER && core_quorum_is_voter(&c->latest, &c->me.id)));
}

/* The new component keeps the voters that granted their vote and have not restarted since their
 * admission. Other nodes ask for admission as usual. */
static bool takes_part(struct ls_core *c, const struct ls_member *m)
{
    const struct peer *p = core_peers_find(c, &m->id);

    return p != NULL && p->vote.granted && p->incarnation == m->incarnation &&
           m->role == LS_MEMBER_VOTER && !core_site_takes_over(c);
}

/* Keeps a member as a voter. If it is not primary, the new view admits it again (rule 10). */
static void readmit(struct ls_core *c, struct ls_member *m)
{
    const struct peer *p = core_peers_find(c, &m->id);
    bool me = ls_uuid_equal(&m->id, &c->me.id);

    if (me && core_is_joining(c)) {
        *m = c->me; /* restarted: name and addresses may be new */
    }
    m->role = LS_MEMBER_VOTER;
    m->replica = m->stays_replica = 0;
    m->early_vote = m->early_vote && !me;
    if (me ? core_needs_view(c) || core_is_joining(c) : p == NULL || !p->primary) {
        m->joined_index = c->last.index + 1;
        m->state = LS_NODE_JOINER;
    }
}

void core_epoch_force_complete(struct ls_core *c)
{
    struct ls_config next = c->latest;

    LS_ASSERT(c->role == LS_ROLE_LEADER && c->epoch.forcing);
    c->epoch.forcing = false;
    c->epoch.force_until_us = 0;
    for (uint32_t i = next.count; i-- > 0;) {
        struct ls_member *m = &next.members[i];
        if (!ls_uuid_equal(&m->id, &c->me.id) && !takes_part(c, m)) {
            const struct ls_uuid id = m->id;
            ls_config_remove(&next, &id);
        } else {
            readmit(c, m);
        }
    }
    if (ls_config_find(&next, &c->me.id) == NULL) { /* it was removed */
        core_states_join(&c->states, JOIN_ON_ASK);
        if (ls_config_add(&next, &c->me)) {
            readmit(c, &next.members[ls_config_index_of(&next, &c->me.id)]);
        }
    }
    next.epoch = (next.epoch > c->epoch.overridden ? next.epoch : c->epoch.overridden) + 1;
    next.epoch_id = ls_uuid_generate(&c->prng);
    core_lineage_link(c, &next);
    core_missing_record(c, &next);
    log_left_behind(c, &next);
    core_site_begin_epoch(c, &next, c->last.seqno);
    /* Nothing that was pending counts any more, nor a configuration that an IST has not reached. */
    core_store_adopt_config(c, &next,
                            c->config_index < c->last.index ? c->config_index : c->last.index);
    core_log(c, LS_LOGGER_INFO, "epoch %llu begins with %u members", (unsigned long long)next.epoch,
             next.count);
    core_members_propose_config(c, &next, true, true);
}
