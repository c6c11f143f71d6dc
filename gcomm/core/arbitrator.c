/* Continues the cluster from a node that was removed, when the last member with data is lost and an
 * arbitrator has the commits since (rule 36). An arbitrator cannot lead, and a removed node has no
 * vote, so it takes an operator's command. The node then forces a primary component as any other
 * does (epoch.c), and adopts the arbitrator's log in that election. */
#include "gcomm/core/arbitrator.h"

#include "gcomm/core/epoch.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/members.h"
#include "gcomm/core/peers.h"

static bool is_heard(const struct ls_core *c, const struct peer *p)
{
    return p != NULL && p->up && c->now_us - p->heard_us <= c->params.suspect_us;
}

void core_arbitrator_start_fetch(struct ls_core *c, const struct ls_uuid *arbitrator)
{
    struct peer *p = core_peers_find(c, arbitrator);

    if (p != NULL) {
        p->heard_us = c->now_us; /* the host heard it before this core took messages */
    }
    c->epoch.fetch_from = *arbitrator;
    core_epoch_force(c);
}

void core_arbitrator_await(struct ls_core *c)
{
    c->epoch.awaited = ls_uuid_zero;
    for (uint32_t i = 0; i < c->latest.count; i++) {
        const struct ls_member *m = &c->latest.members[i];
        if (m->no_data && m->role == LS_MEMBER_VOTER && is_heard(c, core_peers_find(c, &m->id))) {
            c->epoch.awaited = m->id;
        }
    }
}

void core_arbitrator_tick(struct ls_core *c)
{
    if (c->epoch.force_until_us == 0) {
        c->epoch.awaited = ls_uuid_zero;
    }
    if (ls_uuid_is_zero(&c->epoch.fetch_from)) {
        return;
    }
    if (!ls_uuid_is_zero(&c->leader_id)) {
        c->epoch.fetch_from = ls_uuid_zero;
    } else if (c->epoch.force_until_us == 0 && !core_arbitrator_is(c, &c->epoch.fetch_from)) {
        core_members_failed(c, "not bootstrapping: a replica's newer commits could not be fetched, "
                               "see above. Run 'lockstepctl recover' on that replica");
    } else if (c->epoch.force_until_us == 0) {
        core_members_failed(c, "not bootstrapping: the arbitrator's newer commits could not be "
                               "fetched, see above. If you stop the arbitrator and run "
                               "'lockstepctl recover --without-arbitrator', they will be lost");
    }
}

bool core_arbitrator_is_awaited(const struct ls_core *c)
{
    const struct ls_uuid *id =
        ls_uuid_is_zero(&c->epoch.fetch_from) ? &c->epoch.awaited : &c->epoch.fetch_from;
    const struct peer *p = core_peers_find(c, id);

    return !ls_uuid_is_zero(id) && (!is_heard(c, p) || !p->vote.answered);
}

bool core_arbitrator_is_all_that_is_left(const struct ls_core *c)
{
    bool arbitrator = false;

    for (uint32_t i = 0; i < c->latest.count; i++) {
        const struct ls_member *m = &c->latest.members[i];
        const struct peer *p = core_peers_find(c, &m->id);
        if (!is_heard(c, p) || m->replica) {
            continue;
        }
        if (core_epoch_may_have_data(c, p)) {
            return false;
        }
        arbitrator |= m->no_data != 0;
    }
    return arbitrator;
}

bool core_arbitrator_is(const struct ls_core *c, const struct ls_uuid *id)
{
    const struct ls_member *m = ls_config_find(&c->latest, id);

    return m != NULL && m->no_data;
}
