/* Decides when the cluster format may be raised, and which nodes may join after that. */
#include "gcomm/core/format.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/members.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/reconfigure.h"

/* Long enough for another configuration change to commit first. A request that lasted would raise
 * the format when an old node next stops, long after the command reported that it had failed. */
constexpr int64_t REQUEST_US = 1'000'000;

uint16_t core_format_at_bootstrap(const struct ls_core *c, const struct ls_uuid *group,
                                  uint16_t wanted)
{
    if (c->latest.count > 0 && ls_uuid_equal(&c->latest.group, group)) {
        return c->latest.format;
    }
    return wanted != 0 ? wanted : LS_RECORD_FORMAT;
}

static const struct ls_member *obstacle_in(struct ls_core *c, const struct ls_config *config,
                                           uint16_t format, uint16_t *supports)
{
    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_member *m = &config->members[i];
        const struct peer *p = core_peers_find(c, &m->id);

        *supports = ls_uuid_equal(&m->id, &c->me.id)                         ? LS_RECORD_FORMAT
                    : p != NULL && p->up && p->incarnation == m->incarnation ? p->format
                                                                             : 0;
        if (*supports < format) {
            return m;
        }
    }
    return NULL;
}

const struct ls_member *ls_core_format_obstacle(struct ls_core *core, uint16_t format,
                                                uint16_t *supports)
{
    return obstacle_in(core, &core->latest, format, supports);
}

void core_format_request(struct ls_core *c, uint16_t format)
{
    uint16_t supports;

    if (!core_is_primary(c) || format <= c->latest.format ||
        obstacle_in(c, &c->latest, format, &supports) != NULL) {
        return;
    }
    if (c->role == LS_ROLE_LEADER) {
        c->raise_to = format;
        c->raise_until_us = c->now_us + REQUEST_US;
        core_reconfigure_propose(c);
    } else if (!ls_uuid_is_zero(&c->leader_id)) {
        struct ls_msg *m = core_send(c, &c->leader_id, LS_MSG_CHANGE);
        m->u.change.kind = LS_RECONFIG_FORMAT;
        m->u.change.id = c->me.id;
        m->u.change.value = format;
    }
}

/* The old configuration's members must be able to read the entry too: it needs their quorum. */
bool core_format_apply(struct ls_core *c, struct ls_config *next)
{
    uint16_t supports;

    if (c->raise_to <= next->format || c->now_us > c->raise_until_us ||
        obstacle_in(c, &c->latest, c->raise_to, &supports) != NULL ||
        obstacle_in(c, next, c->raise_to, &supports) != NULL) {
        return false;
    }
    next->format = c->raise_to;
    return true;
}

bool core_format_refuses(struct ls_core *c, struct peer *p)
{
    if (p->format == 0 || p->format >= c->latest.format) {
        return false;
    }
    core_members_refuse(
        c, p, LS_REFUSE_VERSION,
        "the cluster format is newer than this node supports. Upgrade Lockstep on this node");
    p->join.wanted = false;
    return true;
}
