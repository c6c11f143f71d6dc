/* lockstepctl restart. */
#include "plugin/ctl/host/restart.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/host/drain.h"
#include "plugin/ctl/host/machine.h"

static struct ls_restart wanted;

static const struct ls_ctl_option options[] = {
    {"timeout", "TIME",
     "How long to wait before the restart begins. Default: as long as another node has the restart "
     "lock, and 1 min while the cluster cannot do without this node.",
     .duration_us = &wanted.timeout_us},
    {"drain-timeout", "TIME",
     "How long clients get to leave, and then once more to end their transactions. Default: 30 s.",
     .duration_us = &wanted.drain_us},
    {"force", NULL,
     "Go on although the cluster cannot do without the node, or clients are in a transaction. The "
     "command still waits for the restart lock.",
     .flag = &wanted.force},
    LS_SETUP_START_OPTION,
    LS_SETUP_STOP_OPTION,
    {0}};

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();
    enum ls_ctl_exit code = ls_restart_node(n, &wanted);

    if (code == LS_CTL_OK) {
        json_auto_t *files = ls_drain_files(n);
        const char *file = json_string_value(json_array_get(files, 0));
        bool drained = ls_drain_file_counts(n, file);

        if (!ls_ctl_common.dry_run) {
            ls_ctl_say(LS_CTL_GOOD, "%s is restarted and Synced, and %s.", n->name,
                       drained ? "stays drained, as it was" : "back in rotation");
        }
        ls_ctl_print_json(json_pack("{s:o, s:b, s:b, s:b}", "node", ls_ctl_json_text(n->name),
                                    "restarted", !ls_ctl_common.dry_run, "drained", drained,
                                    "dry_run", ls_ctl_common.dry_run));
    }
    return code;
}

const struct ls_ctl_command ls_ctl_restart_command = {
    .name = "restart",
    .summary = "Restart this node without an outage",
    .description = "Run it as root on the node. The command takes the cluster's restart lock, "
                   "drains the node, and restarts its server. When the node is `Synced` and votes "
                   "again, the command undrains it. If you start it on several nodes at once, they "
                   "restart one at a time, and the writer goes last. A node that was drained "
                   "before stays drained, and a stopped node is started.\n\n"
                   "Unless you give `--start-command`, the command first checks the option files, "
                   "and refuses if the server would not start with them.\n\n"
                   "It waits until the cluster can do without this node. The node must not be a "
                   "donor, and another node must be `Synced` and not drained. If a further node is "
                   "missing or not `Synced`, the remaining nodes must be a majority of all nodes. "
                   "A replica can always restart, and needs no lock.\n\n"
                   "Connections through a proxy's write port end as they do in a `switchover`. "
                   "After `--drain-timeout`, the command closes the other connections, each "
                   "between two transactions. If a transaction is still open after twice that "
                   "time, the command exits with 1, and does not restart the node.\n\n"
                   "The restart lock never expires, so a node that fails to start keeps the other "
                   "nodes from restarting. Repeat the command on that node, or release the lock "
                   "with `undrain` or `remove`.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
