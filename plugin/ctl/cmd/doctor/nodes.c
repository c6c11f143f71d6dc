/* Checks of the nodes' state, quorum and software. */
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/fenced.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/reports.h"
#include "plugin/ctl/cmd/doctor/checks.h"
#include "plugin/ctl/host/tested_servers.h"
#include "plugin/problems/missing.h"
#include "plugin/problems/server.h"
#include "plugin/records/patching.h"
#include "plugin/records/tested_series.h"

#include <ctype.h>
#include <string.h>

static void check_state(struct ls_doctor *d)
{
    LS_EACH_NODE (n, d->cluster) {
        if (n->mysql == NULL) {
            ls_doctor_report(d, n, LS_DOCTOR_ERROR,
                             "Check that its server runs, and that it accepts this account from "
                             "this host.",
                             "Not checked: %s", n->error);
        } else if (n->provider == LS_CTL_NO_PROVIDER) {
            ls_doctor_report(d, n, LS_DOCTOR_ERROR,
                             "Set wsrep_on, wsrep_provider and wsrep_cluster_address, and restart.",
                             "The server has no wsrep provider, so it is in no cluster.");
        } else if (ls_ctl_status_is(n, "lockstep_other_component", "ON")) {
            ls_doctor_report(d, n, LS_DOCTOR_ERROR,
                             "Decide which side to keep, stop the other, and rebuild its nodes.",
                             "This cluster has a second primary component. The writes of one side "
                             "will be lost.");
        } else if (ls_ctl_is_fenced(n)) {
            struct ls_facts f = ls_ctl_facts(n);
            const char *owner = ls_facts_fenced_by(&f);
            ls_doctor_report(
                d, n, LS_DOCTOR_ERROR,
                "Finish the migration, or cancel it with `lockstepctl migrate unfence`.",
                "The node rejects all queries%s%s.", owner[0] != '\0' ? " for a migration by " : "",
                owner);
        } else if (!ls_ctl_is_synced(n)) {
            bool primary = ls_ctl_status_is(n, "wsrep_cluster_status", "Primary");
            ls_doctor_report(d, n, primary ? LS_DOCTOR_WARNING : LS_DOCTOR_ERROR,
                             "Run `lockstepctl status`, and read the node's error log.",
                             "The node is not ready for clients: it is %s and %s.",
                             ls_ctl_status(n, "wsrep_cluster_status"),
                             ls_ctl_status(n, "wsrep_local_state_comment"));
        }
    }
}

/* check_state() reports a data node that does not answer, but connects to no arbitrator. */
static void check_arbitrators(struct ls_doctor *d, const struct ls_ctl_node *witness)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(witness);

    LS_EACH_MEMBER (m, &members) {
        if (m->arbitrator && json_is_false(json_object_get(m->row, "reachable"))) {
            ls_doctor_report(d, NULL, LS_DOCTOR_ERROR, "Check that it runs, and its network.",
                             "The arbitrator %s is unreachable.", m->name);
        }
    }
}

static void check_missing(struct ls_doctor *d)
{
    const struct ls_ctl_node *witness = ls_ctl_missing_witness(d->cluster);

    if (witness == NULL) {
        return;
    }
    struct ls_facts f = ls_ctl_facts(witness);
    LS_AUTO_MEMBERS missing =
        ls_ctl_members_take(json_array(), ls_ctl_missing_explained(d->cluster));

    ls_ctl_warn_of_unmatched(d->cluster);
    LS_EACH_MEMBER (m, &missing) {
        bool error = strcmp(ls_ctl_json_get(m->row, "level"), "error") == 0;

        ls_doctor_report(d, NULL, error ? LS_DOCTOR_ERROR : LS_DOCTOR_WARNING,
                         "Read its error log before you start it. It was not checked.",
                         "%s is missing: %s.", m->name, ls_ctl_json_get(m->row, "detail"));
    }
    if (!ls_facts_is_fenced(&f)) {
        check_arbitrators(d, witness);
    }
    if (ls_missing_limit(&f) != NULL) {
        ls_doctor_report(d, NULL, LS_DOCTOR_NOTE, "List every node there, and no other.",
                         LS_MISSING_BY_ADDRESS ", because %s.", ls_missing_limit(&f));
    }
}

static void check_quorum(struct ls_doctor *d)
{
    const struct ls_ctl_node *first = ls_doctor_first_synced(d);

    if (first == NULL) {
        return;
    }
    int64_t size = ls_ctl_status_number(first, "wsrep_cluster_size", 0);
    int64_t total = ls_ctl_status_number(first, "wsrep_cluster_weight", 0);
    LS_AUTO_MEMBERS members = ls_ctl_members_of(first);

    LS_EACH_MEMBER (m, &members) {
        size -= m->replica;
    }
    LS_AUTO_MEMBERS expected = ls_ctl_expected(first);
    int64_t missing = 0;
    LS_EACH_MEMBER (m, &expected) {
        missing += m->missing && !m->replica;
    }
    const char *fix = missing > 0 && size + missing >= 3
                          ? "Bring back the missing members, which `lockstepctl status` names."
                      : size < 3 ? "Run three members. One of them can be an arbitrator (garbd)."
                                 : "Give each member less than half of the total pc.weight.";
    for (size_t i = 0; i < d->cluster->count && total > 0; i++) {
        const struct ls_ctl_node *n = d->cluster->nodes[i];
        if (ls_ctl_is_synced(n) && !ls_ctl_is_replica(n) &&
            2 * ls_doctor_option_number(n, "pc.weight", 1) >= (double)total) {
            ls_doctor_report(d, n, LS_DOCTOR_WARNING, fix,
                             "The cluster stops if this node crashes: the other members have no "
                             "quorum without it (%lld members, total weight %lld).",
                             (long long)size, (long long)total);
        }
    }
}

static void check_names(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    LS_EACH_NODE (other, d->cluster) {
        if (other != n && strcmp(other->name, n->name) == 0) {
            ls_doctor_report(d, n, LS_DOCTOR_WARNING, "Give each node its own wsrep_node_name.",
                             "Several nodes are named '%s'. Logs, metrics and wsrep_sst_donor "
                             "cannot tell them apart.",
                             n->name);
            return;
        }
    }
}

static void check_status_plugin(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    if (n->provider == LS_CTL_LOCKSTEP && !n->has_plugin) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING,
                         "Run INSTALL SONAME 'lockstep_status', or add "
                         "plugin-load-add=lockstep_status and restart.",
                         "The status plugin is not loaded. /writer fails, and sync time, server "
                         "features, the cluster format and certificates were not checked.");
    }
}

static void check_format(struct ls_doctor *d)
{
    const struct ls_ctl_node *n = ls_doctor_first_synced(d);

    if (n == NULL || ls_ctl_status(n, "lockstep_format_enables")[0] == '\0') {
        return;
    }
    const char *obstacle = ls_ctl_status(n, "lockstep_format_obstacle");
    LS_AUTO char *fix =
        ls_ctl_format("Run `lockstepctl upgrade-format` once you will not downgrade any "
                      "more.%s%s",
                      obstacle[0] != '\0' ? " It is not possible yet: " : "", obstacle);
    ls_doctor_report(
        d, NULL, LS_DOCTOR_NOTE, fix, "The cluster format is %s. Raising it enables: %s.",
        ls_ctl_status(n, "lockstep_format"), ls_ctl_status(n, "lockstep_format_enables"));
}

static void check_mismatches(struct ls_doctor *d)
{
    json_auto_t *all = ls_ctl_mismatches(d->cluster);

    LS_EACH_JSON (item, all) {
        LS_AUTO char *text = ls_ctl_mismatch_text(item);
        LS_AUTO char *fix = ls_ctl_mismatch_fix(item);

        ls_doctor_report(d, NULL, LS_DOCTOR_ERROR, fix, "%s", text);
    }
}

/* ---- the server's build ---- */

/* Checks what a node's server lacks, how it is patched, and whether its build was tested. */

#define OTHER_BUILD                                                                                \
    "Use another build of MariaDB. `lockstepctl test-server --only=NAME` repeats a check."

/* A node that lacks patches on purpose relies only on the check of that mode, and on those that
 * have admitted its patches. Without `redo`, any node is as safe as a plain server. */
static bool relies_on(const struct ls_ctl_node *n, const char *check)
{
    const bool is_patched = !ls_ctl_status_is(n, "lockstep_server_mode", "unpatched") &&
                            !ls_ctl_status_is(n, "lockstep_server_mode", "partial");

    return strcmp(check, LS_TESTED_UNPATCHED) == 0 ? !is_patched
                                                   : is_patched && strcmp(check, "redo") != 0;
}

static bool is_at_risk_without(const struct ls_ctl_node *n, const char *check)
{
    const unsigned set = ls_patch_set_of(check);

    return set == LS_FOR_SAFETY ||
           (set == LS_FOR_TRANSPARENT && ls_ctl_status_is(n, "lockstep_transparent", "ON"));
}

static void check_unknown_build(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    LS_AUTO char *path = ls_tested_server_path(n);
    LS_AUTO_BUF struct ls_ctl_buf failed = {};
    json_t *results = ls_tested_server_read(path), *result;
    bool is_tested = json_object_size(results) > 0, is_at_risk = false;
    const char *name;

    json_object_foreach(results, name, result)
    {
        const char *word = json_is_string(result) ? json_string_value(result) : "";

        if (relies_on(n, name) && strcmp(word, "fails") == 0) {
            ls_ctl_buf_add(&failed, " %s", name);
            is_at_risk = is_at_risk || is_at_risk_without(n, name);
        } else if (relies_on(n, name) && strcmp(word, "holds") != 0) {
            is_tested = false;
        }
    }
    if (failed.size > 0) {
        ls_doctor_report(d, n, is_at_risk ? LS_DOCTOR_ERROR : LS_DOCTOR_NOTE, OTHER_BUILD,
                         "These guarantees have failed with this build of MariaDB %s:%s.",
                         ls_ctl_variable(n, "version"), failed.text);
    }
    if (!is_tested && !is_at_risk) {
        ls_doctor_report(
            d, n, LS_DOCTOR_WARNING,
            "Run `lockstepctl test-server` with that build, on this machine and as this user.",
            "This build of MariaDB %s is unknown: Lockstep was never tested with it%s.",
            ls_ctl_variable(n, "version"), json_object_size(results) > 0 ? " in full" : "");
    }
    json_decref(results);
}

static void check_lacks(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    const char *fix =
        "Use a stock MariaDB " LS_SERIES_NAMES " in its current release, or see what holds "
        "with `lockstepctl test-server`.";
    const struct ls_facts f = ls_ctl_facts(n);
    LS_AUTO char *risks = ls_server_missing(&f, true);
    LS_AUTO char *others = ls_server_missing(&f, false);

    if (risks != NULL) {
        ls_doctor_report(d, n, LS_DOCTOR_ERROR, fix,
                         "The server lacks internals that Lockstep relies on: %s.", risks);
    }
    if (others != NULL) {
        ls_doctor_report(d, n, LS_DOCTOR_NOTE, fix,
                         "The server lacks internals for speed or for an option: %s.", others);
    }
}

/* Reports the problems that `status` shows for this node's own row. */
static void check_mode(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    const struct ls_facts f = ls_ctl_facts(n);
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    struct ls_problems p = {};

    LS_EACH_MEMBER (m, &members) {
        if (m->self) {
            ls_problems_of_member_server(&p, &f, m->row);
        }
    }
    json_auto_t *problems = ls_problems_finish(&p);
    LS_EACH_JSON (problem, problems) {
        const char *detail = ls_ctl_json_get(problem, "detail");
        LS_AUTO char *fix =
            ls_ctl_format("%c%s.", toupper(detail[0]), detail + (detail[0] != '\0'));
        const bool is_mode = ls_ctl_json_is(problem, "code", "server-mode");

        ls_doctor_report(d, n, is_mode ? LS_DOCTOR_NOTE : LS_DOCTOR_WARNING, fix, "%s",
                         !is_mode ? "The server lacks patches for cluster.transparent."
                         : ls_ctl_status_is(n, "lockstep_server_mode", "partial")
                             ? "The server runs with some of Lockstep's patches."
                             : "The server runs without Lockstep's patches.");
    }
}

/* Runs the check server-features. */
static void check_server(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    check_lacks(d, n);
    check_mode(d, n);
    if (ls_ctl_status_is(n, "lockstep_server_tested", "OFF")) {
        check_unknown_build(d, n);
    }
}

/* ---- the table ---- */

const struct ls_doctor_check ls_doctor_nodes_checks[] = {
    {"node-state", .cluster = check_state},
    {"missing-nodes", .cluster = check_missing},
    {"quorum", .cluster = check_quorum},
    {"node-names", .node = check_names},
    {"status-plugin", .node = check_status_plugin},
    {"server-features", .node = check_server},
    {"cluster-format", .cluster = check_format},
    {"ddl-mismatch", .cluster = check_mismatches},
    {"differences", .cluster = ls_doctor_check_differences},
    {0},
};
