/* Checks of settings and measurements that show a slow cluster. Counters are means since the
 * server's start, so each needs a minimum count before it says anything. */
#include "plugin/ctl/cmd/doctor/checks.h"

#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/problems/server.h"

#include <stdlib.h>
#include <string.h>

constexpr int FAR_MS = 5;       /* beyond one data centre */
constexpr int TOO_FAR_MS = 200; /* the leader's heartbeats and leases have little margin left */
constexpr int SLOW_SYNC_MS = 10;
#define PAUSED_SHARE 0.05
#define CONFLICT_SHARE 0.01
#define MIN_CONFLICTS 100
#define MIN_CAUSAL_READS 1000
#define MIN_LATENCIES 100
constexpr int SHORT_WINDOW_S = 3600;
#define LOW_DISK_BYTES (1024.0 * 1024 * 1024)
#define DEFAULT_GCACHE_BYTES (128.0 * 1024 * 1024)
#define SMALL_LOG_BYTES (1024.0 * 1024 * 1024)

static double status_number(const struct ls_ctl_node *n, const char *name)
{
    return ls_doctor_number(n->status, name, 0);
}

static bool binlog_forces_sync(const struct ls_ctl_node *n)
{
    const struct ls_facts f = ls_ctl_facts(n);

    return ls_doctor_variable_is(n, "log_bin", "ON") && !ls_server_has_guarantee(&f, "binlog");
}

static void check_double_sync(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    if (n->provider == LS_CTL_LOCKSTEP && !ls_doctor_option_is(n, "log.sync", "none") &&
        ls_doctor_variable_is(n, "innodb_flush_log_at_trx_commit", "1") &&
        !ls_ctl_status_is(n, "lockstep_single_sync", "ON") &&
        status_number(n, "slaves_running") == 0 && !binlog_forces_sync(n)) {
        ls_doctor_report(d, n, LS_DOCTOR_NOTE,
                         "Set innodb_flush_log_at_trx_commit=0. If a cluster manager (Pacemaker, "
                         "kolla-ansible, a Kubernetes operator) picks the bootstrap node, all "
                         "nodes need cluster.managed=yes, which is the default.",
                         "innodb_flush_log_at_trx_commit is 1, so each commit makes two syncs. "
                         "That of the write-set log already makes it durable.");
    }
}

static void check_appliers(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    double threads = ls_doctor_number(n->variables, "wsrep_slave_threads", 0);
    double parallel = status_number(n, "wsrep_cert_deps_distance");
    const char *fix = "Raise wsrep_slave_threads, up to twice the number of cores.";

    if (status_number(n, "wsrep_flow_control_sent") >= 10 &&
        status_number(n, "wsrep_local_recv_queue_avg") >= 1 && parallel >= 2 * threads) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING, fix,
                         "Write-sets queue up and trigger flow control. wsrep_slave_threads is %g, "
                         "and %.0f could be applied in parallel.",
                         threads, parallel);
    } else if (threads == 1) {
        ls_doctor_report(d, n, LS_DOCTOR_NOTE, fix,
                         "wsrep_slave_threads is 1, so write-sets are applied one at a time.");
    }
}

static void check_slow_settings(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    if (ls_doctor_number(n->variables, "wsrep_trx_fragment_size", 0) > 0) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING,
                         "Set it to 0, and raise it only in sessions with large transactions.",
                         "The global wsrep_trx_fragment_size is %s. Each fragment of every "
                         "transaction costs a round trip and a second write.",
                         ls_ctl_variable(n, "wsrep_trx_fragment_size"));
    }
    if (ls_doctor_variable_is_not(n, "wsrep_debug", "NONE") ||
        ls_doctor_flag_is(n, "debug", true)) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING,
                         "Set wsrep_debug=NONE, and debug=no in wsrep_provider_options.",
                         "Debug logging is on. It slows commits and fills the error log.");
    }
    if (ls_doctor_flag_is(n, "cert.optimistic_pa", false) && n->provider == LS_CTL_LOCKSTEP) {
        ls_doctor_report(d, n, LS_DOCTOR_NOTE, "Remove it from wsrep_provider_options and restart.",
                         "cert.optimistic_pa is off, so fewer write-sets are applied in parallel.");
    }
    if (ls_doctor_option_number(n, "fc.time_limit", 1) == 0) {
        ls_doctor_report(d, n, LS_DOCTOR_NOTE,
                         "Remove it from wsrep_provider_options, and restart.",
                         "fc.time_limit is 0, so this node can throttle the cluster indefinitely.");
    }
}

static void check_flow_control(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    double paused = status_number(n, "wsrep_flow_control_paused");

    if (paused >= PAUSED_SHARE && status_number(n, "wsrep_flow_control_sent") > 0) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING,
                         "Check this node's disk, its wsrep_slave_threads, and tables without a "
                         "primary key. FLUSH STATUS starts a new measurement.",
                         "Flow control has paused commits for %.0f%% of the time, and this node "
                         "triggered it %.0f times.",
                         paused * 100, status_number(n, "wsrep_flow_control_sent"));
    }
}

static void check_conflicts(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    double lost =
        status_number(n, "wsrep_local_bf_aborts") + status_number(n, "wsrep_local_cert_failures");
    double share = lost / (lost + status_number(n, "wsrep_local_commits") + 1);

    if (lost >= MIN_CONFLICTS && share >= CONFLICT_SHARE) {
        ls_doctor_report(
            d, n, LS_DOCTOR_WARNING,
            n->has_plugin ? "Find the rows with `lockstepctl conflicts`, and write "
                            "them on one node only. The count starts again at a restart."
                          : "Find the rows with wsrep_log_conflicts=ON, and write "
                            "them on one node only. The count starts again at a restart.",
            "%.0f%% of the transactions conflicted with other nodes (error 1213).", share * 100);
    }
}

/* A node that cannot hold leases has no lockstep_read_mode. */
static void check_causal_reads(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    double reads = status_number(n, "wsrep_causal_reads");
    double rate = reads / (status_number(n, "uptime") + 1);

    if (ls_ctl_status_is(n, "lockstep_read_mode", "quorum") && reads >= MIN_CAUSAL_READS &&
        rate >= 1) {
        ls_doctor_report(d, n, LS_DOCTOR_NOTE,
                         "Add read.mode=lease to wsrep_provider_options and restart, to answer "
                         "them locally. That needs clocks that never stop, "
                         "as those of suspended virtual machines can.",
                         "%.0f reads a second use wsrep_sync_wait, and each waits for a round trip "
                         "to a quorum.",
                         rate);
    }
}

/* Galera shows min/mean/max/deviation/count. A few slow write-sets after a start say nothing.
 * -1: unknown. */
static double replication_ms(const struct ls_ctl_node *n)
{
    const char *text = ls_ctl_status(n, "wsrep_evs_repl_latency");
    const char *mean = strchr(text, '/'), *count = strrchr(text, '/');

    return mean != NULL && strtod(count + 1, NULL) >= MIN_LATENCIES ? strtod(mean + 1, NULL) * 1000
                                                                    : -1;
}

double ls_doctor_round_trip_ms(const struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    double longest = -1;

    LS_EACH_MEMBER (m, &members) {
        double ms = ls_doctor_number(m->row, "rtt_ms", -1);
        longest = ms > longest && !m->replica ? ms : longest;
    }
    return ls_ctl_status(n, "lockstep_member_row_00")[0] != '\0' ? longest : replication_ms(n);
}

static bool has_segments(const struct ls_doctor *d)
{
    LS_EACH_NODE (n, d->cluster) {
        if (status_number(n, "wsrep_gmcast_segment") != 0) {
            return true;
        }
    }
    return false;
}

static void check_round_trip(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    double ms = ls_doctor_round_trip_ms(n);
    bool measured = ls_ctl_status(n, "lockstep_member_row_00")[0] != '\0';

    if (ms < FAR_MS || ls_ctl_is_replica(n)) {
        return;
    }
    LS_AUTO char *fix = ls_ctl_format(
        "If the nodes share a site, check the network and their load. Otherwise %s%s.",
        n->provider == LS_CTL_LOCKSTEP ? "keep a quorum close to the node that takes the writes"
                                       : "expect that delay in every commit",
        has_segments(d) ? "" : ", and give each site its own gmcast.segment");
    ls_doctor_report(d, n, ms >= TOO_FAR_MS ? LS_DOCTOR_WARNING : LS_DOCTOR_NOTE, fix,
                     measured ? "The round trip to the farthest member takes %.0f ms."
                              : "Replicating a write-set takes %.0f ms on average.",
                     ms);
}

#define SYNC_FIX                                                                                   \
    "Stop the node, move its lockstep-* files to a faster disk or to one of their own, set "       \
    "gcache.dir to that directory, and start it."

static void check_sync_time(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    double ms = status_number(n, "lockstep_log_sync_ms");
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);

    if (ms >= SLOW_SYNC_MS && !ls_ctl_is_replica(n)) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING, SYNC_FIX,
                         "A sync of the write-set log takes %.0f ms. Each commit waits for that "
                         "on a quorum.",
                         ms);
    }
    LS_EACH_MEMBER (m, &members) {
        if (n == d->cluster->nodes[0] && m->arbitrator &&
            ls_doctor_number(m->row, "sync_ms", 0) >= SLOW_SYNC_MS) {
            ls_doctor_report(d, NULL, LS_DOCTOR_WARNING,
                             "Stop it, move its directory to a faster disk, and start it.",
                             "A sync takes %.0f ms on the arbitrator %s. Commits wait for that "
                             "while a node is down.",
                             ls_doctor_number(m->row, "sync_ms", 0), m->name);
        }
    }
}

static double log_limit_bytes(const struct ls_ctl_node *n)
{
    return ls_doctor_number(n->status, "lockstep_log_limit_bytes",
                            ls_doctor_option_number(n, "gcache.size", 0));
}

static double written_bytes(const struct ls_ctl_node *n)
{
    return status_number(n, "wsrep_replicated_bytes") + status_number(n, "wsrep_received_bytes");
}

double ls_doctor_ist_window_s(const struct ls_ctl_node *n)
{
    double limit = log_limit_bytes(n);
    double measured = ls_doctor_number(n->status, "lockstep_log_seconds", -1);

    if (measured >= 0 && status_number(n, "lockstep_log_bytes") >= limit * 0.9) {
        return measured;
    }
    /* A young log says nothing of how far it will reach, and a short burst little. */
    return limit > 0 && written_bytes(n) >= limit / 2
               ? limit / written_bytes(n) * status_number(n, "uptime")
               : -1;
}

static void check_log_retention(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    double window_s = ls_doctor_ist_window_s(n);
    double limit = log_limit_bytes(n);
    bool adapts = json_object_get(n->status, "lockstep_log_limit_bytes") != NULL;
    /* An unset gcache.size shows its default, which is also the least limit on a small disk. */
    bool fixed = limit == ls_doctor_option_number(n, "gcache.size", -1) &&
                 (limit != DEFAULT_GCACHE_BYTES ||
                  ls_ctl_status_is(n, "lockstep_log_sized_by", "gcache.size"));
    const char *unset = "Remove gcache.size from wsrep_provider_options, and restart. The log then "
                        "keeps a day of writes, within a fifth of the free disk.";

    if (window_s >= 0 && window_s < SHORT_WINDOW_S) {
        LS_AUTO char *raise =
            ls_ctl_format("%s. An hour takes %s.",
                          adapts ? "Free space on its disk or enlarge that, leave gcache.size "
                                   "unset, and raise log.disk_share if need be"
                                 : "Raise gcache.size, and restart",
                          ls_ctl_bytes((int64_t)(limit / (window_s + 1) * SHORT_WINDOW_S)).text);
        ls_doctor_report(d, n, LS_DOCTOR_WARNING, adapts && fixed ? unset : raise,
                         "The write-set log (%s) holds about %s of writes. A node that is away "
                         "for longer needs an SST.",
                         ls_ctl_bytes((int64_t)limit).text,
                         ls_ctl_duration((int64_t)window_s * 1000000).text);
    } else if (adapts && fixed && limit < SMALL_LOG_BYTES) {
        ls_doctor_report(
            d, n, LS_DOCTOR_NOTE, unset,
            "The write-set log is limited to gcache.size (%s). A node that misses "
            "more than that needs an SST, and `lockstepctl undo` reaches no further back.",
            ls_ctl_bytes((int64_t)limit).text);
    }
    double retention_s = ls_doctor_option_number(n, "log.retention", SHORT_WINDOW_S);
    if (retention_s < SHORT_WINDOW_S) {
        ls_doctor_report(d, n, LS_DOCTOR_NOTE, "Raise log.retention to your longest maintenance.",
                         "log.retention is %s. A node that is away for longer may need an SST.",
                         ls_ctl_duration((int64_t)(retention_s * 1e6)).text);
    }
}

static void check_disk_space(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    double free_bytes =
        ls_doctor_number(n->status, "lockstep_data_disk_free_bytes", LOW_DISK_BYTES);

    if (ls_ctl_status_is(n, "lockstep_log_disk_full", "ON")) {
        ls_doctor_report(d, n, LS_DOCTOR_ERROR, "Free space on it. Never delete lockstep-*.sst.",
                         "The disk of the write-set log is nearly full, and commits wait.");
    }
    if (free_bytes < LOW_DISK_BYTES) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING, "Free space on it, or enlarge it.",
                         "The data disk has %s free. The node disconnects itself when it is full.",
                         ls_ctl_bytes((int64_t)free_bytes).text);
    }
}

const struct ls_doctor_check ls_doctor_speed_checks[] = {
    {"double-sync", .node = check_double_sync},
    {"appliers", .node = check_appliers},
    {"slow-settings", .node = check_slow_settings},
    {"flow-control", .node = check_flow_control},
    {"conflicts", .node = check_conflicts},
    {"causal-reads", .node = check_causal_reads},
    {"round-trip", .node = check_round_trip},
    {"sync-time", .node = check_sync_time},
    {"log-retention", .node = check_log_retention},
    {"disk-space", .node = check_disk_space},
    {0},
};
