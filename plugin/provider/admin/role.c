/* Asks the cluster to change a member's role, and waits for that. */
#include "plugin/provider/admin/role.h"

#include "plugin/provider/node/node.h"

#include "wsrep/os/clock.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#define PATIENCE_US 8000000 /* beside a sole voter, a distant replica must keep pace for 5 s */
#define REPEAT_US 500000
#define UUID_LENGTH (LS_UUID_STR_SIZE - 1)

static bool parse(const char *value, struct ls_uuid *id, bool *replica)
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
static const char *obstacle(const struct ls_provider *p, const struct ls_member *m, bool replica)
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
        const char *why = obstacle(p, m, replica);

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
    int64_t deadline_us = ls_clock_us() + PATIENCE_US;
    struct ls_uuid id;
    bool replica;

    if (!parse(value, &id, &replica)) {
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
