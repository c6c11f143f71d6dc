/* Reaches every node of the view; see nodes.h. */
#include "plugin/ctl/alter/nodes.h"

#include <string.h>

#define ADVICE                                                                                     \
    "Use an account that all nodes accept over TCP, and --node if their addresses are not those "  \
    "of wsrep_incoming_addresses"

/* An arbitrator has an empty address. */
static size_t count_data_nodes(const struct ls_ctl_node *n)
{
    size_t count = 0;

    for (const char *at = ls_ctl_status(n, "wsrep_incoming_addresses"); *at != '\0';) {
        size_t size = strcspn(at, ",");
        count += size > 0;
        at += size + (at[size] == ',');
    }
    return count;
}

bool ls_alter_nodes_is_member(const struct ls_ctl_cluster *c, size_t index)
{
    const struct ls_ctl_node *n = c->nodes[index];
    const char *state = ls_ctl_status(c->nodes[0], "wsrep_cluster_state_uuid");
    bool member = n->mysql != NULL && ls_ctl_status_is(n, "wsrep_cluster_status", "Primary") &&
                  ls_ctl_status_is(n, "wsrep_cluster_state_uuid", state);

    for (size_t i = 0; member && i < index; i++) { /* two addresses may lead to one node */
        member =
            c->nodes[i]->mysql == NULL || !ls_ctl_status_is(c->nodes[i], "wsrep_gcomm_uuid",
                                                            ls_ctl_status(n, "wsrep_gcomm_uuid"));
    }
    return member;
}

bool ls_alter_nodes_refresh(struct ls_alter_run *r)
{
    if (!ls_alter_catch_up(r)) {
        return false;
    }
    ls_ctl_cluster_refresh(&r->cluster);
    if (r->node->mysql == NULL || mysql_thread_id(r->node->mysql) != r->session) {
        ls_ctl_disconnect(r->node); /* a new session lacks the run's settings */
        return ls_alter_stop(r, LS_ALTER_CUT_OFF, "lost the connection to %s", r->node->name);
    }
    return true;
}

bool ls_alter_nodes_reach(struct ls_alter_run *r, enum ls_alter_end end, int64_t *view)
{
    struct ls_ctl_cluster *c = &r->cluster;
    const struct ls_ctl_node *missing = NULL;
    size_t reached = 0;

    if (!ls_alter_nodes_refresh(r)) {
        return false;
    }
    *view = ls_ctl_status_number(r->node, "wsrep_cluster_conf_id", -1);
    for (size_t i = 0; i < c->count; i++) {
        reached += ls_alter_nodes_is_member(c, i);
        missing = c->nodes[i]->mysql == NULL ? c->nodes[i] : missing;
    }
    if (reached >= count_data_nodes(r->node)) {
        return true;
    }
    return missing != NULL
               ? ls_alter_stop(r, end, "every node must be asked, but %s cannot: %s. " ADVICE,
                               missing->name, missing->error)
               : ls_alter_stop(r, end, "every node must be asked, but only %zu of %zu can. " ADVICE,
                               reached, count_data_nodes(r->node));
}

bool ls_alter_nodes_each(struct ls_alter_run *r, bool (*fn)(struct ls_alter_run *r, void *ctx),
                         void *ctx)
{
    struct ls_ctl_node *first = r->node;
    bool ok = true;

    for (size_t i = 0; ok && i < r->cluster.count; i++) {
        struct ls_ctl_node *n = r->cluster.nodes[i];
        int64_t timeout_us = n->timeout_us;
        if (n != first && !ls_alter_nodes_is_member(&r->cluster, i)) {
            continue;
        }
        r->node = n;
        n->timeout_us = 0;
        ok = ls_alter_catch_up(r) && fn(r, ctx);
        n->timeout_us = timeout_us;
    }
    r->node = first;
    return ok;
}
