/* Counts quorums, and advances the commit index. */
#include "gcomm/core/quorum.h"

#include "gcomm/core/epoch.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/read_grant.h"
#include "gcomm/core/reconfigure.h"
#include "gcomm/core/store.h"

bool core_quorum_is_voter(const struct ls_config *config, const struct ls_uuid *id)
{
    const struct ls_member *m = ls_config_find(config, id);
    return m != NULL && m->role == LS_MEMBER_VOTER;
}

bool core_quorum_log_is_discarded(const struct ls_core *c)
{
    return c->last.index < c->config_index && !core_quorum_is_voter(&c->latest, &c->me.id);
}

bool core_quorum_votes_as_member(const struct ls_core *c, const struct ls_uuid *id)
{
    return core_quorum_is_voter(&c->old, id) ||
           (c->pending_index != 0 && core_quorum_is_voter(&c->latest, id));
}

bool core_quorum_votes(const struct ls_core *c, const struct ls_uuid *id)
{
    return core_quorum_votes_as_member(c, id) || ls_config_is_tiebreaker(&c->old, id) ||
           (c->pending_index != 0 && ls_config_is_tiebreaker(&c->latest, id));
}

uint32_t core_quorum_weight(const struct ls_config *config, const struct ls_uuid *id)
{
    const struct ls_member *m = ls_config_find(config, id);
    return m != NULL ? ls_member_votes(m, ls_config_weight(config))
                     : ls_config_is_tiebreaker(config, id);
}

static uint32_t count_members(struct ls_core *c, const struct ls_config *config,
                              bool (*has)(struct ls_core *c, const struct ls_uuid *id))
{
    uint32_t raw = ls_config_weight(config);
    uint32_t sum = 0;

    for (uint32_t i = 0; i < config->count; i++) {
        if (config->members[i].role == LS_MEMBER_VOTER && has(c, &config->members[i].id)) {
            sum += ls_member_votes(&config->members[i], raw);
        }
    }
    return sum;
}

bool core_quorum_members_suffice(struct ls_core *c, const struct ls_config *config,
                                 bool (*has)(struct ls_core *c, const struct ls_uuid *id))
{
    return 2 * count_members(c, config, has) > ls_config_votes(config);
}

/* No configuration removes a tiebreaker that has gone to another cluster or epoch, and it may still
 * be heard. */
static bool breaks_tie(struct ls_core *c, const struct ls_config *config,
                       bool (*has)(struct ls_core *c, const struct ls_uuid *id))
{
    const struct ls_missing *t = ls_config_tiebreaker(config);
    const struct peer *p = t != NULL ? core_peers_find(c, &t->id) : NULL;

    LS_ASSERT(t == NULL || ls_config_find(config, &t->id) == NULL);
    return t != NULL && (p == NULL || !core_epoch_is_past(c, p)) && has(c, &t->id);
}

bool core_quorum_majority_of(struct ls_core *c, const struct ls_config *config,
                             bool (*has)(struct ls_core *c, const struct ls_uuid *id))
{
    const uint32_t twice = 2 * count_members(c, config, has);
    const uint32_t votes = ls_config_votes(config);

    return twice > votes || (twice == votes && breaks_tie(c, config, has));
}

bool core_quorum_majority(struct ls_core *c,
                          bool (*has)(struct ls_core *c, const struct ls_uuid *id))
{
    return core_quorum_majority_of(c, &c->old, has) &&
           (c->pending_index == 0 || core_quorum_majority_of(c, &c->latest, has));
}

static bool is_reached(struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p = core_peers_find(c, id);

    return ls_uuid_equal(id, &c->me.id) || (p != NULL && p->reached);
}

bool ls_core_is_minority(struct ls_core *core, bool (*reaches)(void *ctx, const struct ls_uuid *id),
                         void *ctx)
{
    for (uint32_t i = 0; i < core->peer_count; i++) {
        struct peer *p = &core->peers[i];
        p->reached = p->up && reaches(ctx, &p->id);
    }
    return !core_quorum_majority(core, is_reached) && !core_epoch_may_ignore_quorum(core);
}

/* Whether these two nodes alone are a quorum. A commit then needs no further message (P6). */
bool core_quorum_pair_is_majority(struct ls_core *c, const struct ls_uuid *a,
                                  const struct ls_uuid *b)
{
    const struct ls_config *in_force[2] = {&c->old, c->pending_index != 0 ? &c->latest : NULL};

    for (int i = 0; i < 2; i++) {
        if (in_force[i] != NULL &&
            2 * (core_quorum_weight(in_force[i], a) + core_quorum_weight(in_force[i], b)) <=
                ls_config_votes(in_force[i])) {
            return false;
        }
    }
    return true;
}

bool core_quorum_vote_hinders(struct ls_core *c, const struct ls_uuid *dead)
{
    const struct ls_config *config = &c->latest;
    uint32_t total = ls_config_votes(config);
    uint32_t without = total - core_quorum_weight(config, dead);
    uint32_t alive = 0;

    LS_ASSERT(c->role == LS_ROLE_LEADER);
    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_uuid *id = &config->members[i].id;
        alive += core_reconfigure_is_heard(c, id) ? core_quorum_weight(config, id) : 0;
    }
    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_uuid *id = &config->members[i].id;
        uint32_t left =
            core_reconfigure_is_heard(c, id) ? 2 * (alive - core_quorum_weight(config, id)) : 0;
        if (left > without && left <= total) {
            return true;
        }
    }
    return false;
}

/* What a voter is known to hold of the current term's log, ourselves included. */
static uint64_t acked_by(struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p;

    if (ls_uuid_equal(id, &c->me.id)) {
        return core_store_self_held(c);
    }
    p = core_peers_find(c, id);
    return p == NULL ? 0 : p->acked;
}

/* The highest index that a quorum of the configuration holds. */
static uint64_t quorum_index(struct ls_core *c, const struct ls_config *config)
{
    uint64_t index[LS_MAX_MEMBERS];
    uint32_t weight[LS_MAX_MEMBERS];
    uint32_t raw = ls_config_weight(config);
    uint32_t total = ls_config_votes(config);
    uint32_t n = 0;
    uint32_t sum = 0;

    LS_ASSERT(config->count <= LS_MAX_MEMBERS);
    for (uint32_t i = 0; i < config->count; i++) {
        uint64_t held;
        uint32_t at;
        if (config->members[i].role != LS_MEMBER_VOTER) {
            continue;
        }
        held = acked_by(c, &config->members[i].id);
        for (at = n; at > 0 && index[at - 1] < held; at--) {
            index[at] = index[at - 1];
            weight[at] = weight[at - 1];
        }
        index[at] = held;
        weight[at] = ls_member_votes(&config->members[i], raw);
        n++;
    }
    uint64_t tied = 0; /* what exactly half of the votes and the tiebreaker hold */
    for (uint32_t i = 0; i < n; i++) {
        sum += weight[i];
        if (2 * sum > total) {
            return index[i] > tied ? index[i] : tied;
        }
        const struct ls_missing *t = 2 * sum == total ? ls_config_tiebreaker(config) : NULL;
        if (t != NULL && tied == 0) {
            tied = acked_by(c, &t->id);
            tied = tied < index[i] ? tied : index[i];
        }
    }
    return 0;
}

static bool keeps_pace(const struct ls_core *c, struct pace *pace, bool heard, uint64_t acked)
{
    if (acked >= c->last.index || acked != pace->acked) {
        pace->moved_us = c->now_us;
    }
    pace->acked = acked;
    if (!heard || c->now_us - pace->moved_us > c->params.quiet_us) {
        pace->lost = true;
    } else if (acked >= c->commit) {
        pace->lost = false;
    }
    return !pace->lost;
}

/* Limits n to what all voters hold that keep pace (rule 24). A stalled voter delays commits for at
 * most quiet_us, and is waited for again once it has caught up. */
static uint64_t held_by_all(struct ls_core *c, const struct ls_config *config, uint64_t n)
{
    LS_ASSERT(c->role == LS_ROLE_LEADER);
    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_member *m = &config->members[i];
        bool me = ls_uuid_equal(&m->id, &c->me.id);
        struct peer *p = me ? NULL : core_peers_find(c, &m->id);
        bool heard = me || (p != NULL && p->up && c->now_us - p->heard_us <= c->params.quiet_us);
        uint64_t held = acked_by(c, &m->id);

        if (m->role == LS_MEMBER_VOTER && (me || p != NULL) &&
            keeps_pace(c, me ? &c->leader.own_pace : &p->progress.pace, heard, held) && held < n) {
            n = held;
        }
    }
    return n;
}

/* With ack.level=all the leader reports only its commit index as held. No follower commits beyond
 * that, not even one whose own weight is a quorum. */
static uint64_t known_to_leader(struct ls_core *c, uint64_t n)
{
    uint64_t held = acked_by(c, &c->leader_id);

    LS_ASSERT(c->role != LS_ROLE_LEADER);
    return held < n ? held : n;
}

/* Every node counts for itself (P6): the leader, and any follower that has matched the leader's log
 * in this term. Entries of older terms commit only through one of the current term (rule 2; Raft
 * section 3.6.2). A pending configuration and all later entries need both quorums (rule 8). */
void core_quorum_advance_commit(struct ls_core *c)
{
    for (;;) {
        uint64_t n;

        if (c->term_first == 0 || c->old.count == 0) {
            return;
        }
        n = quorum_index(c, &c->old);
        if (c->pending_index != 0 && n >= c->pending_index) {
            uint64_t both = quorum_index(c, &c->latest);
            both = both < n ? both : n;
            n = both >= c->pending_index ? both : c->pending_index - 1;
        }
        if (c->params.ack_all) {
            n = c->role == LS_ROLE_LEADER ? held_by_all(c, &c->old, n) : known_to_leader(c, n);
        }
        n = core_read_grant_limit(c, n);
        if (n < c->term_first || n <= c->commit) {
            return;
        }
        LS_ASSERT(c->last.term == c->term && c->term_first <= c->last.index); /* rule 2 */
        core_store_set_commit(c, n); /* may change the configurations, so count again */
    }
}
