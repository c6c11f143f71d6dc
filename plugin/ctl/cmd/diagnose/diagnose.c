/* lockstepctl diagnose: says what clients wait for now, on all nodes. */
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cmd/diagnose/blockers.h"
#include "plugin/ctl/cmd/diagnose/calm.h"
#include "plugin/ctl/cmd/diagnose/gather.h"
#include "plugin/ctl/cmd/diagnose/print.h"
#include "plugin/ctl/cmd/diagnose/report.h"

#include <inttypes.h>
#include <string.h>

static const char *report;

static const struct ls_ctl_option options[] = {
    {"report", "FILE", "Also write a bug report to this new `.tar.gz` file.", .text = &report},
    {0}};

static void add_wait(json_t *waits, const char *head, const char *text)
{
    LS_AUTO char *line = ls_ctl_format("%s%s", head, text);

    if (text[0] != '\0') {
        json_array_append_new(waits, ls_ctl_json_text(line));
    }
}

/* What the provider itself says that it waits for. */
static json_t *waits_of(const struct ls_ctl_node *n)
{
    static const struct {
        const char *variable, *text;
        bool is_flag;
    } all[] = {{"lockstep_waiting_for", "it has no primary component: ", false},
               {"lockstep_stuck", "it is stalled: ", false},
               {"lockstep_apply_wait", "", false},
               {"lockstep_commit_wait", "", false},
               {"lockstep_flow_control_by", "flow control pauses its commits for ", false},
               {"lockstep_log_disk_full", "the disk of its log is full", true},
               {"lockstep_refused_full", "it refuses clients, because of max_connections", true}};
    json_auto_t *ddl = ls_ctl_status_json(n, "lockstep_long_ddl");
    json_t *waits = json_array();

    for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
        if (!all[i].is_flag) {
            add_wait(waits, all[i].text, ls_ctl_status(n, all[i].variable));
        } else if (ls_ctl_status_is(n, all[i].variable, "ON")) {
            add_wait(waits, "", all[i].text);
        }
    }
    if (ls_ctl_status_is(n, "lockstep_majority_heard", "OFF")) {
        add_wait(waits, "", "no quorum answers it");
    }
    if (json_is_object(ddl)) {
        LS_AUTO char *text =
            ls_ctl_format("%s on %s from %s has blocked all commits for %" PRId64 " s",
                          ls_ctl_json_get(ddl, "statement"), ls_ctl_json_get(ddl, "table"),
                          ls_ctl_json_get(ddl, "node"), ls_ctl_json_number(ddl, "seconds", 0));

        add_wait(waits, "", text);
    }
    return waits;
}

/* The mean number of commits at a step, divided by their rate, is the time that each spends there.
 */
static json_t *commits_of(const json_t *row, bool was_paused)
{
    const double seconds = json_number_value(json_object_get(row, "seconds"));
    const double rate = (double)ls_ctl_json_number(row, "commits", 0) / seconds;
    json_t *steps = json_object_get(row, "steps"), *mean;
    const char *step;
    double in_flight = 0;

    if (seconds <= 0) {
        return NULL;
    }
    json_object_foreach(steps, step, mean)
    {
        in_flight += json_number_value(mean);
    }
    return json_pack("{s:f, s:f, s:o*, s:O*, s:b}", "per_second", rate, "in_flight", in_flight,
                     "ms_each", rate > 0 ? json_real(1000 * in_flight / rate) : NULL, "steps",
                     steps, "flow_control", was_paused);
}

static json_t *describe_node(const struct ls_ctl_node *n, const json_t *answer)
{
    const char *sync_ms = ls_ctl_status(n, "lockstep_log_sync_ms");
    const int64_t queue = ls_ctl_status_number(n, "wsrep_local_recv_queue", -1);
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    double rtt_ms = 0;

    LS_EACH_MEMBER (m, &members) {
        const double ms = json_number_value(json_object_get(m->row, "rtt_ms"));

        rtt_ms = !m->replica && ms > 0 && (rtt_ms == 0 || ms < rtt_ms) ? ms : rtt_ms;
    }
    return json_pack(
        "{s:o, s:O*, s:o, s:o*, s:o*, s:o*, s:o*, s:o*}", "name", ls_ctl_json_text(n->name),
        "error", json_object_get(answer, "error"), "waits", waits_of(n), "sessions",
        json_object_get(answer, "error") == NULL ? ls_blockers_count_sessions(answer) : NULL,
        "commits",
        commits_of(ls_diagnose_row(answer, "commits"), ls_ctl_json_true(answer, "paused")),
        "log_sync_ms", sync_ms[0] != '\0' ? json_real(strtod(sync_ms, NULL)) : NULL, "rtt_ms",
        rtt_ms > 0 ? json_real(rtt_ms) : NULL, "receive_queue",
        queue >= 0 ? json_integer(queue) : NULL);
}

static json_t *diagnose(const struct ls_ctl_cluster *c, const json_t *answers)
{
    json_t *blockers = json_array(), *nodes = json_array();
    json_auto_t *absent = ls_ctl_absent(c, false);

    LS_EACH_NODE (n, c) {
        ls_blockers_add(blockers, n->name, json_array_get(answers, n_index));
        json_array_append_new(nodes, describe_node(n, json_array_get(answers, n_index)));
    }
    LS_EACH_JSON (node, absent) {
        json_array_append_new(nodes, json_pack("{s:O*, s:O*, s:b}", "name",
                                               json_object_get(node, "name"), "error",
                                               json_object_get(node, "problem"), "missing", true));
    }
    json_t *diagnosis = json_pack("{s:o, s:o}", "blockers", blockers, "nodes", nodes);
    json_object_set_new(diagnosis, "calm", json_boolean(ls_diagnose_is_calm(diagnosis)));
    return diagnosis;
}

static bool has_finding(const json_t *diagnosis)
{
    bool found = false;

    LS_EACH_JSON (blocker, json_object_get(diagnosis, "blockers")) {
        found |= ls_ctl_json_number(blocker, "age_seconds", 0) >= LS_BLOCKER_OLD_S;
    }
    LS_EACH_JSON (node, json_object_get(diagnosis, "nodes")) {
        found |= json_object_get(node, "error") != NULL ||
                 json_array_size(json_object_get(node, "waits")) > 0;
    }
    return found;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};
    struct ls_error err;
    bool has_status = false;

    if (report != NULL && ls_file_exists(report)) {
        return ls_ctl_fail(LS_CTL_REFUSED, "%s exists. Name a new file", report);
    }
    ls_ctl_cluster_survey(&c);
    json_auto_t *answers = ls_diagnose_gather(&c, report != NULL);
    LS_EACH_NODE (n, &c) {
        has_status |= ls_ctl_has_status(n);
    }
    if (!has_status && report == NULL) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s: %s", c.nodes[0]->name,
                           ls_ctl_json_get(json_array_get(answers, 0), "error"));
    }
    json_auto_t *diagnosis = diagnose(&c, answers);
    ls_diagnose_print(diagnosis);
    if (report == NULL) {
        ls_ctl_print_json(json_incref(diagnosis));
        return has_finding(diagnosis) ? LS_CTL_PROBLEM : LS_CTL_OK;
    }
    if (ls_report_write(report, &c, answers, diagnosis, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "The report was not written: %s", err.text);
    }
    ls_ctl_blank_line();
    ls_ctl_say(
        LS_CTL_PLAIN,
        "Wrote %s. It names machines, accounts, tables and columns, and has no password, key "
        "or row.",
        report);
    ls_ctl_print_json(json_incref(diagnosis));
    return LS_CTL_OK;
}

const struct ls_ctl_command ls_ctl_diagnose_command = {
    .name = "diagnose",
    .summary = "Say why the cluster is slow now, or write a bug report",
    .description = "The command names the connections, on any node, that have a row lock or a "
                   "metadata lock for which others wait. The oldest comes first. Each is shown "
                   "with its account, its age, its waiters, and the `KILL` that ends it. The "
                   "command then takes samples for half a second, and shows where commits spend "
                   "their time. Statements are shown without their literals.\n\n"
                   "It says that nothing is slow if no client waits or runs for long, commits take "
                   "under 100 ms, and no node is paused or has 100 write-sets in its queue.\n\n"
                   "The account needs `PROCESS`, and also `SUPER` to put the logs into a report. "
                   "Root on a node gets an answer even if the server has no free connection.\n\n"
                   "The command exits with 1 if a blocking connection is at least 2 s old, if a "
                   "node reports a wait, or if a node could not be asked. That does not apply if "
                   "it has written a `--report`. The JSON has `blockers`, `nodes` and `calm`.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
