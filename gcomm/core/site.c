/* A switchover is one configuration entry, so rule 8 makes it atomic: until it commits, everything
 * needs a quorum of both sites.
 *
 * A takeover is an epoch that an operator starts while the other site is lost. Unlike other epochs
 * it ends a running primary component, because the operator has chosen between the two already. It
 * starts with one member. Every other node enters by an admission, where its host checks for
 * commits that only it has. */
#include "gcomm/core/site.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/arbitrator.h"
#include "gcomm/core/epoch.h"
#include "gcomm/core/expected.h"
#include "gcomm/core/follower.h"
#include "gcomm/core/members.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/read_index.h"
#include "gcomm/core/reconfigure.h"
#include "gcomm/core/roles.h"
#include "gcomm/core/votes.h"

#include <string.h>

constexpr int64_t REQUEST_US =
    1'000'000; /* the node that asked may have died before it could withdraw */

/* Marks in the round of a READ_REQ. */
#define PROBE_ROUND (UINT64_C(1) << 61)    /* leader to the nodes that are to vote */
#define WITHDRAW_ROUND (UINT64_C(1) << 60) /* to the leader: drop the request */

/* ---- switchover ---- */

static bool is_requested(const struct ls_core *c)
{
    return c->site.switch_term == c->term && c->now_us <= c->site.switch_until_us;
}

/* A site that has just failed still looks well, and an entry that needs its quorum would stop the
 * healthy one. So only answers to this request count. A repetition keeps a round that is still on
 * its way, or a long round trip would never end in time. */
static void probe(struct ls_core *c, const char *site)
{
    if (!is_requested(c) || c->site.answered || strcmp(c->site.switch_to, site) != 0) {
        c->site.round = (c->site.round + 1) | PROBE_ROUND;
        c->site.answered = false;
    }
    for (uint32_t i = 0; i < c->latest.count; i++) {
        const struct ls_member *m = &c->latest.members[i];
        const struct peer *p = core_peers_find(c, &m->id);

        if (p != NULL && p->up && (m->no_data || strcmp(m->site, site) == 0)) {
            core_read_index_ask(c, p, c->site.round);
        }
    }
}

/* The leader drops the request, and names the end of its log. Once that is committed in the same
 * term, the switchover is either made or never will be. */
static void pursue_withdrawal(struct ls_core *c)
{
    struct site_withdrawal *w = &c->site.withdrawal;
    const struct peer *leader = core_peers_find(c, &c->leader_id);

    if (c->role == LS_ROLE_LEADER && w->term != c->term && c->last.term == c->term) {
        c->site.switch_until_us = 0;
        w->term = c->term;
        w->index = c->last.index;
    }
    if (w->term == c->term) {
        w->open = c->commit < w->index;
    } else if (leader != NULL && leader->up && c->now_us - w->sent_us >= c->params.heartbeat_us) {
        w->sent_us = c->now_us;
        core_read_index_ask(c, leader, w->count | WITHDRAW_ROUND);
    }
}

void core_site_tick(struct ls_core *c)
{
    if (c->site.withdrawal.open) {
        pursue_withdrawal(c);
    }
}

static void request_switch(struct ls_core *c, const struct ls_uuid *member)
{
    const struct ls_member *m = ls_config_find(&c->latest, member);

    if (!core_is_primary(c) || m == NULL) {
        return;
    }
    if (c->role == LS_ROLE_LEADER) {
        probe(c, m->site);
        memcpy(c->site.switch_to, m->site, sizeof(c->site.switch_to));
        c->site.switch_term = c->term;
        c->site.switch_until_us = c->now_us + REQUEST_US;
        core_reconfigure_propose(c);
    } else if (!ls_uuid_is_zero(&c->leader_id)) {
        struct ls_msg *request = core_send(c, &c->leader_id, LS_MSG_CHANGE);

        memcpy(c->site.switch_to, m->site, sizeof(c->site.switch_to));
        request->u.change.kind = LS_RECONFIG_SITE;
        request->u.change.id = *member;
        request->u.change.value = 0;
    }
}

void core_site_request_switch(struct ls_core *c, const struct ls_uuid *member)
{
    if (!ls_uuid_is_zero(member)) {
        request_switch(c, member);
        return;
    }
    c->site.withdrawal =
        (struct site_withdrawal){.open = true, .count = c->site.withdrawal.count + 1};
    pursue_withdrawal(c);
}

void core_site_on_round(struct ls_core *c, const struct ls_msg *m)
{
    if ((m->u.read.round & WITHDRAW_ROUND) != 0) {
        c->site.switch_until_us = 0;
    }
}

bool core_site_on_answer(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    struct site_withdrawal *w = &c->site.withdrawal;
    uint64_t round = m->u.read.round;

    if (m->term == c->term && round == (w->count | WITHDRAW_ROUND) && w->open &&
        ls_uuid_equal(&p->id, &c->leader_id)) {
        w->term = c->term;
        w->index = m->u.read.index;
        pursue_withdrawal(c);
    } else if (m->term == c->term && round == c->site.round && c->role == LS_ROLE_LEADER &&
               is_requested(c)) {
        const struct ls_member *member = ls_config_find(&c->latest, &p->id);

        p->site_round = round;
        c->site.answered |= member != NULL && !member->no_data;
        core_reconfigure_propose(c);
    }
    return (round & (PROBE_ROUND | WITHDRAW_ROUND)) != 0;
}

const char *core_site_switching_to(const struct ls_core *c)
{
    if (strcmp(c->old.primary_site, c->latest.primary_site) != 0) {
        return c->latest.primary_site;
    }
    return c->site.withdrawal.open && core_is_primary(c) ? ls_site_name(c->site.switch_to) : "";
}

static bool has_answered(const struct ls_core *c, const struct ls_member *m)
{
    const struct peer *p = core_peers_find(c, &m->id);

    return ls_uuid_equal(&m->id, &c->me.id) || (p != NULL && p->site_round == c->site.round);
}

/* Whether commits may depend on this member from the next entry on. */
static bool is_ready(struct ls_core *c, const struct ls_member *m)
{
    const struct peer *p = core_peers_find(c, &m->id);

    if (ls_uuid_equal(&m->id, &c->me.id)) {
        return true;
    }
    return p != NULL && core_roles_can_vote(c, m) &&
           (p->progress.match >= c->commit || p->progress.match >= c->leader.commit_then);
}

bool core_site_switch(struct ls_core *c, struct ls_config *next)
{
    bool ready[LS_MAX_MEMBERS];

    if (!is_requested(c) || core_is_leaving(c) || ls_votes_are_at(next, c->site.switch_to)) {
        return false;
    }
    ls_votes_move(&c->latest, next, c->site.switch_to);
    for (uint32_t i = 0; i < next->count; i++) {
        struct ls_member *m = &next->members[i];

        ready[i] = !m->replica && is_ready(c, m);
        m->role = ready[i] ? LS_MEMBER_VOTER : m->role;
        ready[i] = ready[i] && has_answered(c, m);
    }
    if (!ls_votes_suffice(next, ready)) {
        *next = c->latest;
        return false;
    }
    c->site.switch_until_us = 0;
    core_log(c, LS_LOGGER_INFO, "Switchover: moving the votes to site %s", next->primary_site);
    return true;
}

/* ---- takeover ---- */

static uint64_t own_rank(const struct ls_core *c)
{
    return ls_epoch_rank(c->latest.epoch, &c->latest.epoch_id);
}

static uint64_t rank_of(const struct peer *p)
{
    return ls_epoch_rank(p->epoch.number, &p->epoch.id);
}

bool core_site_is_superseded(const struct ls_core *c)
{
    return ls_rank_supersedes(c->site.superseded_by, own_rank(c));
}

static uint64_t known_rank(const struct ls_core *c)
{
    return core_site_is_superseded(c) ? c->site.superseded_by : own_rank(c);
}

static bool is_switching(const struct ls_core *c)
{
    return strcmp(c->old.primary_site, c->latest.primary_site) != 0;
}

/* In the middle of a switchover either site may have gone on. */
static void choose(struct ls_core *c, bool take_over)
{
    c->site.take_over = take_over || (is_switching(c) && !core_roles_is_own_replica(c));
}

bool core_site_may_bootstrap(struct ls_core *c, const struct ls_uuid *group, bool take_over)
{
    choose(c, take_over);
    if (c->site.take_over || !core_site_is_superseded(c) ||
        !ls_uuid_equal(group, &c->latest.group)) {
        return true;
    }
    core_members_failed(c, "not bootstrapping: another site has taken over. Start this node "
                           "normally, to join that site. If it is lost too, run 'lockstepctl "
                           "recover' here");
    return false;
}

void core_site_force(struct ls_core *c, bool take_over)
{
    if (core_is_primary(c)) {
        core_log(c, LS_LOGGER_INFO, "%s has no effect: this node is in a primary component already",
                 take_over ? "cluster.take_over" : "pc.bootstrap");
        return;
    }
    choose(c, take_over);
    core_arbitrator_await(c);
    core_epoch_force(c);
}

bool core_site_takes_over(const struct ls_core *c)
{
    return c->site.take_over;
}

void core_site_end_step(struct ls_core *c)
{
    c->site.take_over = c->site.take_over && c->epoch.force_until_us != 0;
}

void core_site_begin_epoch(struct ls_core *c, struct ls_config *first, int64_t seqno)
{
    if (c->latest.count > 0 && ls_uuid_equal(&c->latest.group, &first->group)) {
        memcpy(first->epoch_id.b, c->latest.epoch_id.b, LS_EPOCH_FAMILY_BYTES);
        memcpy(first->primary_site, c->latest.primary_site, sizeof(first->primary_site));
        first->takeover = c->latest.takeover;
    }
    if (!c->site.take_over) {
        return;
    }
    uint64_t known = (uint32_t)known_rank(c);
    uint64_t overridden = first->epoch / LS_EPOCH_LEAP;

    first->epoch = ((known > overridden ? known : overridden) + 1) * LS_EPOCH_LEAP;
    first->takeover = (struct ls_takeover){.seqno = seqno, .from = (uint32_t)own_rank(c)};
    ls_votes_move(&c->latest, first, c->me.site);
    core_log(c, LS_LOGGER_WARN,
             "Site %s takes over after seqno %lld. Later commits of the former primary site are "
             "not in this cluster. Its nodes stop taking writes when they reach this one",
             first->primary_site, (long long)seqno);
}

/* ---- the nodes that a takeover has left behind ---- */

static bool is_of_cluster(const struct ls_core *c, const struct peer *p)
{
    return p->epoch_known && c->latest.count > 0 &&
           ls_uuid_equal(&p->epoch.group, &c->latest.group);
}

/* A copy that takes over for a rehearsal has this cluster's state UUID, but a member UUID of its
 * own (rule 16). */
static bool is_known(const struct ls_core *c, const struct peer *p)
{
    return is_of_cluster(c, p) &&
           (core_peers_is_member(c, &p->id) || ls_expected_find(&c->latest, &p->id) != NULL);
}

bool core_site_is_outdated(const struct ls_core *c, const struct peer *p)
{
    return is_of_cluster(c, p) && ls_rank_supersedes(known_rank(c), rank_of(p));
}

/* The rest of this site may be a quorum, and may not reach the other one. */
static void pass_on(struct ls_core *c, const struct peer *p)
{
    if (p->up && core_site_is_superseded(c) && core_site_is_outdated(c, p)) {
        struct ls_msg *m = core_send(c, &p->id, LS_MSG_CHANGE);

        m->u.change.kind = LS_RECONFIG_SUPERSEDED;
        m->u.change.id = c->latest.epoch_id;
        m->u.change.value = (uint32_t)c->site.superseded_by;
    }
}

static void give_way(struct ls_core *c, const struct peer *p, uint64_t rank)
{
    if (!ls_rank_supersedes(rank, known_rank(c))) {
        return;
    }
    c->site.superseded_by = rank;
    core_act(c, LS_ACT_SUPERSEDED)->u.rank = rank;
    core_log(c, core_is_primary(c) ? LS_LOGGER_WARN : LS_LOGGER_INFO,
             "Node %s reports that a site has taken over without this node. This node takes no "
             "more writes, and asks that site for admission",
             LS_UUID_STR(&p->id));
    if (core_is_primary(c)) {
        core_members_nonprimary(c);
    }
    if (c->role != LS_ROLE_JOINER) {
        core_follower_become(c, &ls_uuid_zero);
    }
    core_states_join(&c->states, JOIN_ON_ASK);
    for (uint32_t i = 0; i < c->peer_count; i++) {
        pass_on(c, &c->peers[i]);
    }
}

void core_site_on_epoch(struct ls_core *c, const struct peer *p)
{
    pass_on(c, p);
    if (is_known(c, p)) {
        give_way(c, p, rank_of(p));
    }
}

/* If the other site's nodes were all rebuilt, no node of this one knows them. The arbitrator's list
 * has led it there, and it tells them although it does not join. */
void core_site_on_declined(struct ls_core *c, const struct ls_uuid *leader)
{
    const struct peer *p = core_peers_find(c, leader);

    if (p != NULL && is_of_cluster(c, p)) {
        give_way(c, p, rank_of(p));
    }
}

void core_site_on_change(struct ls_core *c, const struct peer *p, const struct ls_msg *m)
{
    if (m->u.change.kind == LS_RECONFIG_SUPERSEDED) {
        if (is_known(c, p)) {
            give_way(c, p,
                     ls_epoch_rank((uint64_t)m->u.change.value * LS_EPOCH_LEAP, &m->u.change.id));
        }
    } else if (c->role == LS_ROLE_LEADER && m->term == c->term && core_peers_is_member(c, &p->id)) {
        request_switch(c, &m->u.change.id);
    }
}

int64_t core_site_database_seqno(const struct ls_core *c)
{
    return c->applied >= 0 ? c->applied : c->site.start_seqno;
}

bool core_site_has_left_out_data(const struct ls_core *c, const struct ls_msg *welcome)
{
    const struct ls_config *config = welcome->u.welcome.config;
    int64_t seqno = core_site_database_seqno(c);

    return !c->me.no_data && ls_uuid_equal(&config->group, &c->latest.group) &&
           ls_rank_supersedes(ls_epoch_rank(config->epoch, &config->epoch_id), own_rank(c)) &&
           seqno > ls_takeover_kept(&config->takeover, own_rank(c)) &&
           !(welcome->u.welcome.from_log && seqno <= welcome->u.welcome.base.seqno);
}

bool core_site_ignores(const struct ls_core *c, const struct peer *p, const struct ls_msg *m)
{
    switch (m->type) {
    case LS_MSG_APPEND: /* before an admission, it would truncate what only this log has */
        return core_site_is_outdated(c, p) ||
               (is_of_cluster(c, p) && ls_rank_supersedes(rank_of(p), own_rank(c)));
    case LS_MSG_VOTE_REQ:
        return core_site_is_outdated(c, p) && (m->flags & LS_VOTE_FORCE) == 0 && m->term != 0;
    case LS_MSG_WELCOME:
    case LS_MSG_REFUSE:
        return core_site_is_outdated(c, p);
    default:
        return false;
    }
}
