/* See tiebreaker.h. While the members commit by themselves, a tiebreaker that returns is admitted
 * first and gets its entries afterwards, as any other node. Otherwise that admission could not
 * commit without it, so the order is reversed. */
#include "gcomm/core/tiebreaker.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/epoch.h"
#include "gcomm/core/member_requests.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/reconfigure.h"

/* A member whose disk is stalled is still heard. */
static bool is_commit_stuck(const struct ls_core *c)
{
    return c->commit < c->last.index && c->commit == c->leader.commit_then;
}

void core_tiebreaker_review(struct ls_core *c)
{
    LS_ASSERT(c->role == LS_ROLE_LEADER);
    const bool needed = is_commit_stuck(c) ||
                        !core_quorum_members_suffice(c, &c->old, core_reconfigure_can_commit) ||
                        !core_quorum_members_suffice(c, &c->latest, core_reconfigure_can_commit);

    c->leader.append_due |= needed && !c->leader.needs_tiebreaker;
    c->leader.needs_tiebreaker = needed;
}

bool core_tiebreaker_is_needed(const struct ls_core *c, const struct peer *p)
{
    return c->role == LS_ROLE_LEADER && c->leader.needs_tiebreaker &&
           (ls_config_is_tiebreaker(&c->old, &p->id) ||
            ls_config_is_tiebreaker(&c->latest, &p->id));
}

/* If a failed member were removed first, the other one would be the only voter until the tiebreaker
 * has caught up as a learner. A node that does not ask is not awaited for long. */
static bool is_awaited(const struct ls_core *c, const struct peer *p)
{
    return p->up && core_tiebreaker_is_needed(c, p) && !core_is_leaving(c) &&
           !core_member_requests_is_evicted(c, &p->id) &&
           (p->join.wanted || c->now_us - c->leader.since_us < c->params.suspect_us);
}

static bool is_heard_since_request(struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *asking = core_peers_find(c, &ls_config_tiebreaker(&c->latest)->id);
    const struct peer *p = core_peers_find(c, id);

    return ls_uuid_equal(id, &c->me.id) || (p != NULL && p->heard_us >= asking->join.wanted_us);
}

bool core_tiebreaker_holds_back(struct ls_core *c, const struct ls_config *next)
{
    const struct ls_missing *t = ls_config_tiebreaker(&c->latest);
    const struct peer *p = t != NULL ? core_peers_find(c, &t->id) : NULL;

    if (p == NULL) {
        return false;
    }
    const struct ls_member *admitted = ls_config_find(next, &p->id);
    if (admitted == NULL) {
        return is_awaited(c, p);
    }
    /* A learner has no vote, so its admission could never commit if a member has just failed. */
    return admitted->role == LS_MEMBER_LEARNER &&
           !core_quorum_members_suffice(c, next, is_heard_since_request);
}

/* A node that restarts may not know that its last configuration has committed, and then needs a
 * quorum of the one before too. After votes were added, that can take a further node: if they were
 * an even number before, or if there is a tiebreaker now. A further configuration entry proves the
 * commit (rule 8). */
void core_tiebreaker_committed(struct ls_core *c, const struct ls_config *before)
{
    const uint32_t votes = ls_config_votes(before);

    LS_ASSERT(c->role == LS_ROLE_LEADER);
    c->leader.restates =
        ls_config_votes(&c->committed) > votes &&
        ((votes > 0 && votes % 2 == 0) || ls_config_tiebreaker(&c->committed) != NULL);
}

/* ---- the wait at a start ---- */

/* While this node was down, an operator may have forced the missing members into a later epoch, and
 * only they know that. The time counts from the tiebreaker's arrival, because machines that come
 * back together do so in any order, however long this one has waited. */
bool core_tiebreaker_is_deferred(const struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p = c->states.view == VIEW_NONE ? core_peers_find(c, id) : NULL;

    return p != NULL && c->now_us - p->met_us < c->params.tiebreaker_wait_us &&
           (ls_config_is_tiebreaker(&c->old, id) || ls_config_is_tiebreaker(&c->latest, id));
}

void core_tiebreaker_tick(struct ls_core *c)
{
    const struct ls_missing *t =
        c->states.view == VIEW_NONE ? ls_config_tiebreaker(&c->latest) : NULL;
    const struct peer *p = t != NULL ? core_peers_find(c, &t->id) : NULL;

    if (p == NULL || !p->up || p->met_us == c->candidate.tie_logged_us ||
        c->now_us - p->met_us < c->params.quiet_us || !core_tiebreaker_is_deferred(c, &p->id) ||
        !ls_uuid_is_zero(&c->leader_id) || core_epoch_is_superseded(c)) {
        return;
    }
    c->candidate.tie_logged_us = p->met_us;
    core_log(c, LS_LOGGER_INFO,
             "Node %s can break the tie, but this node first waits up to %lld s for the missing "
             "members (pc.tiebreaker_wait). If one of them was bootstrapped or recovered without "
             "this node, start it now, or stop this node",
             t->name, (long long)(c->params.tiebreaker_wait_us / 1000000));
}
