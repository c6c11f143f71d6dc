/* Reaches every node of the view; see nodes.h. */
#include "plugin/ctl/cmd/alter/nodes.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/compare/known_differences.h"
#include "wsrep/os/thread.h"

#include <stdlib.h>
#include <string.h>

#define POLL_US 100000
#define REPORT_POLLS 100
#define REPLICA_US 2500000 /* members report once a second */

#define ADVICE                                                                                     \
    "Use an account that all nodes accept over TCP, and --node if their addresses are not those "  \
    "of wsrep_incoming_addresses"

/* The members with data, but for replicas: they only follow the log. */
static size_t count_data_nodes(const struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    size_t count = 0;

    LS_EACH_MEMBER (m, &members) {
        count += !m->arbitrator && !m->replica;
    }
    return count;
}

static bool names_replica(const struct ls_ctl_node *n, const char *name)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    bool found = false;

    LS_EACH_MEMBER (m, &members) {
        found = found || (m->replica && strcmp(m->name, name) == 0);
    }
    return found;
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

static size_t count_reached(const struct ls_ctl_cluster *c)
{
    size_t reached = 0;

    for (size_t i = 0; i < c->count; i++) {
        reached += ls_alter_nodes_is_member(c, i);
    }
    return reached;
}

bool ls_alter_nodes_has_all(const struct ls_alter_run *r)
{
    return count_reached(&r->cluster) >= count_data_nodes(r->node);
}

bool ls_alter_nodes_need_all(struct ls_alter_run *r, enum ls_alter_end end)
{
    const struct ls_ctl_cluster *c = &r->cluster;

    for (size_t i = 0; i < c->count && !ls_alter_nodes_has_all(r); i++) {
        if (c->nodes[i]->mysql == NULL) {
            return ls_alter_stop(
                r, end, "this command must query every node, but cannot query %s: %s. " ADVICE,
                c->nodes[i]->name, c->nodes[i]->error);
        }
    }
    return ls_alter_nodes_has_all(r) ||
           ls_alter_stop(r, end,
                         "this command must query every node, but reaches only %zu of %zu. " ADVICE,
                         count_reached(c), count_data_nodes(r->node));
}

static int64_t compared_upto(const struct ls_ctl_node *n)
{
    return ls_ctl_status_number(n, "lockstep_ddl_compared", 0);
}

bool ls_alter_nodes_reach(struct ls_alter_run *r, enum ls_alter_end end)
{
    return ls_alter_nodes_refresh(r) &&
           (compared_upto(r->node) > 0 || ls_alter_nodes_need_all(r, end));
}

static bool is_ours(const struct ls_alter_run *r, const json_t *difference, bool only_triggers)
{
    const char *name = ls_ctl_json_get(difference, "name");

    return (!only_triggers || ls_ctl_json_is(difference, "kind", "triggers")) &&
           ls_ctl_json_is(difference, "schema", r->db) &&
           (strcmp(name, r->table) == 0 || strncmp(name, r->prefix, strlen(r->prefix)) == 0);
}

/* The list holds only the first few. */
static bool check_differences(struct ls_alter_run *r, enum ls_alter_end end, bool only_triggers)
{
    json_auto_t *all = ls_ctl_status_json(r->node, "lockstep_ddl_differences");
    int64_t count = ls_ctl_status_number(r->node, "lockstep_ddl_difference_count", -1);
    bool ok = true;

    for (size_t i = 0; ok && i < json_array_size(all); i++) {
        const json_t *d = json_array_get(all, i);
        ok = !is_ours(r, d, only_triggers) || names_replica(r->node, ls_ctl_json_get(d, "node")) ||
             ls_alter_stop(r, end, "the nodes differ: %s on %s. See that node's error log",
                           ls_ctl_json_get(d, "object"), ls_ctl_json_get(d, "node"));
    }
    return ok && (count == (int64_t)json_array_size(all) ||
                  ls_alter_stop(r, end,
                                "the nodes differ in too many definitions to tell whether the "
                                "table's is among them; see lockstepctl status"));
}

bool ls_alter_nodes_may_copy(struct ls_alter_run *r)
{
    json_auto_t *known = ls_ctl_job(r->node, "differences");

    return !ls_ctl_json_is(ls_verify_known_table(known, r->db, r->table), "differs", "rows") ||
           REFUSE(r, "the table's rows are known to differ between the nodes, and a copy would "
                     "keep only this node's. Run 'lockstepctl repair' on it first");
}

static bool await_comparison(struct ls_alter_run *r, enum ls_alter_end end, bool only_triggers)
{
    if (ls_alter_nodes_has_all(r)) {
        return true;
    }
    if (!ls_alter_nodes_refresh(r)) {
        return false;
    }
    int64_t seqno = ls_ctl_status_number(r->node, "wsrep_last_committed", INT64_MAX);
    for (int polls = 1; compared_upto(r->node) < seqno; polls++) {
        if (compared_upto(r->node) == 0) {
            return only_triggers || ls_alter_nodes_need_all(r, end);
        }
        if (polls == REPORT_POLLS) {
            ls_ctl_warn("waiting until all nodes have compared their definitions; see lockstepctl "
                        "status");
        }
        ls_thread_sleep(POLL_US);
        if ((!only_triggers || polls > REPORT_POLLS) && !ls_alter_sleep(r, 0)) {
            return false;
        }
        if (!ls_ctl_refresh(r->node)) {
            return ls_alter_failed(r, "read the comparison of the nodes");
        }
    }
    return check_differences(r, end, only_triggers);
}

bool ls_alter_nodes_agree(struct ls_alter_run *r)
{
    return await_comparison(r, LS_ALTER_IMPOSSIBLE, false);
}

bool ls_alter_nodes_agree_on_triggers(struct ls_alter_run *r)
{
    return await_comparison(r, LS_ALTER_CUT_OFF, true);
}

bool ls_alter_nodes_is_connected(const struct ls_ctl_cluster *c, const char *uuid)
{
    LS_EACH_NODE (n, c) {
        if (n->mysql != NULL && ls_ctl_status_is(n, "wsrep_gcomm_uuid", uuid)) {
            return true;
        }
    }
    return false;
}

static char *find_unseen_replica(const struct ls_alter_run *r)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(r->node);

    LS_EACH_MEMBER (m, &members) {
        if (!m->arbitrator && !m->replica && !ls_alter_nodes_is_connected(&r->cluster, m->uuid) &&
            (!m->no_replica || m->stale)) {
            return ls_ctl_format("%s", m->name);
        }
    }
    return NULL;
}

char *ls_alter_nodes_unseen_replica(struct ls_alter_run *r)
{
    char *name = ls_alter_nodes_has_all(r) ? NULL : find_unseen_replica(r);
    struct ls_wait wait = ls_wait_begin(REPLICA_US, POLL_US);

    while (name != NULL && ls_wait_for_node(&wait, r->node)) {
        free(name);
        name = find_unseen_replica(r);
    }
    if (wait.end == LS_E_INTERRUPTED) {
        ls_alter_stop(r, LS_ALTER_STOPPED, "interrupted");
    }
    return name;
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
