/* lockstepctl drain and undrain. */
#include "plugin/ctl/host/drain.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/clients.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/fenced.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/restart_turn.h"
#include "plugin/ctl/cluster/wait.h"
#include "wsrep/os/process.h"

/* A node that starts with an empty file does not show its drain in wsrep_local_state. */
#define NOTE "Drained by 'lockstepctl drain'. Run 'lockstepctl undrain'.\n"
constexpr int64_t POLL_US = 200'000;
constexpr int64_t REPORT_US = 3'000'000; /* members report once a second whether they are drained */

static int64_t timeout_us = 30000000;
static struct ls_ctl_list extra_files;
static bool close_rest;

#define FILE_OPTION                                                                                \
    {"file", "FILE",                                                                               \
     "The `disabled-file` of `lockstep-health`, if it is not `writer.disabled_file`.",             \
     .list = &extra_files}

static const struct ls_ctl_option drain_options[] = {
    {"timeout", "TIME", "How long to wait for clients to leave; 0: not at all. Default: 30 s.",
     .duration_us = &timeout_us},
    {"close", NULL,
     "After the wait, close the remaining connections, each between two transactions. Those of a "
     "proxy's write port are closed as soon as the writer has moved.",
     .flag = &close_rest},
    FILE_OPTION,
    {0}};
static const struct ls_ctl_option undrain_options[] = {FILE_OPTION, {0}};

/* NULL after printing why the node cannot be drained from here. */
static json_t *find_files(struct ls_ctl_node *n)
{
    const char *host;
    json_t *files;

    if (!ls_ctl_connect(n)) {
        if (ls_ctl_login_refused(n) || !ls_ctl_is_configured(n)) {
            (void)ls_ctl_fail(LS_CTL_FAILED, "%s", n->error);
            return NULL;
        }
        ls_ctl_warn("Going by the option files: %s", n->error);
    }
    host = ls_ctl_variable(n, "hostname");
    if (!ls_ctl_is_local(n) && !ls_process_host_is(host)) {
        (void)ls_ctl_fail(LS_CTL_FAILED,
                          "%s runs on %s, and its disabled file is there. Run the command there",
                          n->name, host);
        return NULL;
    }
    files = ls_drain_files(n);
    for (size_t i = 0; i < extra_files.count; i++) {
        ls_drain_add_file(files, extra_files.items[i]);
    }
    if (json_array_size(files) == 0) {
        (void)ls_ctl_fail(LS_CTL_FAILED,
                          "writer.disabled_file of %s is empty. Set it, or give --file", n->name);
        json_decref(files);
        return NULL;
    }
    return files;
}

/* In a rolling restart, the previous node was undrained a moment ago. */
static bool is_last_in_rotation(struct ls_ctl_node *n)
{
    struct ls_wait wait = ls_wait_begin(REPORT_US, POLL_US);

    while (n->mysql != NULL && ls_ctl_has_quorum(n) && !ls_restart_another_serves(n)) {
        if (!ls_wait_for_node(&wait, n)) {
            return true;
        }
    }
    return false;
}

static json_t *result(const struct ls_ctl_node *n, const json_t *files, bool drained)
{
    json_t *paths = json_array(), *file;
    size_t i;

    json_array_foreach(files, i, file)
    {
        json_array_append_new(paths, ls_ctl_json_text(json_string_value(file)));
    }
    return json_pack("{s:o, s:b, s:b, s:o}", "node", ls_ctl_json_text(n->name), "drained", drained,
                     "dry_run", ls_ctl_common.dry_run, "files", paths);
}

static enum ls_ctl_exit drain(struct ls_ctl_node *n, const json_t *files)
{
    bool drained = ls_drain_file_counts(n, json_string_value(json_array_get(files, 0)));
    bool last = is_last_in_rotation(n);
    struct ls_clients left = {};
    enum ls_ctl_exit code;
    json_t *o;

    if (last && !drained) {
        ls_ctl_warn("No other node is Synced and in rotation: clients will have no node to use");
        if (!ls_ctl_common.dry_run && !ls_ctl_confirm(&code, "Drain %s all the same?", n->name)) {
            return code;
        }
    }
    code = ls_drain_begin(n, files, NOTE);
    if (code != LS_CTL_OK) {
        return code;
    }
    o = result(n, files, drained || !ls_ctl_common.dry_run);
    /* The plugin's endpoint starts with the server. */
    bool unheeded = n->mysql != NULL && !ls_drain_is_heeded(n, files);
    if (n->mysql != NULL) {
        json_object_set_new(o, "health_endpoint", json_boolean(!unheeded));
    }
    if (n->mysql != NULL && (timeout_us > 0 || close_rest) && !ls_ctl_common.dry_run) {
        struct ls_clients_wait wait = {timeout_us, .until_quiet = close_rest && !unheeded,
                                       .close = close_rest, .last = last, .files = files};

        code = ls_clients_await(n, &wait, &left);
        if (code == LS_CTL_OK && left.cut > 0) {
            code = ls_ctl_fail(LS_CTL_PROBLEM, "%s is drained, but not all transactions could end",
                               n->name);
        }
        if (code != LS_CTL_FAILED) {
            json_object_set_new(o, "clients", json_integer(left.connected));
            json_object_set_new(o, "busy_clients", json_integer(left.busy));
        }
    }
    if (code == LS_CTL_OK && !ls_ctl_common.dry_run && unheeded) {
        ls_ctl_say(LS_CTL_WARN, "%s is marked as drained, but may still get clients.", n->name);
    } else if (code == LS_CTL_OK && !ls_ctl_common.dry_run) {
        ls_ctl_say(LS_CTL_GOOD, "%s is drained.", n->mysql != NULL ? n->name : "The node");
    }
    ls_ctl_print_json(o);
    return code;
}

static enum ls_ctl_exit undrain(struct ls_ctl_node *n, const json_t *files)
{
    LS_TRY(ls_drain_end(n, files));
    if (n->mysql != NULL && !ls_ctl_common.dry_run && ls_restart_turn(n, NULL) >= LS_TURN_OURS) {
        if (!ls_restart_end_turn(n)) {
            return ls_ctl_fail(LS_CTL_FAILED, "%s still holds the restart lock: %s", n->name,
                               n->error);
        }
        ls_ctl_say(LS_CTL_PLAIN, "Released the restart lock of an unfinished restart.");
    }
    if (ls_ctl_rejects_queries(n)) {
        ls_ctl_warn("%s stays out of rotation while wsrep_reject_queries is %s", n->name,
                    ls_ctl_variable(n, "wsrep_reject_queries"));
    } else if (!ls_ctl_common.dry_run && ls_ctl_is_synced(n)) {
        ls_ctl_say(LS_CTL_GOOD, "%s is back in rotation.", n->name);
    } else if (!ls_ctl_common.dry_run) {
        ls_ctl_say(LS_CTL_PLAIN, "The node returns to rotation once it is Synced.");
    }
    ls_ctl_print_json(
        result(n, files, ls_drain_file_counts(n, json_string_value(json_array_get(files, 0)))));
    return LS_CTL_OK;
}

static enum ls_ctl_exit on_local_node(enum ls_ctl_exit (*fn)(struct ls_ctl_node *, const json_t *))
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();
    json_auto_t *files = find_files(n);

    return files != NULL && !ls_ctl_interrupted() ? fn(n, files) : LS_CTL_FAILED;
}

static enum ls_ctl_exit run_drain(const struct ls_ctl_list *arguments)
{
    return on_local_node(drain);
}

static enum ls_ctl_exit run_undrain(const struct ls_ctl_list *arguments)
{
    return on_local_node(undrain);
}

const struct ls_ctl_command ls_ctl_drain_command = {
    .name = "drain",
    .summary = "Take this node out of the load balancers' rotation",
    .description = "Run it on the node. The command creates the file that marks the node as "
                   "disabled, so its health checks fail. If it was the writer, another node takes "
                   "that role. The node keeps replicating and voting, and stays drained after a "
                   "restart. The command asks first only if no other node is left for the load "
                   "balancers. It warns if the node has no health endpoint.\n\n"
                   "It then waits until no client is connected over TCP, for which the account "
                   "needs `PROCESS`. It exits with 1 if a statement or a transaction is still open "
                   "at the time-out.\n\n"
                   "A proxy normally cuts the connections to a former writer after 5 s. If a "
                   "transaction of the proxy's write port is still open then, the command lets it "
                   "run until the time-out, and closes that port's other connections. The proxy "
                   "still cuts what is left at the time-out, and any client that is never idle and "
                   "commits no write. In both cases the command exits with 1.",
    .options = drain_options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run_drain,
};

const struct ls_ctl_command ls_ctl_undrain_command = {
    .name = "undrain",
    .summary = "Put this node back into rotation",
    .description = "The command removes the file that marks the node as disabled. The node passes "
                   "its health checks again once it is `Synced`. The command also releases the "
                   "restart lock of an unfinished `restart`.",
    .options = undrain_options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run_undrain,
};
