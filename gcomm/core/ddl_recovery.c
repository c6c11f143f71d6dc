/* Chooses the recovery source when all nodes crashed during a TOI statement (rule 22).
 *
 * DDL is not rolled back with a transaction, and the storage engine's position does not show
 * whether it ran. A node that crashed during DDL therefore receives an SST from a member that
 * did not. If there is none, the connected node with the lowest id continues from its data
 * and is the donor for the rest. It waits for all members, or for a quorum once the wait has
 * timed out. The wait for a clean node, or one with a lower id, times out too: that node's log
 * may have lost the entry that made it a voter, and then it never campaigns.
 *
 * A node that may differ is no recovery source, however long it waits, unless the cluster has no
 * other database. Its JOIN says what that of an empty node does, so no node waits for it. */
#include "gcomm/core/ddl_recovery.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/election.h"
#include "gcomm/core/epoch.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/quorum.h"

constexpr int64_t SOURCE_WAIT_US = 30'000'000; /* for a better recovery source */

void core_ddl_recovery_start(struct ls_core *c, bool interrupted_ddl)
{
    c->ddl.interrupted = interrupted_ddl;
    c->ddl.chosen = false;
    c->ddl.since_us = c->now_us;
    if (interrupted_ddl && c->params.may_differ) {
        core_log(c, LS_LOGGER_INFO,
                 "This node may differ from the other nodes (a DDL mismatch, or a finding of the "
                 "scrub), so it leaves the "
                 "recovery to them. "
                 "If all nodes log this, stop them and run 'lockstepctl recover --force' on the "
                 "one whose tables are right");
    }
}

/* Notes what a JOIN says. Every node does, since there may be no leader. */
void core_ddl_recovery_on_join(struct peer *p, const struct ls_msg *m)
{
    p->join.heard = true;
    p->join.heard_need_state = m->u.join.need_state != 0;
    p->join.heard_ddl_interrupted = (m->flags & LS_JOIN_INTERRUPTED_DDL) != 0;
}

/* Withdraws this node as the recovery source, as when another node leads: there must be only
 * one. */
void core_ddl_recovery_yield(struct ls_core *c)
{
    if (c->ddl.chosen && core_is_joining(c)) {
        c->ddl.chosen = false;
        core_states_join(&c->states, JOIN_ON_NEED_SST);
    }
}

static bool is_barred(const struct ls_core *c)
{
    return c->params.may_differ && ls_config_databases(&c->latest) > 1;
}

bool core_ddl_recovery_is_eligible(const struct ls_core *c)
{
    return c->ddl.interrupted && core_quorum_votes_as_member(c, &c->me.id) && !is_barred(c);
}

bool core_ddl_recovery_defers(const struct ls_core *c)
{
    if (c->ddl.chosen && core_is_joining(c) &&
        (is_barred(c) || !core_quorum_votes_as_member(c, &c->me.id))) {
        return true; /* the log that it has just adopted names other databases, or removes it */
    }
    for (uint32_t i = 0; c->params.may_differ && i < c->latest.count; i++) {
        const struct ls_member *m = &c->latest.members[i];
        const struct peer *p = core_peers_find(c, &m->id);
        if (p != NULL && p->up && p->join.heard && p->join.heard_ddl_interrupted &&
            m->role == LS_MEMBER_VOTER && p->incarnation != m->incarnation &&
            c->now_us - p->heard_us <= c->params.suspect_us && !core_epoch_is_past(c, p)) {
            return true;
        }
    }
    return false;
}

static bool has_asked_to_join(struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p = core_peers_find(c, id);

    return ls_uuid_equal(id, &c->me.id) || (p != NULL && p->up && p->join.heard);
}

/* How long this node waits for that member before it becomes the recovery source itself. */
static int64_t wait_us(struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p = core_peers_find(c, id);

    if (!has_asked_to_join(c, id) || !p->join.heard_need_state) {
        return SOURCE_WAIT_US; /* its data is complete, or may be */
    }
    return p->join.heard_ddl_interrupted && ls_uuid_compare(id, &c->me.id) < 0 ? 2 * SOURCE_WAIT_US
                                                                               : 0;
}

/* False while another voter can be the recovery source, or one that could may still connect. */
static bool has_no_better_source(struct ls_core *c, const struct ls_config *config)
{
    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_member *m = &config->members[i];
        if (m->role == LS_MEMBER_VOTER && !m->no_data && !ls_uuid_equal(&m->id, &c->me.id) &&
            c->now_us - c->ddl.since_us < wait_us(c, &m->id)) {
            return false;
        }
    }
    return true;
}

/* A node that needs an SST never campaigns, so its leader_id may still name a leader that is
 * gone. */
static bool has_live_leader(const struct ls_core *c)
{
    return !ls_uuid_is_zero(&c->leader_id) &&
           c->now_us - c->follower.leader_heard_us <= c->params.suspect_us;
}

void core_ddl_recovery_tick(struct ls_core *c)
{
    if (!core_ddl_recovery_is_eligible(c)) {
        core_ddl_recovery_yield(c); /* if chosen, it has adopted a log that removes it */
        return;
    }
    if (!core_needs_sst(c) || core_is_primary(c) || has_live_leader(c) || c->role == LS_ROLE_LEFT ||
        !core_quorum_majority(c, has_asked_to_join) || !has_no_better_source(c, &c->old) ||
        !has_no_better_source(c, &c->latest)) {
        return;
    }
    core_log(c, LS_LOGGER_WARN,
             "All nodes crashed during a DDL statement, and none is known to have completed it. "
             "This node is the recovery source: it completes the statement where that is safe, and "
             "the other nodes receive an SST from it");
    core_states_join(&c->states, JOIN_ON_CHOSEN);
    c->ddl.chosen = true;
    core_election_reset(c);
}
