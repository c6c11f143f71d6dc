/* See keys.h. */
#include "gcomm/core/keys.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/member_requests.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/reconfigure.h"
#include "gcomm/core/trust.h"

#include <string.h>

/* A request that lasted would remove a node that has returned, when it next stops. */
constexpr int64_t REQUEST_US = 1'000'000;

static void send_change(struct ls_core *c, const struct ls_uuid *to, enum ls_reconfig_kind kind,
                        const struct ls_node_key *node)
{
    struct ls_msg *m = core_send(c, to, LS_MSG_CHANGE);

    m->u.change.kind = (uint8_t)kind;
    m->u.change.id = node->id;
    m->u.change.value = 0;
    m->u.change.key = node->key;
}

static void send_key(struct ls_core *c, const struct ls_uuid *to)
{
    send_change(c, to, LS_RECONFIG_KEY, &(struct ls_node_key){c->me.id, c->keys.own});
}

/* A revoked key never comes into use again. */
static bool is_news(const struct ls_config *config, const struct ls_uuid *id,
                    const struct ls_key_id *key)
{
    struct ls_key_id recorded = ls_trust_key_of(&config->trust, id);

    return memcmp(&recorded, key, sizeof(recorded)) != 0 &&
           !ls_trust_is_revoked(&config->trust, key);
}

/* Whether the member has named a key on this connection that the configuration lacks. */
static bool has_new_key(const struct ls_core *c, const struct ls_config *config,
                        const struct ls_uuid *id, struct ls_key_id *key)
{
    const struct peer *p = core_peers_find(c, id);

    if (ls_uuid_equal(id, &c->me.id)) {
        *key = c->keys.own;
    } else if (p != NULL && p->up && p->key_known) {
        *key = p->key;
    } else {
        return false;
    }
    return is_news(config, id, key);
}

void core_keys_offer(struct ls_core *c, const struct peer *p)
{
    if (p->up && !ls_key_id_is_zero(&c->keys.own)) {
        send_key(c, &p->id);
    }
}

/* All peers hear it, or a later leader would record the key that it heard before. */
void core_keys_set_own(struct ls_core *c, const struct ls_key_id *key)
{
    c->keys.own = *key;
    for (uint32_t i = 0; i < c->peer_count; i++) {
        core_keys_offer(c, &c->peers[i]);
    }
}

void core_keys_tick(struct ls_core *c)
{
    if (c->role == LS_ROLE_FOLLOWER && !ls_uuid_is_zero(&c->leader_id) &&
        c->now_us - c->keys.sent_us >= CHANGE_INTERVAL_US &&
        ls_config_find(&c->latest, &c->me.id) != NULL &&
        is_news(&c->latest, &c->me.id, &c->keys.own)) {
        c->keys.sent_us = c->now_us;
        send_key(c, &c->leader_id);
    }
}

void core_keys_request_removal(struct ls_core *c, const struct ls_node_key *node)
{
    if (!core_is_primary(c) || !ls_trust_can_remove(&c->latest, node)) {
        return;
    }
    if (c->role == LS_ROLE_LEADER) {
        c->keys.removal = *node;
        c->keys.removal_until_us = c->now_us + REQUEST_US;
        core_reconfigure_propose(c);
    } else if (!ls_uuid_is_zero(&c->leader_id)) {
        send_change(c, &c->leader_id, LS_RECONFIG_REMOVE, node);
    }
}

bool core_keys_on_message(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    if (m->u.change.kind == LS_RECONFIG_KEY) {
        p->key_known = true;
        p->key = m->u.change.key;
    } else if (m->u.change.kind == LS_RECONFIG_REMOVE && c->role == LS_ROLE_LEADER &&
               core_peers_is_member(c, &p->id)) {
        core_keys_request_removal(c, &(struct ls_node_key){m->u.change.id, m->u.change.key});
    }
    return ls_reconfig_has_key(m->u.change.kind);
}

bool core_keys_have_news(const struct ls_core *c)
{
    for (uint32_t i = 0; i < c->latest.count; i++) {
        struct ls_key_id key;

        if (has_new_key(c, &c->latest, &c->latest.members[i].id, &key)) {
            return true;
        }
    }
    return c->now_us <= c->keys.removal_until_us &&
           ls_trust_can_remove(&c->latest, &c->keys.removal);
}

void core_keys_record(struct ls_core *c, struct ls_config *next)
{
    if (ls_uuid_equal(&c->latest.group, &next->group)) {
        next->trust = c->latest.trust;
    } else {
        memset(&next->trust, 0, sizeof(next->trust));
    }
    ls_trust_prune(next);
    for (uint32_t i = 0; i < next->count; i++) {
        const struct ls_uuid *id = &next->members[i].id;
        struct ls_key_id key;

        if (has_new_key(c, next, id, &key)) {
            ls_trust_set_key(&next->trust, id, &key);
        }
    }
    if (c->now_us <= c->keys.removal_until_us) {
        ls_trust_remove(next, &c->keys.removal);
    }
    c->keys.removal = (struct ls_node_key){};
}
