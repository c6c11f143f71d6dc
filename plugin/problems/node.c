/* The rules for one node. */
#include "plugin/problems/node.h"

#include "plugin/problems/converted.h"
#include "plugin/problems/discarded.h"
#include "plugin/problems/server.h"
#include "plugin/problems/writer.h"
#include "plugin/records/needed_settings.h"
#include "wsrep/base/status_socket.h"

#include <inttypes.h>
#include <string.h>

#define CERTIFICATE_DAYS 30

static const char *first_of(const struct ls_facts *f, const char *name, const char *otherwise)
{
    return ls_facts_has(f, name) ? ls_facts_text(f, name) : otherwise;
}

static void add_fence(struct ls_problems *p, const struct ls_facts *f)
{
    const char *owner = ls_facts_fenced_by(f);

    if (owner[0] != '\0') {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_FENCED, f->node,
                        "rejects queries, because %s has begun a migration to %s", owner,
                        ls_facts_is(f, "wsrep_provider_name", "Galera") ? "Lockstep" : "Galera");
        ls_problems_detail(p, "continue with 'lockstepctl migrate switch', or cancel the migration "
                              "with 'lockstepctl migrate unfence'");
    } else {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_FENCED, f->node, "rejects all queries%s",
                        ls_facts_has_quorum(f) ? "" : ", and has no quorum");
        ls_problems_detail(
            p, "wsrep_reject_queries is set. If 'lockstepctl migrate fence' has set it, continue "
               "with 'migrate switch', or cancel the migration with 'migrate unfence'");
    }
}

static void add_no_quorum(struct ls_problems *p, const struct ls_facts *f)
{
    const char *why = first_of(f, "lockstep_stuck", ls_facts_text(f, "lockstep_waiting_for"));

    ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_NO_QUORUM, f->node, "%s",
                    ls_facts_is_replica(f)
                        ? "is a replica without a quorum of voters, and gets no commits"
                        : "has no quorum, and commits nothing");
    if (ls_facts_is(f, "wsrep_cluster_status", "Primary")) {
        ls_problems_detail(p, "it gets no answer from a quorum of the cluster%s%s",
                           why[0] != '\0' ? ": " : "", why);
    } else {
        ls_problems_detail(p, "wsrep_cluster_status is %s%s%s",
                           ls_facts_text(f, "wsrep_cluster_status"), why[0] != '\0' ? "; " : "",
                           why);
    }
}

static void add_disconnected(struct ls_problems *p, const struct ls_facts *f)
{
    ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_DISCONNECTED, f->node,
                    "is disconnected from the cluster");
    if (ls_facts_is_stopping(f)) {
        ls_problems_detail(p, "its server is stopping, or was told to disconnect (%s)",
                           first_of(f, "lockstep_left_because", "leaving the cluster"));
    } else {
        ls_problems_detail(p, "%s",
                           first_of(f, "lockstep_left_because",
                                    "wsrep_cluster_status is Disconnected. See its error log"));
    }
}

/* Its server is shown a primary view only at the end of the IST. */
static bool receives_ist(const struct ls_facts *f)
{
    return strncmp(ls_facts_text(f, "lockstep_transfer"), "IST:", strlen("IST:")) == 0 &&
           !ls_facts_has(f, "lockstep_waiting_for") && !ls_facts_has(f, "lockstep_stuck") &&
           ls_facts_number(f, "wsrep_local_state", -1) != LS_STATE_SYNCED;
}

/* The first of these that holds explains the later ones. False: none holds. */
static bool check_membership(struct ls_problems *p, const struct ls_facts *f)
{
    if (ls_facts_is(f, "wsrep_local_state_comment", "Inconsistent")) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_INCONSISTENT, f->node,
                        "is inconsistent and has left the cluster");
        ls_problems_detail(p, "run 'lockstepctl restart' on it to replace its data by an SST");
    } else if (ls_facts_is_on(f, LS_STATUS_STARTING)) {
        ls_problems_add(p, ls_facts_has_quorum(f) ? LS_LEVEL_WARNING : LS_LEVEL_ERROR,
                        LS_PROBLEM_STARTING, f->node,
                        "is starting and accepts no SQL connections yet");
        const char *otherwise =
            ls_facts_is_on(f, "lockstep_init_file_pending") ? "its init_file comes first" : "";
        ls_problems_detail(
            p, "%s",
            first_of(f, "lockstep_transfer", first_of(f, "lockstep_waiting_for", otherwise)));
    } else if (!ls_facts_has_quorum(f) && ls_facts_is_on(f, "lockstep_superseded")) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_NO_QUORUM, f->node,
                        "has no quorum, because another site has taken over");
        ls_problems_detail(
            p, "send the clients to that site. %s",
            ls_facts_is(f, "wsrep_cluster_status", "Disconnected")
                ? "This node has refused to join, because it has commits that the other site "
                  "lacks. Its error log says how to save them, and which value of log.discard then "
                  "lets it join"
                : "This node will rejoin as a replica. If it does not, its error log says why");
    } else if (ls_facts_is(f, "wsrep_cluster_status", "Disconnected") || ls_facts_is_stopping(f)) {
        add_disconnected(p, f);
    } else if (ls_facts_is_fenced(f)) {
        add_fence(p, f);
    } else if (!ls_facts_has_quorum(f) && !receives_ist(f)) {
        add_no_quorum(p, f);
    } else {
        return false;
    }
    return true;
}

static void check_state(struct ls_problems *p, const struct ls_facts *f, int64_t state)
{
    const char *transfer = ls_facts_text(f, "lockstep_transfer");

    if (ls_facts_is_on(f, "lockstep_flow_control_left")) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_SLOW, f->node, "applies too slowly");
        ls_problems_detail(p, "it is catching up, and no longer triggers flow control "
                              "(fc.time_limit), so the cluster no longer waits for it. If this "
                              "lasts, check its disk and its lockstep_apply_wait");
    } else if (state == LS_STATE_DONOR) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_DONOR, f->node, "is a donor%s",
                        transfer[0] != '\0' ? "" : ", or is desynced");
        ls_problems_detail(p, "%s",
                           first_of(f, "lockstep_transfer",
                                    "wait for the SST, backup or dump to end. If there is none, "
                                    "set wsrep_desync=OFF there, or end the session that holds "
                                    "FLUSH TABLES WITH READ LOCK"));
    } else if (state != LS_STATE_SYNCED) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_NOT_SYNCED, f->node, "is %s, not Synced",
                        ls_facts_text(f, "wsrep_local_state_comment"));
        ls_problems_detail(p, "%s", transfer);
        return;
    } else if (transfer[0] != '\0') {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_TRANSFER, f->node, "serves a joiner");
        ls_problems_detail(p, "%s", transfer);
    }
    bool rejects = ls_facts_is_on(f, "wsrep_reject_queries");
    if (rejects ||
        (state == LS_STATE_DONOR && ls_facts_is_on(f, "wsrep_sst_donor_rejects_queries"))) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_REJECTS_QUERIES, f->node, "rejects queries %s",
                        rejects ? "(wsrep_reject_queries)"
                                : "while it is a donor (wsrep_sst_donor_rejects_queries)");
    }
    if (ls_facts_is_on(f, "lockstep_init_file_pending")) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_NOT_READY, f->node,
                        "is running its init_file");
        ls_problems_detail(p, "clients come after that");
    } else if (!ls_facts_is_on(f, "wsrep_ready")) {
        ls_problems_add(p, state == LS_STATE_SYNCED ? LS_LEVEL_ERROR : LS_LEVEL_WARNING,
                        LS_PROBLEM_NOT_READY, f->node, "is not ready");
        ls_problems_detail(p, "statements get error 1047");
    }
}

void ls_problems_add_replica_lag(struct ls_problems *p, const char *node, double seconds)
{
    ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_REPLICA_LAG, node, "lags by %.0f s", seconds);
    ls_problems_detail(p, "this replica's data may be that old. Check its network link, its disk "
                          "and wsrep_slave_threads");
}

/* A joiner, or a node without quorum, has a problem that explains an unknown lag. */
static void check_replica_lag(struct ls_problems *p, const struct ls_facts *f)
{
    if (ls_facts_lag_s(f) >= LS_LAG_LIMIT_S) {
        ls_problems_add_replica_lag(p, f->node, ls_facts_lag_s(f));
    } else if (ls_facts_lag_s(f) < 0 && ls_facts_has_quorum(f) &&
               ls_facts_number(f, "wsrep_local_state", -1) == LS_STATE_SYNCED) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_REPLICA_LAG, f->node,
                        "does not know its lag");
        ls_problems_detail(p, "this replica has not caught up since it joined");
    }
}

static bool waits_for_connection(const struct ls_facts *f)
{
    return strstr(ls_facts_text(f, "lockstep_apply_wait"), "lock of connection") != NULL;
}

static void detail_apply_wait(struct ls_problems *p, const struct ls_facts *f)
{
    const char *wait = ls_facts_text(f, "lockstep_apply_wait");

    ls_problems_detail(p, "%s%s", wait,
                       waits_for_connection(f)
                           ? ". Wait for that connection to unlock, or KILL it on the waiting node"
                           : "");
}

static void check_progress(struct ls_problems *p, const struct ls_facts *f)
{
    int64_t behind_s = ls_facts_number(f, "lockstep_behind_seconds", 0);
    /* That ends by itself, and is no fault while no client of this node waits to commit. */
    bool large = ls_facts_is_on(f, "lockstep_apply_large");
    enum ls_problem_level late =
        large && !ls_facts_has(f, "lockstep_commit_wait") ? LS_LEVEL_NOTE : LS_LEVEL_WARNING;

    if (ls_facts_has(f, "lockstep_stuck")) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_STUCK, f->node, "is stalled");
        ls_problems_detail(p, "%s", ls_facts_text(f, "lockstep_stuck"));
    }
    ls_problems_of_commits(p, f);
    if (ls_facts_is_on(f, "lockstep_apply_stalled")) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_STALLED, f->node, "is stalled");
        detail_apply_wait(p, f);
    } else if (ls_facts_has(f, "lockstep_apply_wait")) {
        ls_problems_add(p, late, LS_PROBLEM_COMMITS_WAIT, f->node, "%s",
                        large                    ? "applies a large transaction"
                        : ls_facts_is_replica(f) ? "waits to apply a commit"
                                                 : "makes commits wait");
        detail_apply_wait(p, f);
    }
    if (ls_facts_is_replica(f)) {
        check_replica_lag(p, f);
    } else if (behind_s >= LS_LAG_LIMIT_S) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_BEHIND, f->node, "receives commits late");
        ls_problems_detail(p,
                           "it lacks write-sets that the cluster committed %" PRId64
                           " s ago. Check its network link and the disk of its write-set log",
                           behind_s);
    } else if (ls_facts_lag_s(f) >= LS_LAG_LIMIT_S) {
        ls_problems_add(p, late, LS_PROBLEM_LAGGING, f->node, "lags by %.0f s", ls_facts_lag_s(f));
        ls_problems_detail(p, "reads there return old data, so it fails read checks until it has "
                              "applied its backlog");
    }
}

static void check_flow_control(struct ls_problems *p, const struct ls_facts *f)
{
    if (ls_facts_has(f, "lockstep_flow_control_by")) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_FLOW_CONTROL, NULL,
                        "Flow control pauses writes");
        ls_problems_detail(p, "%s", ls_facts_text(f, "lockstep_flow_control_by"));
    } else if (ls_facts_is_on(f, "lockstep_flow_control_recent")) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_FLOW_CONTROL_RECENT, NULL,
                        "Flow control has recently paused writes");
        ls_problems_detail(p, "%s", ls_facts_text(f, "lockstep_flow_control_last"));
    } else if (!ls_facts_has(f, "lockstep_version") &&
               ls_facts_is_on(f, "wsrep_flow_control_requested")) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_FLOW_CONTROL, f->node,
                        "triggers flow control, which pauses writes on all nodes");
    }
}

void ls_problems_of_node(struct ls_problems *p, const struct ls_facts *f)
{
    int64_t state = ls_facts_number(f, "wsrep_local_state", -1);

    if (ls_facts_is(f, "lockstep_write_obstacle", "wsrep_on")) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_NO_PROVIDER, f->node, "does not replicate");
        ls_problems_detail(p, "the writes of new sessions stay on that node. Run SET GLOBAL "
                              "wsrep_on=ON there, and then lockstepctl verify");
        return;
    }
    if (state < 0) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_NO_PROVIDER, f->node,
                        "has no wsrep provider");
        ls_problems_detail(p, "check wsrep_provider and wsrep_on");
        return;
    }
    if (ls_facts_is_on(f, "lockstep_other_component")) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_SPLIT_BRAIN, f->node,
                        "sees another primary component (split brain)");
        ls_problems_detail(p, "the writes of one side will be lost. Stop all nodes of one side "
                              "now, and move their data directories aside before any starts again");
    }
    if (!check_membership(p, f)) {
        check_state(p, f, state);
    }
    check_progress(p, f);
    check_flow_control(p, f);
    ls_problems_of_connections(p, f);
    if (ls_facts_is_on(f, "lockstep_log_disk_full")) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_LOG_DISK_FULL, f->node,
                        "is low on disk space");
        ls_problems_detail(p, "the disk of the write-set log is nearly full. Free some space");
    }
    if (ls_facts_is(f, "lockstep_write_obstacle", LS_NEEDS_BINLOG) ||
        ls_facts_is(f, "lockstep_write_obstacle", LS_NEEDS_GUARD) ||
        ls_facts_is(f, "lockstep_write_obstacle", LS_NEEDS_NO_RETRY)) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_READ_ONLY, f->node, "takes no writes");
        ls_problems_detail(p, "%s",
                           ls_needed_setting_advice(ls_facts_text(f, "lockstep_write_obstacle")));
    } else if (ls_facts_is_on(f, "read_only")) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_READ_ONLY, f->node, "has read_only set");
    } else if (ls_facts_is(f, "lockstep_write_obstacle", "tx_read_only")) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_READ_ONLY, f->node, "has tx_read_only set");
    }
}

void ls_problems_of_setup(struct ls_problems *p, const struct ls_facts *f)
{
    int64_t days = ls_facts_number(f, "lockstep_certificate_days", CERTIFICATE_DAYS);

    if (ls_facts_text(f, "lockstep_certificate_days")[0] == '-') {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_CERTIFICATE, f->node,
                        "needs a new certificate");
        ls_problems_detail(p, "its certificate has expired, so new connections fail");
    } else if (days < CERTIFICATE_DAYS) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_CERTIFICATE, f->node,
                        "needs a new certificate");
        ls_problems_detail(p, "its certificate expires in %" PRId64 " days", days);
    }
    if (ls_facts_has(f, "lockstep_fulltext_repair")) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_FULLTEXT, f->node,
                        "has a full-text index that a crash may have damaged");
        ls_problems_detail(p, "searches there can miss rows. To rebuild it, run on any node: %s",
                           ls_facts_text(f, "lockstep_fulltext_repair"));
    }
    if (ls_facts_has(f, "lockstep_check_replicas")) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_BINLOG, f->node,
                        "needs a check of its asynchronous replicas");
        ls_problems_detail(p, "%s", ls_facts_text(f, "lockstep_check_replicas"));
    }
    ls_problems_of_converted(p, f);
    ls_problems_of_moves(p, f);
    ls_problems_of_server(p, f);
}

static long long number_in(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key));
}

/* DDL that all nodes execute is added once. The last step of a build is added for each node that is
 * late with it. */
static void check_long_ddl(struct ls_problems *p, const struct ls_facts *f)
{
    json_t *ddl = ls_facts_json(f, "lockstep_long_ddl");
    const char *statement = ls_problems_field(ddl, "statement");
    const char *table = ls_problems_field(ddl, "table"), *node = ls_problems_field(ddl, "node");
    const char *advice = ls_problems_field(ddl, "advice"),
               *reason = ls_problems_field(ddl, "reason");
    /* It is the likely cause of a stall, and then comes before it. */
    const enum ls_problem_level level =
        ls_facts_is_on(f, "lockstep_apply_stalled") ? LS_LEVEL_ERROR : LS_LEVEL_WARNING;

    if (json_is_true(json_object_get(ddl, "built_ahead"))) {
        ls_problems_add(p, level, LS_PROBLEM_LONG_DDL, f->node, "has not yet finished %s %s",
                        statement, table);
        ls_problems_detail(p,
                           "commits on this node have waited for it for %lld s. Wait for it to "
                           "end, and send writes to another node meanwhile",
                           number_in(ddl, "seconds"));
    } else if (json_is_object(ddl) && waits_for_connection(f)) {
        ls_problems_add(p, level, LS_PROBLEM_LONG_DDL, f->node, "waits for a lock in %s%s%s",
                        statement[0] != '\0' ? statement : "DDL", table[0] != '\0' ? " " : "",
                        table);
        detail_apply_wait(p, f);
    } else if (json_is_object(ddl) && level == LS_LEVEL_ERROR &&
               strstr(ls_facts_text(f, "lockstep_apply_wait"), "have finished it") != NULL) {
        ls_problems_add(p, level, LS_PROBLEM_LONG_DDL, f->node, "is stalled in %s%s%s",
                        statement[0] != '\0' ? statement : "DDL", table[0] != '\0' ? " " : "",
                        table);
        ls_problems_detail(p,
                           "it has run there for %lld s, and other nodes have finished it. Check "
                           "that node's disks, and its SHOW PROCESSLIST for a connection that "
                           "holds a table lock, such as that of mariadb-upgrade",
                           number_in(ddl, "seconds"));
    } else if (json_is_object(ddl) && !ls_problems_has(p, LS_PROBLEM_LONG_DDL)) {
        ls_problems_add(p, level, LS_PROBLEM_LONG_DDL, NULL, "%s%s%s%s%s blocks writes",
                        statement[0] != '\0' ? statement : "DDL", table[0] != '\0' ? " " : "",
                        table, node[0] != '\0' ? " from " : "", node);
        ls_problems_detail(p, "it has run for %lld s%s%s%s%s", number_in(ddl, "seconds"),
                           reason[0] != '\0' ? ", and was not built ahead because " : "", reason,
                           advice[0] != '\0' ? ". " : "", advice);
    }
    json_decref(ddl);
}

static void check_differences(struct ls_problems *p, const struct ls_facts *f)
{
    json_t *all = ls_facts_json(f, "lockstep_ddl_differences");
    long long more =
        ls_facts_number(f, "lockstep_ddl_difference_count", 0) - (long long)json_array_size(all);

    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *d = json_array_get(all, i);
        const char *found = ls_problems_field(d, "found");

        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_DDL_DIFFERENCE, NULL,
                        "The definition of %s %s on %s after seqno %lld",
                        ls_problems_field(d, "object"),
                        strcmp(found, "missing") == 0      ? "is missing"
                        : strcmp(found, "unreadable") == 0 ? "cannot be read"
                                                           : "differs",
                        ls_problems_field(d, "node"), number_in(d, "seqno"));
        ls_problems_detail(p,
                           "'lockstepctl verify' shows the difference. This report ends by itself "
                           "once you have made the nodes equal. To accept the difference, run "
                           "'lockstepctl set ddl.dismiss=%lld'",
                           number_in(d, "seqno"));
    }
    if (more > 0) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_DDL_DIFFERENCE, NULL,
                        "The nodes' definitions have %lld more difference%s", more,
                        more == 1 ? "" : "s");
        ls_problems_detail(p, "'lockstepctl verify' lists all of them");
    }
    json_decref(all);
}

static void check_mismatches(struct ls_problems *p, const struct ls_facts *f)
{
    json_t *all = ls_facts_json(f, "lockstep_ddl_mismatches");

    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *m = json_array_get(all, i);

        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_DDL_MISMATCH, NULL,
                        "DDL at seqno %lld failed on %s with error %lld, but not on every node",
                        number_in(m, "seqno"), ls_problems_field(m, "node"), number_in(m, "error"));
        ls_problems_detail(p,
                           "the nodes may differ. Compare them with 'lockstepctl verify'. Once "
                           "they are equal, run 'lockstepctl set ddl.dismiss=%lld'",
                           number_in(m, "seqno"));
    }
    json_decref(all);
}

void ls_problems_of_statements(struct ls_problems *p, const struct ls_facts *f)
{
    check_long_ddl(p, f);
    ls_problems_of_discarded(p, f);
    check_differences(p, f);
    check_mismatches(p, f);
}
