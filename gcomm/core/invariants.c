/* What holds for the state of one core between any two steps, as long as its peers follow the
 * protocol. The simulator and the traces check it after every step. A server does not: a faulty
 * peer can break some of it, and bytes from a peer never meet an assertion. */
#include "gcomm/core/core.h"

#include "gcomm/core/expected.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/trust.h"

#define REQUIRE(condition)                                                                         \
    do {                                                                                           \
        if (!(condition)) {                                                                        \
            return #condition;                                                                     \
        }                                                                                          \
    } while (0)

static const char *check_log(const struct ls_core *c)
{
    REQUIRE(c->base.index <= c->commit && c->commit <= c->last.index);
    REQUIRE(c->base.term <= c->last.term && c->last.term <= c->term);
    REQUIRE(c->base.seqno <= c->last.seqno);
    REQUIRE(c->commit_reported <= c->commit);
    REQUIRE(c->log_held <= c->last.index && c->unwritten <= c->last.index);
    REQUIRE(c->early.index <= c->last.index);
    REQUIRE(c->term_first <= c->last.index);
    REQUIRE(c->term_first == 0 || c->last.term == c->term);
    REQUIRE(c->cut_committed <= c->cut);
    REQUIRE(c->follower.matched.index <= c->last.index);
    return NULL;
}

/* Rule 52. */
static const char *check_trust(const struct ls_core *c)
{
    const struct ls_trust *t = &c->latest.trust;

    for (uint32_t i = 0; i < t->count; i++) {
        REQUIRE(ls_config_find(&c->latest, &t->nodes[i].id) != NULL ||
                ls_expected_find(&c->latest, &t->nodes[i].id) != NULL);
        REQUIRE(!ls_trust_is_revoked(t, &t->nodes[i].key));
    }
    return NULL;
}

/* Rule 8. */
static const char *check_configs(const struct ls_core *c)
{
    uint64_t previous = c->commit, config = 0;

    for (size_t i = 0; i < c->control_count; i++) {
        REQUIRE(c->controls[i].index > previous && c->controls[i].index <= c->last.index);
        previous = c->controls[i].index;
        config = c->controls[i].type == LS_ENTRY_CONFIG ? previous : config;
    }
    REQUIRE(c->pending_index == config);
    REQUIRE(c->pending_index != 0 || c->old.count == c->latest.count);
    REQUIRE(c->old.epoch == c->latest.epoch);
    REQUIRE(c->old.view <= c->latest.view);
    /* a number may leap, and the link then shows that it is the next view (rule 31) */
    REQUIRE(c->latest.view <= c->old.view + 1 || c->latest.previous.count == 0 ||
            c->latest.previous.view == c->old.view);
    REQUIRE(c->old.format <= c->latest.format);
    for (uint32_t i = 0; i < c->latest.missing_count; i++) { /* rule 71 */
        const struct ls_missing *m = &c->latest.missing[i];

        REQUIRE(!m->votes ||
                (m->absence != LS_ABSENCE_EVICTED && m->absence != LS_ABSENCE_INCONSISTENT));
    }
    return NULL;
}

static const char *check_role(const struct ls_core *c)
{
    bool leads = c->role == LS_ROLE_LEADER;
    bool campaigns = c->role == LS_ROLE_CANDIDATE || c->role == LS_ROLE_CATCHUP;
    bool pre_vote = c->role == LS_ROLE_CANDIDATE && c->candidate.pre_vote;

    REQUIRE(leads == ls_uuid_equal(&c->leader_id, &c->me.id));
    REQUIRE(!campaigns || ls_uuid_is_zero(&c->leader_id));
    REQUIRE(!(leads || campaigns) || pre_vote || ls_uuid_equal(&c->vote, &c->me.id));
    REQUIRE(!(leads || campaigns) || !c->me.no_data);
    REQUIRE(!leads || (!core_needs_sst(c) && !c->awaits_data));
    REQUIRE(!leads || (c->term_first != 0 && c->leader.led_term == c->term));
    REQUIRE(!leads || core_quorum_votes(c, &c->me.id));
    REQUIRE(!leads || c->leader.released <= c->last.index);
    return NULL;
}

/* The combinations of states.h. A node that is neither idle nor has left is in one of these:
 *
 *     view        join                    it is
 *     NONE        any but NONE            waiting for its first admission
 *     PRIMARY     NONE                    in a primary component; it may be leaving
 *     NONPRIMARY  NONE                    a member that needs a new view; it may be leaving
 *     NONPRIMARY  ASKING, NEEDS_SST or    rejoining; it may be leaving
 *                 DIVERGED
 */
static const char *check_states(const struct ls_core *c)
{
    const struct states *s = &c->states;
    bool idle = c->role == LS_ROLE_IDLE;

    REQUIRE(idle == (s->view == VIEW_NONE && s->join == JOIN_NONE));
    REQUIRE(s->view != VIEW_PRIMARY || (s->join == JOIN_NONE && c->role != LS_ROLE_JOINER));
    REQUIRE(s->join != JOIN_DIVERGED_SOURCE || (s->view == VIEW_NONE && c->ddl.chosen));
    REQUIRE(s->leave == LEAVE_NONE || (s->leave == LEAVE_ASKING && s->view != VIEW_NONE));
    return NULL;
}

/* Rule 5: only a primary node has submissions and reads in flight. */
static const char *check_requests(const struct ls_core *c)
{
    const struct window *w = c->submit.windows;

    REQUIRE(core_is_primary(c) || (w[0].low == w[0].next && w[1].low == w[1].next));
    REQUIRE(core_is_primary(c) || c->reads.count == 0);
    REQUIRE(w[0].next - w[0].low <= w[0].size && w[1].next - w[1].low <= w[1].size);
    REQUIRE(c->submit.own_count + c->submit.cancelled <=
            2 * (w[0].next - w[0].low + w[1].next - w[1].low));
    return NULL;
}

/* Rule 2: only what this log has counts as acknowledged. */
static const char *check_peers(const struct ls_core *c)
{
    for (uint32_t i = 0; i < c->peer_count; i++) {
        const struct peer *p = &c->peers[i];

        REQUIRE(p->acked <= c->last.index && p->ack_term <= c->term);
        REQUIRE(c->role != LS_ROLE_LEADER || p->progress.match <= c->last.index);
        REQUIRE(p->read_lease.pledge.serial <= c->read_lease.pledges);
        REQUIRE(c->role != LS_ROLE_LEADER || p->progress.next <= c->last.index + 1);
    }
    return NULL;
}

const char *ls_core_check_invariants(const struct ls_core *core)
{
    static const char *(*const checks[])(const struct ls_core *) = {
        check_log,    check_configs,  check_trust, check_role,
        check_states, check_requests, check_peers};
    const char *broken = NULL;

    REQUIRE(!core->states.unexpected_event);
    if (core->role == LS_ROLE_LEFT) {
        return NULL; /* it may have stopped in the middle of a step */
    }
    for (size_t i = 0; i < sizeof(checks) / sizeof(checks[0]) && broken == NULL; i++) {
        broken = checks[i](core);
    }
    return broken;
}
