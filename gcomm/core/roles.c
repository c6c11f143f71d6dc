/* A replica is a learner that is promoted only on request. Its option is a proposal that counts
 * while the cluster has no record of the node: from then on only the log changes a role. */
#include "gcomm/core/roles.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/expected.h"
#include "gcomm/core/members.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/reconfigure.h"
#include "gcomm/core/votes.h"

#include <string.h>

constexpr int64_t REQUEST_US =
    1'000'000; /* one that lasted would take effect after its command had failed */

/* What a configuration says of a member or a missing node. */
struct record {
    const struct ls_uuid *id; /* NULL: nothing */
    const char *name, *addr;
    bool no_data, replica, stays, asks;
};

/* The members, and then the missing nodes. */
static struct record record_at(const struct ls_config *config, uint32_t i)
{
    if (i < config->count) {
        const struct ls_member *m = &config->members[i];
        return (struct record){&m->id,     m->name,          m->addr,        m->no_data,
                               m->replica, m->stays_replica, m->asks_replica};
    }
    const struct ls_missing *m = &config->missing[i - config->count];
    return (struct record){&m->id,     m->name,          m->addr,        m->no_data,
                           m->replica, m->stays_replica, m->asks_replica};
}

static bool is_connected(const struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p = core_peers_find(c, id);

    return ls_uuid_equal(id, &c->me.id) || (p != NULL && p->up);
}

/* A rebuilt node has a new member UUID, and is known by its name. If its option has changed too,
 * an operator has set it up again, and no record counts. */
static struct record find_record(const struct ls_core *c, const struct ls_member *m)
{
    const struct ls_config *config = &c->latest;
    struct record by_name = {}, by_address = {};
    uint32_t namesakes = 0;

    for (uint32_t i = 0; i < config->count + config->missing_count; i++) {
        struct record r = record_at(config, i);

        if (ls_uuid_equal(r.id, &m->id)) {
            return r;
        }
        if (r.no_data != m->no_data || m->name[0] == '\0' || strcmp(r.name, m->name) != 0) {
            continue;
        }
        namesakes++;
        if (r.asks == m->asks_replica) {
            by_name = is_connected(c, r.id) ? by_name : r;
            by_address = strcmp(r.addr, m->addr) == 0 ? r : by_address;
        }
    }
    return by_address.id == NULL && namesakes == 1 ? by_name : by_address;
}

bool core_roles_is_own_replica(const struct ls_core *c)
{
    struct record r = find_record(c, &c->me);

    return r.id != NULL ? r.replica : c->me.asks_replica;
}

bool core_roles_is_replica(const struct ls_core *c, const struct ls_uuid *id)
{
    return (ls_config_is_replica(&c->latest, id) || ls_config_is_replica(&c->old, id)) &&
           !core_quorum_votes(c, id);
}

/* ---- admission ---- */

/* The cluster may have forgotten this node. It is then a replica if its option or its log says so.
 */
struct ls_member core_roles_propose(const struct ls_core *c, const struct peer *p)
{
    bool same_cluster = !p->epoch_known || ls_uuid_equal(&p->epoch.group, &c->latest.group);
    struct ls_member me = c->me;

    me.replica = me.asks_replica || (same_cluster && core_roles_is_own_replica(c));
    return me;
}

/* Until the votes have been moved for the first time, they are where the leader is. */
static bool is_in_primary_site(const struct ls_core *c, const struct ls_member *m)
{
    const char *site = c->latest.primary_site;

    return strcmp(ls_site_name(m->site), site[0] != '\0' ? site : ls_site_name(c->me.site)) == 0;
}

void core_roles_admit(const struct ls_core *c, struct ls_member *m)
{
    struct record r = find_record(c, m);
    bool standby = m->no_data ? ls_votes_is_standby(&c->latest, m->site)
                              : c->latest.primary_site[0] != '\0' && !is_in_primary_site(c, m);

    m->replica = r.id != NULL ? r.replica : m->replica || standby;
    m->stays_replica = r.id != NULL ? r.stays : m->replica && is_in_primary_site(c, m);
}

void core_roles_admitted(struct ls_core *c, const struct ls_config *config)
{
    const struct ls_member *me = ls_config_find(config, &c->me.id);

    if (me != NULL && me->replica != c->me.asks_replica) {
        core_log(c, LS_LOGGER_INFO,
                 "This node is a %s, as the cluster has recorded, although node.role says %s. "
                 "'lockstepctl role' changes a role",
                 me->replica ? "replica" : "voter", me->replica ? "voter" : "replica");
    }
}

/* ---- changes ---- */

void core_roles_request(struct ls_core *c, const struct ls_uuid *id, bool replica)
{
    if (!core_is_primary(c)) {
        return;
    }
    if (c->role == LS_ROLE_LEADER) {
        c->roles = (struct roles_state){
            .id = *id, .replica = replica, .term = c->term, .until_us = c->now_us + REQUEST_US};
        core_reconfigure_propose(c);
    } else if (!ls_uuid_is_zero(&c->leader_id)) {
        struct ls_msg *m = core_send(c, &c->leader_id, LS_MSG_CHANGE);

        m->u.change.kind = LS_RECONFIG_ROLE;
        m->u.change.id = *id;
        m->u.change.value = replica;
    }
}

static bool is_requested(const struct ls_core *c, const struct ls_member *m)
{
    return c->now_us <= c->roles.until_us && c->term == c->roles.term &&
           ls_uuid_equal(&c->roles.id, &m->id) && m->replica != c->roles.replica;
}

void core_roles_proposed(struct ls_core *c, const struct ls_config *next)
{
    const struct ls_member *m = ls_config_find(next, &c->roles.id);

    if (m == NULL || m->replica == c->roles.replica) {
        c->roles.until_us = 0;
    }
}

/* Whether the member is at work with complete data, and means to stay. */
static bool is_running(const struct ls_core *c, const struct ls_member *m)
{
    const struct peer *p = core_peers_find(c, &m->id);

    if (ls_uuid_equal(&m->id, &c->me.id)) {
        return !core_is_leaving(c);
    }
    return ls_node_is_full(m->state) && p != NULL && p->up && p->incarnation == m->incarnation &&
           !p->join.wanted && !p->wants_leave && !p->progress.nonprimary &&
           c->now_us - p->heard_us <= c->params.quiet_us;
}

static bool has_other_leader(const struct ls_core *c, const struct ls_config *next,
                             const struct ls_member *demoted)
{
    for (uint32_t i = 0; i < next->count; i++) {
        const struct ls_member *m = &next->members[i];

        if (m != demoted && ls_member_votes_with_data(m) && is_running(c, m)) {
            return true;
        }
    }
    return false;
}

bool core_roles_demote(struct ls_core *c, struct ls_config *next)
{
    int at = c->roles.replica ? ls_config_index_of(next, &c->roles.id) : -1;
    struct ls_member *m = at >= 0 ? &next->members[at] : NULL;

    if (m == NULL || !is_requested(c, m) || !ls_expected_is_established(m) ||
        !has_other_leader(c, next, m)) {
        return false;
    }
    m->role = LS_MEMBER_LEARNER;
    m->early_vote = 0;
    m->replica = 1;
    m->stays_replica = is_in_primary_site(c, m);
    return true;
}

bool core_roles_can_vote(const struct ls_core *c, const struct ls_member *m)
{
    const struct peer *p = core_peers_find(c, &m->id);

    if (p == NULL || !is_running(c, m)) {
        return false;
    }
    return m->no_data || (m->state == LS_NODE_SYNCED && p->progress.applied >= c->leader.lag_then &&
                          c->applied - p->progress.applied <= c->params.lag_limit / 2);
}

bool core_roles_wants_vote(const struct ls_core *c, const struct ls_member *m)
{
    return m->replica && is_requested(c, m) && core_roles_can_vote(c, m);
}
