/* lockstepctl restart. */
#include "plugin/ctl/host/restart.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/host/drain.h"
#include "plugin/ctl/host/machine.h"

static struct ls_restart wanted;

static const struct ls_ctl_option options[] = {
    {"timeout", "TIME",
     "How long to wait before the restart begins. Default: as long as another node holds the "
     "restart lock, and 1 min while the cluster cannot spare this one.",
     .duration_us = &wanted.timeout_us},
    {"drain-timeout", "TIME",
     "How long clients get to leave, and then once more to end their transactions. Default: 30 s.",
     .duration_us = &wanted.drain_us},
    {"force", NULL,
     "Go on although the cluster cannot spare the node, or clients are in a transaction. It still "
     "waits for the restart lock.",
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
    .description =
        "Acquires the cluster's restart lock, drains the node, restarts its server, waits until it "
        "is `Synced` and votes, and undrains it. Run it as root on the node. Started on several "
        "nodes at once, it restarts them one at a time, and the writer last. A drained node stays "
        "drained, and a stopped one is started.\n\n"
        "Without `--start-command`, it first tries the option files, and refuses if the server "
        "would.\n\n"
        "The cluster can spare a node that is no donor, if another is `Synced` and in rotation. "
        "While a further node is missing or not `Synced`, the rest must be a majority of all. A "
        "replica can always be spared, and needs no lock.\n\n"
        "The connections of a proxy's write port end as in a `switchover`. Other connections are "
        "closed between two transactions after `--drain-timeout`. If a transaction outlasts it "
        "twice, the command exits with 1 and does not restart.\n\n"
        "The restart lock never expires, so a node that fails to start keeps the other nodes from "
        "restarting. Repeat the command there, or release the lock with `undrain` or `remove`.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
