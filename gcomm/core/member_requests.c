/* Requests that members make of the leader: a new quorum weight (pc.weight) and the eviction of
 * a member (evs.evict).
 *
 * A follower repeats its request for a weight until the configuration has it. Every member that
 * receives an eviction remembers it, so that the next leader knows it too. An eviction is
 * forgotten when the process exits, on request, or when the node was admitted again. */
#include "gcomm/core/member_requests.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/format.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/members.h"
#include "gcomm/core/missing.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/plan.h"
#include "gcomm/core/reconfigure.h"
#include "gcomm/core/roles.h"
#include "gcomm/core/trust.h"

#include <string.h>

bool core_member_requests_is_evicted(const struct ls_core *c, const struct ls_uuid *id)
{
    for (uint32_t i = 0; i < c->evicted_count; i++) {
        if (ls_uuid_equal(&c->evicted[i], id)) {
            return true;
        }
    }
    return ls_trust_is_removed(&c->latest, id);
}

static void forget_eviction(struct ls_core *c, uint32_t at)
{
    c->evicted_count--;
    memmove(&c->evicted[at], &c->evicted[at + 1], (c->evicted_count - at) * sizeof(c->evicted[0]));
    memmove(&c->evicted_gone[at], &c->evicted_gone[at + 1],
            (c->evicted_count - at) * sizeof(c->evicted_gone[0]));
}

/* Forgets the eviction of a node that was removed and has been admitted again. The eviction was
 * lifted without this node hearing of it, and as the next leader it would remove a healthy
 * member. */
void core_member_requests_evictions_committed(struct ls_core *c)
{
    for (uint32_t i = c->evicted_count; i-- > 0;) {
        const struct ls_member *m = ls_config_find(&c->committed, &c->evicted[i]);
        if (m == NULL) {
            c->evicted_gone[i] = true;
        } else if (c->evicted_gone[i]) {
            forget_eviction(c, i);
        }
    }
}

static struct ls_msg *send_change(struct ls_core *c, const struct ls_uuid *to,
                                  enum ls_reconfig_kind kind, const struct ls_uuid *id)
{
    struct ls_msg *m = core_send(c, to, LS_MSG_CHANGE);

    m->u.change.kind = (uint8_t)kind;
    m->u.change.id = *id;
    m->u.change.value = 0;
    return m;
}

static void take_eviction(struct ls_core *c, const struct ls_uuid *id)
{
    if (ls_uuid_is_zero(id)) {
        c->evicted_count = 0;
        return;
    }
    if (!core_member_requests_is_evicted(c, id) && !ls_uuid_equal(id, &c->me.id)) {
        if (c->evicted_count == LS_CORE_MAX_EVICTED) { /* the oldest is forgotten */
            forget_eviction(c, 0);
        }
        c->evicted_gone[c->evicted_count] =
            ls_config_find(&c->committed, id) == NULL && ls_config_find(&c->latest, id) == NULL;
        c->evicted[c->evicted_count++] = *id;
    }
    core_reconfigure_propose(c);
}

void core_member_requests_evict(struct ls_core *c, const struct ls_uuid *id)
{
    if (ls_uuid_equal(id, &c->me.id)) {
        core_log(c, LS_LOGGER_WARN,
                 "Ignoring evs.evict: it names this node itself. Set it on another node");
        return;
    }
    for (uint32_t i = 0; i < c->peer_count; i++) {
        if (c->peers[i].up && core_peers_is_member(c, &c->peers[i].id)) {
            send_change(c, &c->peers[i].id, LS_RECONFIG_EVICT, id);
        }
    }
    take_eviction(c, id);
}

void core_member_requests_set_weight(struct ls_core *c, uint8_t weight)
{
    c->me.weight = weight;
    c->change_asked_us = c->now_us - CHANGE_INTERVAL_US;
    core_reconfigure_propose(c);
    core_member_requests_tick(c);
}

void core_member_requests_tick(struct ls_core *c)
{
    const struct ls_member *m = ls_config_find(&c->latest, &c->me.id);

    if (c->role != LS_ROLE_FOLLOWER || ls_uuid_is_zero(&c->leader_id) || core_is_joining(c) ||
        m == NULL || m->incarnation != c->me.incarnation || m->weight == c->me.weight ||
        c->now_us - c->change_asked_us < CHANGE_INTERVAL_US) {
        return;
    }
    c->change_asked_us = c->now_us;
    send_change(c, &c->leader_id, LS_RECONFIG_WEIGHT, &c->me.id)->u.change.value = c->me.weight;
}

void core_member_requests_on_message(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    if (!core_peers_is_member(c, &p->id)) {
        return;
    }
    if (m->u.change.kind == LS_RECONFIG_EVICT && c->role == LS_ROLE_LEADER &&
        ls_uuid_equal(&m->u.change.id, &c->me.id)) {
        core_log(c, LS_LOGGER_WARN,
                 "evs.evict on node %s names this node, which is the leader. Transferring "
                 "leadership; the next leader evicts this node",
                 LS_UUID_STR(&p->id));
        core_members_transfer_to_best(c);
    } else if (m->u.change.kind == LS_RECONFIG_FORMAT) {
        if (c->role == LS_ROLE_LEADER && m->u.change.value <= LS_RECORD_FORMAT) {
            core_format_request(c, (uint16_t)m->u.change.value);
        }
    } else if (m->u.change.kind >= LS_RECONFIG_WRITER &&
               m->u.change.kind <= LS_RECONFIG_ENGINES_KEEP) {
        core_plan_request(
            c, &p->id,
            &(struct ls_plan_request){m->u.change.kind, m->u.change.id, m->u.change.value});
    } else if (m->u.change.kind == LS_RECONFIG_FORGET) {
        if (c->role == LS_ROLE_LEADER) {
            core_missing_request_forget(c, &m->u.change.id);
        }
    } else if (m->u.change.kind == LS_RECONFIG_ROLE) {
        if (c->role == LS_ROLE_LEADER) {
            core_roles_request(c, &m->u.change.id, m->u.change.value != 0);
        }
    } else if (m->u.change.kind == LS_RECONFIG_EVICT) {
        take_eviction(c, &m->u.change.id);
    } else if (m->u.change.kind == LS_RECONFIG_WEIGHT && c->role == LS_ROLE_LEADER &&
               m->u.change.value <= UINT8_MAX && ls_uuid_equal(&m->u.change.id, &p->id)) {
        p->wants_weight = true;
        p->weight = (uint8_t)m->u.change.value;
        core_reconfigure_propose(c);
    }
}

bool core_member_requests_apply_weights(struct ls_core *c, struct ls_config *next)
{
    bool changed = false;

    for (uint32_t i = 0; i < next->count; i++) {
        struct ls_member *m = &next->members[i];
        struct peer *p = core_peers_find(c, &m->id);
        bool me = ls_uuid_equal(&m->id, &c->me.id);
        uint8_t weight = me ? c->me.weight : p != NULL && p->wants_weight ? p->weight : m->weight;
        if (p != NULL && m->weight == weight) {
            p->wants_weight = false;
        }
        changed |= m->weight != weight;
        m->weight = weight;
    }
    return changed;
}
