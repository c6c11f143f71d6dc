/* Elects a leader: Raft's terms, votes and pre-vote (sections 3.4 and 9.6), with the log adoption
 * of Viewstamped Replication Revisited (section 4.2). A candidate needs a quorum, not the best log
 * (rule 12).
 *
 * This deviates from Raft section 3.6.1. A voter grants its vote whatever the candidate's log is,
 * and reports its own position. Before the candidate orders anything, it fetches the highest (term,
 * index) log among its voters. A committed entry is on a quorum, hence on one of these voters, and
 * the highest of their logs contains it, by the same induction as Raft's leader completeness. The
 * voter's log cannot change meanwhile, because it has voted in this term. */
#include "gcomm/core/election.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/bulk.h"
#include "gcomm/core/ddl_recovery.h"
#include "gcomm/core/epoch.h"
#include "gcomm/core/follower.h"
#include "gcomm/core/gap.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/leader.h"
#include "gcomm/core/lease.h"
#include "gcomm/core/members.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/placement.h"
#include "gcomm/core/prefetch.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/reach.h"
#include "gcomm/core/read_grant.h"
#include "gcomm/core/store.h"
#include "gcomm/core/submit.h"
#include "gcomm/core/tiebreaker.h"

#include <string.h>

constexpr int64_t JITTER_HALF_LIFE_US = 10'000'000;
constexpr int64_t BACKOFF_US = 40'000; /* between two campaigns, at first */
#define BACKOFF_DOUBLINGS 5
#define BACKOFF_LONG_ATTEMPTS 3 /* attempts after which the next may be half a second away */

static int64_t random_below(struct ls_core *c, int64_t n)
{
    return (int64_t)ls_prng_below(&c->prng, (uint64_t)(n > 0 ? n : 1));
}

/* The election timeout grows with the lateness recently seen (rule 13): on a busy machine or a bad
 * link, a healthy leader's messages are sometimes late. evs.suspect_timeout is the upper bound. */
static int64_t election_timeout_us(const struct ls_core *c)
{
    int64_t limit = c->params.suspect_us > c->params.election_min_us ? c->params.suspect_us
                                                                     : c->params.election_min_us;
    int64_t timeout = c->params.election_min_us +
                      (ls_uuid_is_zero(&c->leader_id) ? 0 : 2 * c->follower.leader_jitter_us);

    return timeout < limit ? timeout : limit;
}

void core_election_reset(struct ls_core *c)
{
    c->candidate.due_us = c->now_us + election_timeout_us(c) +
                          random_below(c, c->params.election_max_us - c->params.election_min_us);
}

void core_election_note_leader_heard(struct ls_core *c)
{
    int64_t late = c->now_us - c->follower.leader_heard_us - c->params.heartbeat_us;

    core_placement_heard(c, late);
    if (c->now_us - c->follower.jitter_us >= JITTER_HALF_LIFE_US) {
        c->follower.leader_jitter_us /= 2;
        c->follower.jitter_us = c->now_us;
    }
    if (c->follower.heard_term == c->term && late > c->follower.leader_jitter_us &&
        late < c->params.suspect_us) {
        c->follower.leader_jitter_us = late;
        c->follower.jitter_us = c->now_us;
    }
    c->follower.heard_term = c->term;
    c->follower.leader_heard_us = c->now_us;
    c->follower.leader_suspected = false;
    c->candidate.attempts = 0;
    core_election_reset(c);
}

/* Schedules the next campaign, in case the vote is split: soon, at a random time, and with
 * exponential backoff. */
static void plan_next_attempt(struct ls_core *c)
{
    int64_t base =
        (BACKOFF_US + 2 * c->candidate.round_trip_us)
        << (c->candidate.attempts < BACKOFF_DOUBLINGS ? c->candidate.attempts : BACKOFF_DOUBLINGS);

    base = base < c->params.election_max_us ? base : c->params.election_max_us;
    c->candidate.due_us = c->now_us + base + random_below(c, 2 * base);
    c->candidate.attempts++;
    c->candidate.asked_us = c->now_us;
}

/* During a partition the attempts have become seconds apart. A voter that is back may complete a
 * quorum, so the backoff starts over. Not for the first leader after an outage, which uses the time
 * until its next attempt to wait for answers (awaits_answers()). */
void core_election_voter_up(struct ls_core *c, const struct ls_uuid *id)
{
    if (c->candidate.attempts < BACKOFF_LONG_ATTEMPTS || !c->candidate.pre_vote ||
        core_is_joining(c) || c->epoch.forcing || !core_quorum_votes(c, id)) {
        return;
    }
    int64_t soon_us = c->now_us + random_below(c, 2 * BACKOFF_US);
    c->candidate.due_us = soon_us < c->candidate.due_us ? soon_us : c->candidate.due_us;
    c->candidate.attempts = 0;
}

/* An arbitrator votes and serves its log, but never leads (rule 15). Nor does a node that has lost
 * its database but not its log, or that receives an SST. No node campaigns in an epoch that a later
 * one has superseded (rule 17). */
bool core_election_may_campaign(const struct ls_core *c)
{
    if (c->me.no_data || core_needs_sst(c) || c->awaits_data || core_epoch_is_superseded(c)) {
        return false;
    }
    return core_quorum_votes(c, &c->me.id) && !core_ddl_recovery_defers(c);
}

static bool has_granted(struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p;

    if (ls_uuid_equal(id, &c->me.id)) {
        return true;
    }
    p = core_peers_find(c, id);
    return p != NULL && p->vote.granted && !core_tiebreaker_is_deferred(c, id);
}

/* An operator's forced campaign has checks of its own (epoch.c). */
static bool abstains(const struct ls_core *c, bool forced)
{
    return c->candidate.abstains && !core_is_primary(c) && !forced;
}

void core_election_abstain(struct ls_core *c, bool abstains)
{
    if (c->candidate.abstains && !abstains && c->candidate.attempts > 0) {
        c->candidate.due_us = c->now_us + random_below(c, 2 * BACKOFF_US);
        c->candidate.attempts = 0;
    }
    c->candidate.abstains = abstains;
}

/* The first campaign after an outage uses a term above all earlier ones. The disks of all members
 * may have been restored, each to a different time, and terms would then be used twice. A late or
 * forgotten disk could have the highest log, although the cluster has continued without its
 * entries. */
static uint64_t next_term(const struct ls_core *c)
{
    return core_is_joining(c) && c->term < c->first_term ? c->first_term : c->term + 1;
}

static void ask_voter(struct ls_core *c, struct peer *p)
{
    struct ls_msg *m;

    LS_ASSERT(c->role == LS_ROLE_CANDIDATE);
    if (!p->up || p->vote.asked ||
        !(c->epoch.forcing ? core_epoch_force_includes(c, p) : core_quorum_votes(c, &p->id))) {
        return;
    }
    p->vote.asked = true;
    m = core_send(c, &p->id, LS_MSG_VOTE_REQ);
    m->term = c->candidate.pre_vote ? next_term(c) : c->term;
    m->u.vote.pre = c->candidate.pre_vote;
    m->u.vote.granted = 0;
    m->u.vote.transfer = c->candidate.transfer;
    m->flags = c->epoch.forcing ? LS_VOTE_FORCE : 0;
    m->u.vote.pos = c->last;
    m->u.vote.commit = c->commit;
}

static void ask_all(struct ls_core *c)
{
    for (uint32_t i = 0; i < c->peer_count; i++) {
        ask_voter(c, &c->peers[i]);
    }
}

static void clear_votes(struct ls_core *c)
{
    for (uint32_t i = 0; i < c->peer_count; i++) {
        c->peers[i].vote.asked = false;
        c->peers[i].vote.answered = false;
        c->peers[i].vote.granted = false;
    }
}

static void try_win(struct ls_core *c);

/* Starts the real vote, in a new term. */
static void start_vote(struct ls_core *c, bool forcing)
{
    struct ls_action *a;

    LS_ASSERT(c->role != LS_ROLE_IDLE && c->role != LS_ROLE_LEFT);
    LS_ASSERT(!c->me.no_data);
    LS_ASSERT(forcing || core_quorum_votes(c, &c->me.id));
    c->candidate.pre_vote = false;
    core_follower_set_term(c, next_term(c)); /* makes it a follower for a moment */
    c->epoch.forcing = forcing;
    c->vote = c->me.id;
    a = core_act(c, LS_ACT_PERSIST);
    a->u.persist.term = c->term;
    a->u.persist.vote = c->vote;
    c->role = LS_ROLE_CANDIDATE;
    c->leader_id = ls_uuid_zero;
    core_act_role(c);
    plan_next_attempt(c);
    clear_votes(c);
    ask_all(c);
    try_win(c);
}

void core_election_campaign(struct ls_core *c, bool transfer)
{
    LS_ASSERT(c->role != LS_ROLE_LEADER && core_election_may_campaign(c));
    c->role = LS_ROLE_CANDIDATE;
    c->leader_id = ls_uuid_zero;
    c->candidate.transfer = transfer;
    c->candidate.pre_vote = true;
    c->epoch.forcing = false;
    plan_next_attempt(c);
    core_act_role(c);
    if (transfer) {
        start_vote(c, false);
        return;
    }
    clear_votes(c);
    ask_all(c);
    try_win(c); /* a sole voter has its quorum already */
}

/* Adopts a higher term from a node that neither leads nor asks for our vote (Raft section 5.1).
 *
 * While a quorum has promised to elect no other node (lease.c), that term cannot have a leader: the
 * node campaigned, lost, and restarted with the term on its disk. The leader therefore campaigns at
 * once, so that the next term costs a round trip and not an election timeout. Any closed connection
 * voids that promise for a tick or two. A leader that a quorum still answers then starts a
 * pre-vote, which fails if another node leads. */
void core_election_on_higher_term(struct ls_core *c, uint64_t term)
{
    bool leads = c->role == LS_ROLE_LEADER;
    bool sure = leads && c->now_us < c->lease.sure_until_us;
    bool followed = leads && core_lease_is_followed(c);

    LS_ASSERT(term > c->term);
    core_follower_set_term(c, term);
    if ((sure || followed) && core_election_may_campaign(c)) {
        core_election_campaign(c, sure);
    }
}

/* Campaigns to force a primary component. It asks all reachable nodes, and the votes that arrive
 * are enough. It needs no pre-vote: a node that follows a live leader refuses, and keeps its
 * term. */
void core_election_campaign_forced(struct ls_core *c)
{
    c->candidate.transfer = false;
    c->epoch.answers_due_us = c->now_us + FORCE_WAIT_US;
    start_vote(c, true);
}

/* Asks for the entries after the last one received. Our own log may continue differently there. */
static void fetch_more(struct ls_core *c, uint64_t index)
{
    struct ls_log_pos pos = c->last;

    LS_ASSERT(c->role == LS_ROLE_CATCHUP);
    if (index < c->last.index && !core_store_pos_at(c, index, &pos)) {
        return; /* the next campaign asks for the rest */
    }
    core_send(c, &c->candidate.catchup_from, LS_MSG_FETCH)->u.fetch.pos = pos;
}

static void start_catchup(struct ls_core *c, const struct peer *best)
{
    struct ls_log_pos from;

    LS_ASSERT(best->vote.granted && ls_log_pos_is_higher(&best->vote.pos, &c->last));
    /* Both logs are equal up to our commit index. */
    if (!core_store_pos_at(c, c->commit, &from)) {
        from = c->base;
    }
    core_send(c, &best->id, LS_MSG_FETCH)->u.fetch.pos = from;
    c->role = LS_ROLE_CATCHUP;
    c->candidate.catchup_from = best->id;
    c->candidate.catchup_pos = best->vote.pos;
    core_act_role(c);
    core_election_reset(c);
    for (uint32_t i = 0; i < c->peer_count; i++) {
        /* After the catch-up, awaits_answers() does not wait again. */
        c->peers[i].vote.answered = true;
    }
}

/* The first leader after an outage waits for all connected voters, until its next attempt is due.
 * If all disks were restored, to different times, one voter may have commits that no quorum has. */
static bool awaits_answers(const struct ls_core *c)
{
    if (!core_is_joining(c) || c->candidate.transfer || c->now_us >= c->candidate.due_us) {
        return false;
    }
    for (uint32_t i = 0; i < c->peer_count; i++) {
        const struct peer *p = &c->peers[i];
        if (p->up && !p->vote.answered && core_quorum_votes(c, &p->id)) {
            return true;
        }
    }
    return false;
}

/* The voter with the highest log, if that is higher than ours; else NULL. */
static const struct peer *find_higher_log(const struct ls_core *c)
{
    const struct peer *best = NULL;

    for (uint32_t i = 0; i < c->peer_count; i++) {
        const struct peer *p = &c->peers[i];
        if (p->vote.granted && !core_epoch_is_past(c, p) &&
            ls_log_pos_is_higher(&p->vote.pos, best == NULL ? &c->last : &best->vote.pos)) {
            best = p;
        }
    }
    return best;
}

/* Counts the votes, and advances the campaign: from pre-vote to vote, to catch-up, to leading. */
static void try_win(struct ls_core *c)
{
    LS_ASSERT(c->role == LS_ROLE_CANDIDATE);
    if (c->epoch.forcing ? !core_epoch_may_force(c) : !core_election_may_campaign(c)) {
        core_follower_become(c, &ls_uuid_zero); /* the adopted log says that we were removed */
        return;
    }
    if (abstains(c, c->epoch.forcing)) {
        core_follower_become(c, &ls_uuid_zero);
        return;
    }
    if (c->epoch.forcing ? !core_epoch_force_has_answers(c)
                         : !core_quorum_majority(c, has_granted)) {
        ask_all(c); /* an adopted log may have brought new voters */
        return;
    }
    if (c->epoch.forcing && core_epoch_force_would_lose_data(c)) {
        return;
    }
    if (!c->epoch.forcing && awaits_answers(c)) {
        return;
    }
    if (c->candidate.pre_vote) {
        start_vote(c, false);
        return;
    }
    const struct peer *best = find_higher_log(c);
    if (best != NULL) {
        start_catchup(c, best);
    } else {
        core_election_win(c);
    }
}

/* Adopts the sender's commit index, if its log is a prefix of ours. A candidate that missed the
 * commit of a configuration would otherwise ask the wrong quorum for ever. False: this node has
 * left as a result. */
static bool learn_commit(struct ls_core *c, const struct ls_msg *m)
{
    const struct ls_log_pos *pos = &m->u.vote.pos;
    uint64_t index = m->u.vote.commit < pos->index ? m->u.vote.commit : pos->index;
    struct ls_log_pos mine;

    if (index > c->commit && pos->index <= c->last.index &&
        core_store_pos_at(c, pos->index, &mine) && ls_hash128_equal(mine.chain, pos->chain)) {
        core_store_set_commit(c, index);
    }
    return c->role != LS_ROLE_LEFT;
}

/* A candidate with a shorter log cannot check the commit index in our answer, and this node cannot
 * lead in its place. So it gets a position that it can check, in a pre-vote for term 0, which no
 * node grants. */
static void teach_commit(struct ls_core *c, const struct ls_uuid *candidate, const struct ls_msg *m)
{
    const uint64_t proven = core_store_last_proven_config(c);
    const uint64_t config = proven != 0 ? proven : c->config_index;
    const uint64_t index = m->u.vote.pos.index < config ? m->u.vote.pos.index : config;
    struct ls_log_pos pos;
    struct ls_msg *r;

    if (core_election_may_campaign(c) || index <= m->u.vote.commit ||
        (proven == 0 && index > c->commit) || !ls_log_pos_is_higher(&c->last, &m->u.vote.pos) ||
        !core_prefetch_pos(c, index) || !core_store_pos_at(c, index, &pos)) {
        return;
    }
    r = core_send(c, candidate, LS_MSG_VOTE_REQ);
    r->term = 0;
    r->u.vote.pre = 1;
    r->u.vote.granted = 0;
    r->u.vote.transfer = 0;
    r->u.vote.pos = pos;
    r->u.vote.commit = index;
}

bool core_election_has_leader(const struct ls_core *c)
{
    return c->role == LS_ROLE_LEADER ||
           (!ls_uuid_is_zero(&c->leader_id) && !c->follower.leader_suspected &&
            c->now_us - c->follower.leader_heard_us < c->params.election_min_us);
}

/* Whether our log has entries of the candidate's term, so that another node has won it: with our
 * vote, or in a configuration that the candidate does not know. Raft's log check (section 3.6.1)
 * would refuse the candidate. Here it could adopt our entries, count a quorum, and become a second
 * leader of the term. A forced primary component is exempt, as it starts a new epoch. */
static bool has_leader_of(const struct ls_core *c, const struct ls_msg *m)
{
    return c->last.term >= m->term && (m->flags & LS_VOTE_FORCE) == 0;
}

/* Whether a candidate that knows of too few commits to fetch our log may still try. */
static bool may_adopt_anyway(const struct ls_core *c, const struct ls_uuid *candidate,
                             const struct ls_msg *m)
{
    return core_quorum_votes_as_member(c, candidate) ||
           (core_quorum_votes(c, candidate) && m->u.vote.pos.index >= c->base.index);
}

/* The tiebreaker leads only where no member with a higher log can (rule 71). */
static bool leads_before(const struct ls_core *c, const struct ls_uuid *candidate,
                         const struct ls_msg *m)
{
    return (m->flags & LS_VOTE_FORCE) == 0 && ls_config_is_tiebreaker(&c->latest, candidate) &&
           ls_log_pos_is_higher(&c->last, &m->u.vote.pos) && core_election_may_campaign(c);
}

void core_election_on_vote_req(struct ls_core *c, const struct ls_uuid *from,
                               const struct ls_msg *m)
{
    /* A leader that asks for votes in a later term has stepped down. */
    bool leader_asks = m->term > c->term && ls_uuid_equal(&c->leader_id, from);
    bool leader_alive = core_election_has_leader(c) && !leader_asks;
    const bool forced = (m->flags & LS_VOTE_FORCE) != 0;
    bool granted = false;
    struct peer *p = core_peers_find(c, from);
    struct ls_msg *r;

    if (c->role == LS_ROLE_IDLE || c->role == LS_ROLE_LEFT ||
        (c->role == LS_ROLE_JOINER && c->old.count == 0)) {
        return; /* it has never been a voter */
    }
    if (!learn_commit(c, m)) {
        return;
    }
    if (forced && core_epoch_force_wins_tie(c, from, m->term)) {
        return;
    }
    if (core_quorum_log_is_discarded(c) &&
        (m->u.vote.pos.index < c->config_index || m->u.vote.pos.term < c->joined_term)) {
        /* Refuse. A candidate that still counts this node as a voter must not win without the
         * entries that it acknowledged in its discarded log. They all precede the entry that
         * admitted it again, so a log has them if it ends after that entry, in its term or later
         * (Raft section 3.6.3). */
    } else if (ls_log_pos_is_higher(&c->last, &m->u.vote.pos) &&
               m->u.vote.commit < core_reach_archived(c) &&
               (core_election_may_campaign(c) || !may_adopt_anyway(c, from, m))) {
        /* Refuse. The candidate would have to adopt our log, which does not reach back to its
         * commit index, or only with the archive. Either this node can campaign itself, or the
         * candidate was removed. Each campaign of a removed node would raise our term for nothing,
         * before the voters that must win have campaigned once. */
    } else if (leads_before(c, from, m)) {
        /* Refuse. The candidate may be far behind, and this node campaigns too. */
    } else if (abstains(c, forced) || (!forced && core_tiebreaker_is_deferred(c, from))) {
        /* Refuse. Another cluster of this name may run (rule 74), or a later epoch (rule 71). */
    } else if (m->u.vote.pre) {
        granted = m->term > c->term && (!leader_alive || m->u.vote.transfer);
    } else if (!leader_alive || m->u.vote.transfer) {
        if (m->term > c->term) {
            core_follower_set_term(c, m->term);
        }
        if (m->term == c->term && (ls_uuid_is_zero(&c->vote) || ls_uuid_equal(&c->vote, from)) &&
            c->role != LS_ROLE_LEADER && !has_leader_of(c, m) &&
            (!forced || core_epoch_may_vote_for_force(c))) {
            struct ls_action *a;
            granted = true;
            c->vote = *from;
            c->epoch.forced_by = forced ? *from : ls_uuid_zero;
            if (c->role != LS_ROLE_JOINER) {
                core_follower_become(c, &ls_uuid_zero);
            }
            core_election_reset(c);
            a = core_act(c, LS_ACT_PERSIST);
            a->u.persist.term = c->term;
            a->u.persist.vote = c->vote;
        }
    }
    if (leader_alive && !granted && p != NULL && !core_peers_is_member(c, from)) {
        /* The leader may have been elected after its removal, which no other node would report. */
        core_members_refuse(c, p, LS_REFUSE_REMOVED, "this node is not a member of the cluster");
    }
    if (granted && core_needs_sst(c) && core_ddl_recovery_is_eligible(c) &&
        c->role != LS_ROLE_LEADER) {
        core_members_send_join(c); /* before the vote, so that a candidate that may differ defers */
    }
    if (granted && m->u.vote.pre) {
        teach_commit(c, from, m);
    }
    r = core_send(c, from, LS_MSG_VOTE_RESP);
    r->term = granted && m->u.vote.pre ? m->term : c->term;
    r->u.vote.pre = m->u.vote.pre;
    r->u.vote.granted = granted;
    r->u.vote.transfer = 0;
    r->u.vote.pos = c->last;
    r->u.vote.commit = c->commit;
}

void core_election_on_vote_resp(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    if (c->role != LS_ROLE_JOINER && !learn_commit(c, m)) {
        return;
    }
    p->vote.answered |= c->candidate.pre_vote == (m->u.vote.pre != 0);
    p->vote.pos = m->u.vote.pos;
    if (!m->u.vote.granted) {
        if (m->term > c->term) {
            core_election_on_higher_term(c, m->term);
        } else if (c->role == LS_ROLE_CANDIDATE) {
            try_win(c); /* this may be the last answer that was awaited */
        }
        return;
    }
    if (c->role != LS_ROLE_CANDIDATE || c->candidate.pre_vote != (m->u.vote.pre != 0) ||
        m->term != (c->candidate.pre_vote ? next_term(c) : c->term)) {
        return;
    }
    c->candidate.round_trip_us = c->now_us - c->candidate.asked_us > c->candidate.round_trip_us / 2
                                     ? c->now_us - c->candidate.asked_us
                                     : c->candidate.round_trip_us / 2;
    p->vote.granted = true;
    try_win(c);
}

/* Sends a candidate that we voted for the next batch of the entries that it lacks. The message
 * names a range, and the host reads the entries from the log. */
void core_election_on_fetch(struct ls_core *c, const struct ls_uuid *from, const struct ls_msg *m)
{
    const struct ls_log_pos *pos = &m->u.fetch.pos;
    struct ls_log_pos mine;
    struct ls_entry e;
    struct ls_msg *r;
    uint64_t last;
    uint64_t bytes = 0;

    if (m->term != c->term || c->role == LS_ROLE_LEADER) {
        return; /* a later campaign replaces this one */
    }
    if (!core_prefetch_pos(c, pos->index)) {
        core_prefetch_defer_fetch(c, from, pos);
        return;
    }
    if (pos->index < c->base.index) {
        mine = c->base; /* it may hold that much without knowing it to be committed */
    } else if (!core_store_pos_at(c, pos->index, &mine)) {
        return;
    } else if (!ls_hash128_equal(mine.chain, pos->chain)) {
        core_log(c, LS_LOGGER_ERROR,
                 "Candidate %s has diverged from this node at log entry %llu and gets no entries "
                 "from it. If no leader is elected, bootstrap the node with the right data",
                 LS_UUID_STR(from), (unsigned long long)pos->index);
        return;
    }
    last = mine.index;
    while (last < c->last.index && last - mine.index < c->params.fetch_entries &&
           bytes < 1024 * 1024) {
        bool at_hand = core_prefetch_entry(c, last + 1);

        if (at_hand && (!c->log.entry_get(c->log.ctx, last + 1, &e) ||
                        ((e.flags & LS_EF_BIG) && last > mine.index))) {
            break;
        }
        if (!at_hand || !core_prefetch_payload(c, &e)) {
            if (last > mine.index) {
                break;
            }
            core_prefetch_defer_fetch(c, from, pos);
            return;
        }
        last++;
        bytes += e.size;
    }
    r = core_send(c, from, LS_MSG_ENTRIES);
    r->u.append.prev = mine;
    r->u.append.first = mine.index + 1;
    r->u.append.last = last;
    r->u.append.leader_held = 0;
    r->u.append.commit = c->commit;
    r->u.append.entries = NULL;
    r->u.append.count = 0;
}

/* On a slow link a large batch may arrive during the next pre-vote. It is accepted as long as the
 * term is unchanged: the sender's vote still holds, and each attempt has less left to fetch. */
static bool wants_entries(const struct ls_core *c, const struct ls_uuid *from)
{
    return (c->role == LS_ROLE_CATCHUP ||
            (c->role == LS_ROLE_CANDIDATE && c->candidate.pre_vote)) &&
           ls_uuid_equal(from, &c->candidate.catchup_from);
}

void core_election_on_entries(struct ls_core *c, const struct ls_uuid *from, const struct ls_msg *m)
{
    bool need_payload;

    if (m->term != c->term || !wants_entries(c, from)) {
        return;
    }
    if ((m->flags & LS_APPEND_READING) != 0) {
        core_election_reset(c);
        return;
    }
    if (!c->epoch.forcing && m->u.append.count > 0 &&
        m->u.append.entries[m->u.append.count - 1].term >= c->term) {
        core_follower_become(c, &ls_uuid_zero); /* another node has won this term */
        return;
    }
    core_election_reset(c);
    if (!core_follower_prev_fits(c, &m->u.append.prev) ||
        !core_follower_take_entries(c, m, false, &need_payload)) {
        if (c->role != LS_ROLE_LEFT) {
            core_log(c, LS_LOGGER_WARN,
                     "Cannot adopt the log of node %s: its entries do not fit this node's log. The "
                     "election starts again",
                     LS_UUID_STR(from));
            core_follower_become(c, &ls_uuid_zero);
        }
        return;
    }
    if (c->role == LS_ROLE_CANDIDATE ||
        !ls_log_pos_is_higher(&c->candidate.catchup_pos, &c->last)) {
        c->role = LS_ROLE_CANDIDATE;
        try_win(c); /* the adopted log may hold another configuration: count again */
        return;
    }
    if (m->u.append.count == 0) {
        core_follower_become(c, &ls_uuid_zero);
        return;
    }
    fetch_more(c, m->u.append.prev.index + m->u.append.count);
}

void core_election_win(struct ls_core *c)
{
    LS_ASSERT(c->role == LS_ROLE_CANDIDATE && !c->candidate.pre_vote);
    LS_ASSERT(ls_uuid_equal(&c->vote, &c->me.id));
    LS_ASSERT(!core_needs_sst(c) && !c->awaits_data);
    /* Rule 12: a quorum has voted, and this log is the highest of theirs. */
    LS_ASSERT(c->epoch.forcing || core_quorum_majority(c, has_granted));
    LS_ASSERT(find_higher_log(c) == NULL);
    c->role = LS_ROLE_LEADER;
    c->leader_id = c->me.id;
    c->candidate.transfer = false;
    c->candidate.attempts = 0;
    c->quorum_seen_us = c->now_us;
    c->leader.cut_us = c->now_us;
    c->leader.lag_us = c->now_us;
    c->leader.lag_then = c->leader.lag_now = c->leader.lag_floor = -1;
    c->leader.since_us = c->now_us;
    c->leader.released = c->last.index;
    c->leader.relayed = 0;
    c->leader.led_term = c->term;
    c->leader.commit_sample_us = c->now_us;
    c->leader.commit_then = c->leader.commit_sample = UINT64_MAX;
    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        core_leader_track(c, p, c->last.index);
        p->progress.match = 0;
        p->progress.near_us = 0;
        p->progress.applied = -1;
        p->progress.nonprimary = false;
        p->progress.in_sst = false;
        p->progress.reader_known = false;
        p->progress.sent_us = 0;
        p->progress.probed_us = 0;
        p->join.wanted = false; /* another leader may have served these; else they are repeated */
        p->wants_weight = false;
        core_submit_forget_ids(p);
    }
    core_tiebreaker_review(c);
    core_placement_reset(c);
    core_read_grant_elected(c);
    core_lease_reset(c);
    c->lease.transferred_us = 0;
    core_act_role(c);
    core_log(c, LS_LOGGER_INFO, "leader of term %llu from log entry %llu on",
             (unsigned long long)c->term, (unsigned long long)c->last.index + 1);
    if (c->epoch.forcing) {
        core_epoch_force_complete(c);
    } else {
        core_gap_fill(c);
        core_leader_propose(c, LS_ENTRY_NOOP, NULL, 0, 0, ls_hash64("", 0), NULL);
    }
    core_submit_resend(c);
    core_quorum_advance_commit(c);
}

int64_t core_election_leader_writes_us(struct ls_core *c)
{
    if (c->role != LS_ROLE_FOLLOWER || ls_uuid_is_zero(&c->leader_id) ||
        c->follower.leader_suspected) {
        return 0;
    }
    return (int64_t)(core_submit_big_bytes_waiting(c) / WRITE_BYTES_PER_US);
}

void core_election_tick(struct ls_core *c)
{
    if (c->role != LS_ROLE_FOLLOWER && c->role != LS_ROLE_CANDIDATE && c->role != LS_ROLE_CATCHUP) {
        return;
    }
    if (c->epoch.forcing && c->role == LS_ROLE_CANDIDATE) {
        try_win(c); /* the time for answers may be over */
        return;
    }
    if (c->now_us < c->candidate.due_us ||
        c->now_us < c->candidate.due_us + core_election_leader_writes_us(c)) {
        return;
    }
    if (c->role == LS_ROLE_CANDIDATE && core_quorum_majority(c, has_granted)) {
        try_win(c); /* without the voters that have not answered */
        return;
    }
    if (core_election_may_campaign(c)) {
        core_election_campaign(c, false);
    } else if (c->role != LS_ROLE_FOLLOWER) {
        /* The entries adopted so far remove this node, and the rest does not arrive. */
        core_follower_become(c, &ls_uuid_zero);
    }
}
