/* lockstepctl position: prints what a node's files say. */
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/host/node_files.h"

#include <inttypes.h>

static void print_log(const json_t *log)
{
    int64_t base = ls_ctl_json_number(log, "base_seqno", 0),
            last = ls_ctl_json_number(log, "seqno", 0);

    if (!json_is_object(log)) {
        ls_ctl_say(LS_CTL_PLAIN, "Write-set log:  none");
        return;
    }
    ls_ctl_say(LS_CTL_PLAIN,
               "Write-set log:  after seqno %" PRId64 " up to %" PRId64 " (epoch %" PRId64
               ", term %" PRId64 ")",
               base, last, ls_ctl_json_number(log, "epoch", 0), ls_ctl_json_number(log, "term", 0));
}

static void print_grastate(const json_t *g)
{
    const char *uuid = ls_ctl_json_get(g, "uuid");

    if (!json_is_object(g)) {
        ls_ctl_say(LS_CTL_PLAIN, "grastate.dat:   missing or corrupt");
        return;
    }
    ls_ctl_say(LS_CTL_PLAIN, "grastate.dat:   %s:%" PRId64 ", safe_to_bootstrap: %d",
               uuid[0] != '\0' ? uuid : "no UUID", ls_ctl_json_number(g, "seqno", -1),
               ls_ctl_json_true(g, "safe_to_bootstrap"));
}

static void print_position(const json_t *p)
{
    int64_t seqno = ls_ctl_json_number(p, "seqno", -1);
    const json_t *item;
    size_t i;

    ls_ctl_say(LS_CTL_PLAIN, "Node:           %s (%s)", ls_ctl_json_get(p, "node"),
               ls_ctl_json_true(p, "running") ? "running" : "stopped");
    ls_ctl_put(LS_CTL_PLAIN, "Position:       ");
    if (seqno >= 0) {
        ls_ctl_say(LS_CTL_BOLD, "%s:%" PRId64, ls_ctl_json_get(p, "cluster_uuid"), seqno);
    } else {
        ls_ctl_say(LS_CTL_WARN, "unknown");
    }
    print_log(json_object_get(p, "log"));
    print_grastate(json_object_get(p, "grastate"));
    ls_ctl_put(LS_CTL_PLAIN, "Last members:   ");
    json_array_foreach(json_object_get(p, "members"), i, item)
    {
        ls_ctl_put(LS_CTL_PLAIN, "%s%s%s", i > 0 ? ", " : "", ls_ctl_json_get(item, "name"),
                   ls_ctl_member_is_arbitrator(item) ? " (arbitrator)" : "");
    }
    ls_ctl_say(LS_CTL_PLAIN, "%s", i == 0 ? "unknown" : "");
    json_array_foreach(json_object_get(p, "problems"), i, item)
    {
        ls_ctl_say(LS_CTL_BAD, "Do not bootstrap from this node: %s.", json_string_value(item));
    }
    json_array_foreach(json_object_get(p, "notes"), i, item)
    {
        ls_ctl_say(LS_CTL_WARN, "Note: %s.", json_string_value(item));
    }
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO char *datadir =
        arguments->count > 0 ? ls_ctl_format("%s", arguments->items[0]) : ls_ctl_default_datadir();
    struct ls_error err = {};
    json_t *position = ls_ctl_position_read(datadir, &err);
    bool usable = ls_ctl_json_true(position, "usable");

    if (position == NULL) {
        return ls_ctl_fail(LS_CTL_FAILED, "Cannot read the position: %s", err.text);
    }
    print_position(position);
    ls_ctl_print_json(position);
    return usable ? LS_CTL_OK : LS_CTL_PROBLEM;
}

const struct ls_ctl_command ls_ctl_position_command = {
    .name = "position",
    .arguments = "[DATADIR]",
    .max_arguments = 1,
    .summary = "Read a stopped node's position from its files",
    .description = "The command reads `grastate.dat`, the identity file and the write-set log, and "
                   "changes nothing. It prints the position from which a bootstrap of this node "
                   "would continue. That is normally the end of the log, which can be ahead of "
                   "InnoDB. The command also works while the server is waiting for a quorum. It "
                   "takes `datadir`, `gcache.dir` and `log.key_file` from the option files.\n\n"
                   "It exits with 1 if you must not bootstrap this node.\n\n"
                   "The JSON has `node`, `running`, `cluster_uuid`, `seqno` (-1 if unknown), "
                   "`usable`, `may_differ`, `problems`, `notes`, `log`, `grastate`, `members`, "
                   "`tiebreaker` and `peer_addresses`.",
    .run = run,
};
