/* Asks the cluster to forget or remove a node, and waits for that. */
#include "plugin/provider/admin/forget.h"

#include "plugin/provider/node/node.h"

#include "gcomm/core/expected.h"
#include "gcomm/core/trust.h"
#include "wsrep/os/clock.h"

#include <string.h>

#define PATIENCE_US 5000000
#define REPEAT_US 500000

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
        enum ls_rc rc = ls_engine_forget(e, &id, err);

        if (rc != LS_OK) {
            return rc;
        }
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
    enum ls_rc rc = parse_removal(value, &node, err);

    rc = rc != LS_OK ? rc : await_removal(p, &node, 0, err);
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
