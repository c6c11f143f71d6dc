/* lockstepctl follow: replaces the local node's data by those of the cluster that runs at its
 * members' addresses (rule 74).
 *
 * The command only leaves a mark. The provider replaces the data when a primary component has
 * admitted the node, so they stay as they are if there is none. */
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/server.h"
#include "plugin/ctl/host/service.h"
#include "sst/state/files.h"
#include "wsrep/os/file.h"

#include <inttypes.h>

static const struct ls_ctl_option options[] = {LS_SETUP_START_OPTION, LS_SETUP_STOP_OPTION, {0}};

static void show_plan(const json_t *position, bool restarts)
{
    const char *name = ls_ctl_json_get(position, "node");

    ls_ctl_say(LS_CTL_PLAIN,
               "Plan: %s %s join the primary component that runs at its cluster's addresses.",
               restarts ? "restart the server, and let" : "let", name);
    ls_ctl_say(LS_CTL_WARN,
               "An SST then replaces its databases. It has commits of cluster %s up to seqno "
               "%" PRId64 ", and those that the running cluster lacks will be lost.",
               ls_ctl_json_get(position, "cluster_uuid"),
               ls_ctl_json_number(position, "seqno", -1));
}

/* A server that takes SQL cannot receive an SST. One that waits in its start finds the mark. */
static enum ls_rc carry_out(struct ls_ctl_node *n, const char *datadir, struct ls_error *err)
{
    if (n->mysql != NULL) {
        ls_ctl_disconnect(n);
        LS_TRY(ls_local_server_stop(err));
    }
    LS_TRY(ls_ctl_leave_mark(datadir, LS_MARK_GIVEN_UP, err));
    return ls_local_server_start(n, err);
}

/* Connects n if it can. */
static enum ls_ctl_exit check_server(struct ls_ctl_node *n)
{
    if (ls_ctl_connect(n) && n->provider != LS_CTL_LOCKSTEP) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "This server is not a Lockstep node. Nothing was changed");
    }
    if (ls_ctl_login_refused(n)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", n->error);
    }
    if (ls_ctl_has_status(n) && ls_ctl_has_quorum(n)) {
        return ls_ctl_fail(
            LS_CTL_REFUSED,
            "This node is in a primary component, and nothing was changed. To "
            "discard that cluster, stop all its nodes, and repeat the command on each");
    }
    return LS_CTL_OK;
}

static enum ls_ctl_exit follow(struct ls_ctl_node *n, const char *datadir, const json_t *position)
{
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err;

    show_plan(position, n->mysql != NULL);
    if (!ls_ctl_confirm(&code, "Discard the data of %s?", ls_ctl_json_get(position, "node"))) {
        return code;
    }
    LS_TRY(check_server(n)); /* the question may have stood for long */
    const enum ls_rc rc = carry_out(n, datadir, &err);
    LS_AUTO char *dir = ls_ctl_state_dir(datadir);
    LS_AUTO char *mark = ls_ctl_format("%s/%s", dir, ls_state_file_of_mark(LS_MARK_GIVEN_UP)->name);

    if (rc == LS_E_TIMEOUT) {
        return ls_ctl_fail(LS_CTL_PROBLEM,
                           "%s. It still has its data. To keep them, stop the server and remove %s",
                           err.text, mark);
    }
    if (rc != LS_OK) {
        if (ls_file_exists(mark)) {
            ls_ctl_warn("The node still discards its data, also at its next start. To keep them, "
                        "stop the server and remove %s",
                        mark);
        }
        return ls_setup_failed(&err);
    }
    const char *cluster = ls_ctl_status(n, "wsrep_cluster_state_uuid");
    json_auto_t *result =
        json_pack("{s:O, s:s}", "node", json_object_get(position, "node"), "cluster_uuid", cluster);
    ls_ctl_say(LS_CTL_GOOD, "%s is Synced in cluster %s.", n->name, cluster);
    ls_ctl_print_json(result);
    return LS_CTL_OK;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();
    LS_AUTO char *datadir = ls_ctl_default_datadir();
    struct ls_error err;

    LS_TRY(ls_local_server_need_local(n));
    LS_TRY(check_server(n));
    json_auto_t *position = ls_ctl_position_read(datadir, &err);
    if (position == NULL) {
        return ls_ctl_fail(LS_CTL_FAILED, "Cannot read the position: %s", err.text);
    }
    if (ls_ctl_json_get(position, "cluster_uuid")[0] == '\0') {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "%s has no data of a cluster, and nothing was changed. Such a node "
                           "joins when it is started normally",
                           datadir);
    }
    return follow(n, datadir, position);
}

const struct ls_ctl_command ls_ctl_follow_command = {
    .name = "follow",
    .summary = "Replace this node's data by those of a restored cluster",
    .description =
        "Suppose that you have restored one node from a backup, and bootstrapped it. The other "
        "nodes then wait or exit, because the new cluster lacks their commits. Run this command on "
        "each of them. It shows what the node has, and asks. The node then joins the restored "
        "cluster by SST, and its own commits are lost.\n\n"
        "The command starts or restarts the server if necessary, and returns when the node is "
        "`Synced`. It refuses a node that is in a primary component. If only the node's own "
        "cluster is running, the node returns to that one, and keeps its data.\n\n"
        "The JSON has `node` and `cluster_uuid`.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
