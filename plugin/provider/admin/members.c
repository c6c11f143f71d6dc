/* See members.h. */
#include "plugin/provider/admin/members.h"

#include "plugin/provider/node/node.h"

#include "gcomm/core/expected.h"
#include "gcomm/core/trust.h"
#include "gcomm/core/votes.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

/* ---- missing members ---- */

/* Asks the cluster to forget or remove a node, and waits for that. */

constexpr int64_t PATIENCE_US = 5'000'000;
constexpr int64_t REPEAT_US = 500'000;

enum membership { UNKNOWN, MISSING, MEMBER };

/* Waits until the deadline while the node is missing. */
static enum membership await_change(struct ls_provider *p, const struct ls_uuid *id,
                                    int64_t deadline_us)
{
    const struct ls_config *c = &p->cluster.config;

    ls_mutex_lock(&p->lock);
    while (ls_expected_find(c, id) != NULL &&
           ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    enum membership membership = ls_config_find(c, id) != NULL     ? MEMBER
                                 : ls_expected_find(c, id) != NULL ? MISSING
                                                                   : UNKNOWN;
    ls_mutex_unlock(&p->lock);
    return membership;
}

/* A request is lost with its leader, so it is repeated. */
enum ls_rc ls_forget_node(struct ls_provider *p, struct ls_engine *e, const char *value,
                          struct ls_error *err)
{
    int64_t deadline_us = ls_clock_us() + PATIENCE_US;
    struct ls_uuid id;

    if (strlen(value) != 36 || !ls_uuid_parse(value, &id) || await_change(p, &id, 0) != MISSING) {
        return ls_error_set(err, LS_E_INVAL,
                            "cluster.forget: '%.100s' is not the UUID of a missing node. See "
                            "'lockstepctl status --json'",
                            value);
    }
    enum membership membership = MISSING;
    while (membership == MISSING && ls_clock_us() < deadline_us) {
        LS_TRY(ls_engine_forget(e, &id, err));
        membership = await_change(p, &id, ls_clock_us() + REPEAT_US);
    }
    if (membership == MEMBER) {
        return ls_error_set(err, LS_E_INVAL, "cluster.forget: node %s has returned", value);
    }
    return membership == UNKNOWN
               ? LS_OK
               : ls_error_set(err, LS_E_TIMEOUT,
                              "cluster.forget: the cluster has not confirmed it in time. Check "
                              "that this node has quorum, and try again");
}

static enum ls_rc parse_removal(const char *value, struct ls_node_key *out, struct ls_error *err)
{
    const size_t at = LS_UUID_STR_SIZE - 1;

    *out = (struct ls_node_key){};
    if (strcspn(value, ":") == at && ls_uuid_parse(value, &out->id) && !ls_uuid_is_zero(&out->id) &&
        (value[at] == '\0' || ls_key_id_parse(value + at + 1, strlen(value + at + 1), &out->key))) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_INVAL,
                        "cluster.remove: '%.100s' is not the UUID of a node. Use 'lockstepctl "
                        "remove'",
                        value);
}

/* LS_E_TIMEOUT: the request is still needed. */
static enum ls_rc await_removal(struct ls_provider *p, const struct ls_node_key *node,
                                int64_t deadline_us, struct ls_error *err)
{
    const struct ls_config *c = &p->cluster.config;
    enum ls_rc rc = LS_OK;

    ls_mutex_lock(&p->lock);
    while (ls_trust_can_remove(c, node) && ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    if (ls_trust_can_remove(c, node)) {
        rc = LS_E_TIMEOUT;
    } else if (!ls_trust_is_removed(c, &node->id)) {
        rc = ls_error_set(err, LS_E_INVAL, "cluster.remove: node %s is a member. Evict it first",
                          LS_UUID_STR(&node->id));
    }
    ls_mutex_unlock(&p->lock);
    return rc;
}

enum ls_rc ls_remove_node(struct ls_provider *p, struct ls_engine *e, const char *value,
                          struct ls_error *err)
{
    int64_t deadline_us = ls_clock_us() + PATIENCE_US;
    struct ls_node_key node;

    LS_TRY(parse_removal(value, &node, err));
    enum ls_rc rc = await_removal(p, &node, 0, err);
    while (rc == LS_E_TIMEOUT && ls_clock_us() < deadline_us) {
        rc = ls_engine_remove(e, &node, err);
        rc = rc != LS_OK ? rc : await_removal(p, &node, ls_clock_us() + REPEAT_US, err);
    }
    return rc != LS_E_TIMEOUT
               ? rc
               : ls_error_set(err, rc,
                              "cluster.remove: the cluster has not confirmed it in time. Check "
                              "that this node has quorum, and try again");
}

/* ---- roles ---- */

/* Asks the cluster to change a member's role, and waits for that. */

#define ROLE_PATIENCE_US                                                                           \
    8000000 /* beside a sole voter, a distant replica must keep pace for 5 s                       \
             */
#define UUID_LENGTH (LS_UUID_STR_SIZE - 1)

static bool parse_role(const char *value, struct ls_uuid *id, bool *replica)
{
    const char *colon = strchr(value, ':');
    char uuid[LS_UUID_STR_SIZE];

    if (colon != value + UUID_LENGTH) {
        return false;
    }
    snprintf(uuid, sizeof(uuid), "%s", value);
    *replica = strcasecmp(colon + 1, "replica") == 0;
    return (*replica || strcasecmp(colon + 1, "voter") == 0) && ls_uuid_parse(uuid, id);
}

static bool has_other_voter(const struct ls_config *c, const struct ls_member *m)
{
    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *other = &c->members[i];

        if (other != m && ls_member_votes_with_data(other) && ls_node_is_full(other->state)) {
            return true;
        }
    }
    return false;
}

/* Why the leader would not do it; NULL: it has, or may. `lock` is held. */
static const char *role_obstacle(const struct ls_provider *p, const struct ls_member *m,
                                 bool replica)
{
    if (atomic_load(&p->state.phase) < LS_PHASE_PRIMARY) {
        return "this node has no quorum";
    }
    if (m == NULL || m->no_data) {
        return "no member with data has that UUID";
    }
    if (m->replica == replica) {
        return NULL;
    }
    if (!replica) {
        return m->state == LS_NODE_SYNCED ? NULL : "that replica is not Synced";
    }
    return has_other_voter(&p->cluster.config, m) ? NULL : "no other voter has data";
}

/* Waits until the deadline for the role. LS_E_TIMEOUT: it may still come. */
static enum ls_rc await_role(struct ls_provider *p, const struct ls_uuid *id, bool replica,
                             int64_t deadline_us, struct ls_error *err)
{
    enum ls_rc rc;

    ls_mutex_lock(&p->lock);
    do {
        const struct ls_member *m = ls_config_find(&p->cluster.config, id);
        const char *why = role_obstacle(p, m, replica);

        rc = why != NULL ? ls_error_set(err, LS_E_INVAL, "cluster.role: %s", why)
             : m != NULL && m->replica == replica ? LS_OK
                                                  : LS_E_TIMEOUT;
    } while (rc == LS_E_TIMEOUT && ls_cond_wait_until(&p->changed, &p->lock, deadline_us));
    ls_mutex_unlock(&p->lock);
    return rc;
}

/* A request is lost with its leader, so it is repeated. */
enum ls_rc ls_role_change(struct ls_provider *p, struct ls_engine *e, const char *value,
                          struct ls_error *err)
{
    int64_t deadline_us = ls_clock_us() + ROLE_PATIENCE_US;
    struct ls_uuid id;
    bool replica;

    if (!parse_role(value, &id, &replica)) {
        return ls_error_set(err, LS_E_INVAL,
                            "cluster.role: '%.100s' is neither UUID:voter nor UUID:replica", value);
    }
    enum ls_rc rc = await_role(p, &id, replica, 0, err);
    while (rc == LS_E_TIMEOUT && ls_clock_us() < deadline_us) {
        rc = ls_engine_set_role(e, &id, replica, err);
        rc = rc == LS_OK ? await_role(p, &id, replica, ls_clock_us() + REPEAT_US, err) : rc;
    }
    return rc != LS_E_TIMEOUT
               ? rc
               : ls_error_set(err, rc, "cluster.role: the cluster has not confirmed it in time. %s",
                              replica ? "Check that the other voters are Synced and are a quorum"
                                      : "Wait until that replica has caught up, and try again");
}

/* ---- sites ---- */

/* Checks an operator's request to move the votes, passes it on, and waits for the result. */

constexpr int64_t WITHDRAW_US = 3'000'000;
constexpr int64_t POLL_US = 20'000;

/* Waits until the deadline while the votes are elsewhere. *member: one in that site; zero: none. */
static bool await_votes(struct ls_provider *p, const char *site, int64_t deadline_us,
                        struct ls_uuid *member)
{
    const struct ls_config *c = &p->cluster.config;

    ls_mutex_lock(&p->lock);
    while (!ls_votes_are_at(c, site) && ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    bool moved = ls_votes_are_at(c, site);
    *member = ls_uuid_zero;
    for (uint32_t i = 0; i < c->count; i++) {
        if (strcmp(c->members[i].site, site) == 0) {
            *member = c->members[i].id;
        }
    }
    ls_mutex_unlock(&p->lock);
    return moved;
}

static enum ls_rc request_switch(struct ls_engine *e, const char *site,
                                 const struct ls_uuid *member, struct ls_error *err)
{
    struct ls_engine_stats stats;

    ls_engine_get_stats(e, &stats);
    if (!stats.primary) {
        return ls_error_set(err, LS_E_NOT_PRIMARY,
                            "cluster.site: this node is not in a primary component");
    }
    if (ls_uuid_is_zero(member)) {
        return ls_error_set(err, LS_E_INVAL, "cluster.site: no member is in site %s",
                            ls_site_name(site));
    }
    return ls_engine_switch_site(e, member, err);
}

/* Says that the votes have not moved only when the request can no longer take effect. */
static enum ls_rc withdraw_switch(struct ls_provider *p, struct ls_engine *e, const char *site,
                                  struct ls_error *err)
{
    int64_t deadline_us = ls_clock_us() + WITHDRAW_US;
    const char *name = ls_site_name(site);
    struct ls_engine_stats stats;
    struct ls_uuid member;

    ls_engine_get_stats(e, &stats);
    uint64_t before = stats.switch_withdrawals;
    enum ls_rc rc = ls_engine_switch_site(e, &ls_uuid_zero, err);

    while (rc == LS_OK && ls_clock_us() < deadline_us) {
        if (await_votes(p, site, ls_clock_us() + POLL_US, &member)) {
            return LS_OK;
        }
        ls_engine_get_stats(e, &stats);
        if (stats.primary && stats.switch_withdrawals > before && stats.switching_to[0] == '\0' &&
            strcmp(stats.primary_site, name) != 0) {
            return ls_error_set(err, LS_E_TIMEOUT,
                                "cluster.site: the votes have not moved to site %s in time. More "
                                "than half of its nodes must be connected and keep up. See "
                                "'lockstepctl switchover --site %s'",
                                name, name);
        }
    }
    return ls_error_set(err, LS_E_TIMEOUT,
                        "cluster.site: the switchover to site %s is not decided yet, and the votes "
                        "may still move. See 'lockstepctl switchover --site %s'",
                        name, name);
}

/* A request is lost with its leader, and lapses while the site is not ready, so it is repeated. */
enum ls_rc ls_site_switch(struct ls_provider *p, struct ls_engine *e, const char *value,
                          struct ls_error *err)
{
    int64_t deadline_us = ls_clock_us() + PATIENCE_US, until_us = 0;
    char site[LS_SITE_SIZE];
    struct ls_uuid member;

    if (value[0] == '\0' || !ls_site_parse(value, site)) {
        return ls_error_set(err, LS_E_INVAL, "cluster.site: '%.100s' is no name of a site", value);
    }
    while (!await_votes(p, site, until_us, &member)) {
        if (ls_clock_us() > deadline_us) {
            return withdraw_switch(p, e, site, err);
        }
        LS_TRY(request_switch(e, site, &member, err));
        until_us = ls_clock_us() + REPEAT_US;
    }
    return LS_OK;
}

enum ls_rc ls_site_take_over(struct ls_provider *p, struct ls_engine *e, const char *value,
                             struct ls_error *err)
{
    char site[LS_SITE_SIZE];

    if (value[0] == '\0' || !ls_site_parse(value, site) || strcmp(site, p->settings.site) != 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "cluster.take_over: this node is in site %s, not in '%.100s'",
                            ls_site_name(p->settings.site), value);
    }
    return ls_engine_take_over(e, err);
}
