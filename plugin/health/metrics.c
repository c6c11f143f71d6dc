/* Renders a sample in Prometheus' text format. */
#include "plugin/health/metrics.h"

#include "plugin/health/text.h"
#include "plugin/problems/disks.h"
#include "plugin/problems/facts.h"
#include "plugin/problems/jobs.h"
#include "plugin/problems/missing.h"

#include <jansson.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum kind {
    NUMBER = 1,
    ON_OFF,      /* ON, YES, TRUE, 1: 1 */
    NANOSECONDS, /* shown in seconds */
    MILLISECONDS,
};

/* ---- jobs ---- */

/* Renders fields of the jobs' status (plugin/problems/jobs.h) as gauges. */

enum job_kind {
    JOB_NUMBER,
    JOB_AGE, /* the field is a time, and the metric the seconds since then */
};

static const struct job_row {
    const char *metric, *job, *field;
    enum job_kind kind;
    const char *help;
} job_rows[] = {
    {"lockstep_backup_age_seconds", "backup", "succeeded", JOB_AGE,
     "Time since the last backup ended."},
    {"lockstep_backup_interval_seconds", "backup", "every", JOB_NUMBER,
     "The planned time between backups."},
    {"lockstep_backup_failing", "backup", "failing", JOB_NUMBER,
     "1 if the last attempt at a backup has failed."},
    {"lockstep_backup_test_age_seconds", "backup_test", "succeeded", JOB_AGE,
     "Time since a test restore last matched the cluster."},
    {"lockstep_backup_test_interval_seconds", "backup_test", "every", JOB_NUMBER,
     "The planned time between test restores."},
    {"lockstep_backup_test_failing", "backup_test", "failing", JOB_NUMBER,
     "1 if the last test restore has failed."},
    {"lockstep_archive_lag_seconds", "archive", "caught_up", JOB_AGE,
     "Time since the archive was last known to have every commit."},
    {"lockstep_restore_obstacle_seqno", "restore", "seqno", JOB_NUMBER,
     "While a new backup is needed, the seqno at which that was last noticed."},
    {"lockstep_scrub_equal_age_seconds", "scrub", "equal", JOB_AGE,
     "Time since the start of the last scrub that found all nodes equal."},
    {"lockstep_scrub_interval_seconds", "scrub", "interval", JOB_NUMBER,
     "Time between the starts of two scrubs."},
    {"lockstep_differences", "differences", "count", JOB_NUMBER,
     "Tables and other objects that are known to differ between the nodes."},
};

/* A metric whose job or field is absent is left out. */
static void put_jobs(FILE *out, const struct ls_facts *f)
{
    json_t *jobs = ls_jobs_of(f, 1);

    for (const struct job_row *r = job_rows; r < job_rows + sizeof(job_rows) / sizeof(job_rows[0]);
         r++) {
        const json_t *job = json_object_get(jobs, r->job);
        const json_t *field = json_object_get(job, r->field);
        double value =
            r->kind == JOB_AGE ? (double)ls_job_age(job, r->field) : json_number_value(field);

        if (json_is_number(field) && (r->kind != JOB_AGE || value >= 0)) {
            fprintf(out, "# HELP %s %s\n# TYPE %s gauge\n%s %.15g\n", r->metric, r->help, r->metric,
                    r->metric, value);
        }
    }
    json_decref(jobs);
}

/* ---- the sample ---- */

static const struct row {
    const char *name;
    const char *type;
    const char *status; /* variable of the server */
    enum kind kind;
    const char *help;
} rows[] = {
    {"lockstep_ready", "gauge", "wsrep_ready", ON_OFF,
     "1 if the node accepts statements (wsrep_ready)."},
    {"lockstep_connected", "gauge", "wsrep_connected", ON_OFF,
     "1 if the node is connected to the cluster."},
    {"lockstep_local_state", "gauge", "wsrep_local_state", NUMBER,
     "Node state: 0 Initialized, 1 Joining, 2 Donor/Desynced, 3 Joined, 4 Synced."},
    {"lockstep_cluster_size", "gauge", "wsrep_cluster_size", NUMBER,
     "Nodes in the current component."},
    {"lockstep_cluster_weight", "gauge", "wsrep_cluster_weight", NUMBER,
     "Sum of the quorum weights (pc.weight) in the component."},
    {"lockstep_cluster_view", "gauge", "wsrep_cluster_conf_id", NUMBER,
     "View number; increases with every membership change."},
    {"lockstep_majority_heard", "gauge", "lockstep_majority_heard", ON_OFF,
     "1 if a quorum has answered recently; writes are blocked while it is 0."},
    {"lockstep_expected_size", "gauge", "lockstep_expected_size", NUMBER,
     "Members and missing nodes."},
    {"lockstep_members_stale", "gauge", "lockstep_members_stale", ON_OFF,
     "1 if this node cannot know the current membership, and shows the last known one."},
    {"lockstep_other_component", "gauge", "lockstep_other_component", ON_OFF,
     "1 if this node is the leader and has found another primary component with the same cluster "
     "name."},
    {"lockstep_behind_seconds", "gauge", "lockstep_behind_seconds", NUMBER,
     "Seconds since the cluster committed the oldest write-set that this node has not received."},
    {"lockstep_replica_lag_seconds", "gauge", "lockstep_replica_lag_seconds", NUMBER,
     "Time since this replica was last known to have applied every commit."},
    {"lockstep_replica_lag_seqnos", "gauge", "lockstep_replica_lag_seqnos", NUMBER,
     "Seqnos that this replica has not applied; absent while it does not hear the leader."},
    {"lockstep_apply_stalled", "gauge", "lockstep_apply_stalled", ON_OFF,
     "1 if the next write-set has not finished for 5 s, for a cause on this node."},
    {"lockstep_apply_lag_seconds", "gauge", "lockstep_apply_lag_seconds", NUMBER,
     "Seconds by which this node applies write-sets later than another Synced node."},
    {"lockstep_ddl_differences", "gauge", "lockstep_ddl_difference_count", NUMBER,
     "Definitions that differ after DDL, counted for each node on which they do."},
    {"lockstep_discarded_commits", "gauge", "lockstep_discarded_count", NUMBER,
     "Commits that a vote has discarded, and that no operator has dismissed."},
    {"lockstep_term", "gauge", "lockstep_term", NUMBER, "Current leader election term."},
    {"lockstep_desyncs", "gauge", "wsrep_desync_count", NUMBER,
     "Operations that keep the node desynced."},
    {"lockstep_read_only", "gauge", "read_only", ON_OFF, "1 if read_only is set, at any level."},

    {"lockstep_last_committed_seqno", "gauge", "wsrep_last_committed", NUMBER,
     "Seqno of the last write-set committed on this node."},
    {"lockstep_ordered_seqno", "gauge", "lockstep_ordered_seqno", NUMBER,
     "Highest seqno known to be ordered; minus the last committed seqno it is the apply lag."},
    {"lockstep_log_first_seqno", "gauge", "lockstep_log_first_seqno", NUMBER,
     "Oldest seqno in the write-set log; a joiner that needs an older one gets an SST."},
    {"lockstep_log_bytes", "gauge", "lockstep_log_bytes", NUMBER, "Size of the write-set log."},
    {"lockstep_log_limit_bytes", "gauge", "lockstep_log_limit_bytes", NUMBER,
     "Size up to which the write-set log keeps write-sets for IST."},
    {"lockstep_ist_window_seconds", "gauge", "lockstep_ist_window_seconds", NUMBER,
     "How long ago a node may have left and still rejoin by IST."},
    {"lockstep_undo_window_seconds", "gauge", "lockstep_log_seconds", NUMBER,
     "How far back lockstepctl undo reaches on this node."},
    {"lockstep_log_sync_seconds", "gauge", "lockstep_log_sync_ms", MILLISECONDS,
     "Mean time of the recent syncs of the write-set log."},
    {"lockstep_log_disk_full", "gauge", "lockstep_log_disk_full", ON_OFF,
     "1 if the disk of the write-set log is nearly full and new write-sets are blocked."},

    {"lockstep_certificate_days", "gauge", "lockstep_certificate_days", NUMBER,
     "Days until the TLS certificate of the node, or a CA certificate in its chain, expires."},

    {"lockstep_replicated_total", "counter", "wsrep_replicated", NUMBER, "Write-sets sent."},
    {"lockstep_replicated_bytes_total", "counter", "wsrep_replicated_bytes", NUMBER,
     "Bytes of write-sets sent."},
    {"lockstep_replicated_keys_total", "counter", "wsrep_repl_keys", NUMBER,
     "Keys in write-sets sent."},
    {"lockstep_replicated_keys_bytes_total", "counter", "wsrep_repl_keys_bytes", NUMBER,
     "Bytes of keys in write-sets sent."},
    {"lockstep_replicated_data_bytes_total", "counter", "wsrep_repl_data_bytes", NUMBER,
     "Bytes of data in write-sets sent."},
    {"lockstep_replicated_other_bytes_total", "counter", "wsrep_repl_other_bytes", NUMBER,
     "Bytes other than keys and data in write-sets sent."},
    {"lockstep_compression_input_bytes_total", "counter", "lockstep_compression_input_bytes",
     NUMBER, "Bytes sent to other sites, before compression."},
    {"lockstep_compression_output_bytes_total", "counter", "lockstep_compression_output_bytes",
     NUMBER, "Bytes sent to other sites, after compression."},
    {"lockstep_received_total", "counter", "wsrep_received", NUMBER, "Write-sets received."},
    {"lockstep_received_bytes_total", "counter", "wsrep_received_bytes", NUMBER,
     "Bytes of write-sets received."},
    {"lockstep_local_commits_total", "counter", "wsrep_local_commits", NUMBER,
     "Local transactions committed."},
    {"lockstep_local_cert_failures_total", "counter", "wsrep_local_cert_failures", NUMBER,
     "Local transactions that failed certification (error 1213)."},
    {"lockstep_local_bf_aborts_total", "counter", "wsrep_local_bf_aborts", NUMBER,
     "Local transactions BF-aborted by an applier."},
    {"lockstep_deadlocks_total", "counter", "lockstep_deadlocks", NUMBER,
     "Local transactions that lost a deadlock within this node (error 1213)."},
    {"lockstep_local_replays_total", "counter", "wsrep_local_replays", NUMBER,
     "Local transactions replayed after a BF abort."},
    {"lockstep_causal_reads_total", "counter", "wsrep_causal_reads", NUMBER,
     "Causal reads (wsrep_sync_wait)."},
    {"lockstep_apply_waits_total", "counter", "wsrep_apply_waits", NUMBER,
     "Times an applier waited for another applier."},

    {"lockstep_send_queue", "gauge", "wsrep_local_send_queue", NUMBER,
     "Write-sets in the send queue."},
    {"lockstep_send_queue_avg", "gauge", "wsrep_local_send_queue_avg", NUMBER,
     "Mean length of the send queue since FLUSH STATUS."},
    {"lockstep_receive_queue", "gauge", "wsrep_local_recv_queue", NUMBER,
     "Write-sets in the receive queue, waiting to be applied."},
    {"lockstep_receive_queue_max", "gauge", "wsrep_local_recv_queue_max", NUMBER,
     "Greatest length of the receive queue since FLUSH STATUS."},
    {"lockstep_receive_queue_avg", "gauge", "wsrep_local_recv_queue_avg", NUMBER,
     "Mean length of the receive queue since FLUSH STATUS."},

    {"lockstep_flow_control_paused_seconds_total", "counter", "wsrep_flow_control_paused_ns",
     NANOSECONDS, "Time for which flow control paused replication."},
    {"lockstep_flow_control_paused_ratio", "gauge", "wsrep_flow_control_paused", NUMBER,
     "Fraction of the time since FLUSH STATUS for which flow control paused replication."},
    {"lockstep_flow_control_sent_total", "counter", "wsrep_flow_control_sent", NUMBER,
     "Flow control pauses that this node triggered."},
    {"lockstep_flow_control_received_total", "counter", "wsrep_flow_control_recv", NUMBER,
     "Flow control pauses that any node triggered."},
    {"lockstep_flow_control_active", "gauge", "wsrep_flow_control_active", ON_OFF,
     "1 while flow control pauses replication."},
    {"lockstep_flow_control_requested", "gauge", "wsrep_flow_control_requested", ON_OFF,
     "1 while this node triggers flow control."},
    {"lockstep_flow_control_left", "gauge", "lockstep_flow_control_left", ON_OFF,
     "1 while this node applies too slowly and no longer triggers flow control (fc.time_limit)."},

    {"lockstep_cert_index_keys", "gauge", "wsrep_cert_index_size", NUMBER,
     "Keys in the certification index."},
    {"lockstep_cert_interval", "gauge", "wsrep_cert_interval", NUMBER,
     "Mean number of write-sets ordered while a write-set was in flight."},
    {"lockstep_cert_deps_distance", "gauge", "wsrep_cert_deps_distance", NUMBER,
     "Mean number of write-sets that could be applied in parallel."},
    {"lockstep_apply_out_of_order_ratio", "gauge", "wsrep_apply_oooe", NUMBER,
     "Fraction of write-sets that started to apply out of order."},
    {"lockstep_apply_window", "gauge", "wsrep_apply_window", NUMBER,
     "Mean number of write-sets being applied concurrently."},
    {"lockstep_commit_window", "gauge", "wsrep_commit_window", NUMBER,
     "Mean number of write-sets being committed concurrently."},
    {"lockstep_open_transactions", "gauge", "wsrep_open_transactions", NUMBER,
     "Open local transactions that have written."},
    {"lockstep_open_connections", "gauge", "wsrep_open_connections", NUMBER,
     "Connections that are running a TOI statement."},
};

static void head(FILE *f, const char *name, const char *type, const char *help)
{
    fprintf(f, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
}

static void flag(FILE *f, const char *name, bool on, const char *help)
{
    head(f, name, "gauge", help);
    fprintf(f, "%s %d\n", name, on);
}

static void number(FILE *f, double value)
{
    if (value == floor(value) && fabs(value) < 1e15) {
        fprintf(f, "%.0f", value);
    } else {
        fprintf(f, "%.9g", value);
    }
}

static void put_row(FILE *f, const struct row *r, const struct ls_health_sample *s)
{
    const char *text = ls_health_sample_find(s, r->status);
    double value;
    char *end;

    if (text == NULL) {
        return;
    }
    if (r->kind == ON_OFF) {
        value = ls_health_sample_is_on(s, r->status);
    } else {
        value = strtod(text, &end);
        if (end == text || *end != '\0' || !isfinite(value)) {
            return;
        }
        value = r->kind == NANOSECONDS    ? value / 1e9
                : r->kind == MILLISECONDS ? value / 1e3
                                          : value;
    }
    head(f, r->name, r->type, r->help);
    fprintf(f, "%s ", r->name);
    number(f, value);
    fputc('\n', f);
}

/* Backslash, quote and line end (from inside of JSON), as the format wants them; what is no ASCII
 * letter of a name stays, since the sample is UTF-8. */
static void label(FILE *f, const char *text)
{
    for (; *text != '\0'; text++) {
        if (*text == '\n') {
            fputs("\\n", f);
        } else {
            if (*text == '\\' || *text == '"') {
                fputc('\\', f);
            }
            fputc(*text, f);
        }
    }
}

/* ---- what is more than a number: JSON in a status variable (plugin/provider/stats/export.c) ----
 */

static json_t *json_of(const struct ls_health_sample *s, const char *name)
{
    const char *text = ls_health_sample_find(s, name);

    return text != NULL ? json_loads(text, 0, NULL) : NULL;
}

/* How many members before this one have its name. */
static size_t namesakes(const json_t *members, size_t at)
{
    const json_t *name = json_object_get(json_array_get(members, at), "name");
    size_t count = 0;

    for (size_t i = 0; i < at; i++) {
        count += json_equal(name, json_object_get(json_array_get(members, i), "name")) != 0;
    }
    return count;
}

static void member_series(FILE *f, const json_t *members, const char *name, const char *field,
                          double scale, const char *help)
{
    bool headed = false;

    for (size_t i = 0; i < json_array_size(members) && i < LS_METRICS_LABELS_MAX; i++) {
        const json_t *m = json_array_get(members, i);
        const char *who = json_string_value(json_object_get(m, "name"));
        const json_t *value = json_object_get(m, field);
        if (who == NULL || !(json_is_number(value) || json_is_boolean(value))) {
            continue;
        }
        if (!headed) {
            head(f, name, "gauge", help);
            headed = true;
        }
        fprintf(f, "%s{member=\"", name);
        label(f, who);
        size_t duplicate = namesakes(members, i);
        if (duplicate > 0) { /* Prometheus rejects a series that appears twice */
            fprintf(f, "\",duplicate=\"%zu", duplicate);
        }
        fputs("\"} ", f);
        number(f, json_is_true(value) ? 1 : json_number_value(value) * scale);
        fputc('\n', f);
    }
}

static void put_members(FILE *f, const struct ls_health_sample *s)
{
    json_t *members = json_of(s, "lockstep_member_table");

    member_series(f, members, "lockstep_member_state", "state", 1,
                  "State of each node, numbered as in lockstep_local_state.");
    member_series(f, members, "lockstep_member_votes", "votes", 1,
                  "1 if the node counts for quorum.");
    member_series(f, members, "lockstep_member_lag_write_sets", "lag", 1,
                  "Write-sets that each node has not applied yet; only the leader reports it.");
    json_decref(members);
    members = ls_health_sample_rows(s, "lockstep_member_row");
    member_series(f, members, "lockstep_member_reachable", "reachable", 1,
                  "1 for each node that this node has heard from in the last 3 s.");
    member_series(f, members, "lockstep_member_lag_seconds", "lag_seconds", 1,
                  "Lag of each replica, as it has reported it to this node.");
    member_series(f, members, "lockstep_member_drained", "drained", 1,
                  "1 for each node that is drained.");
    member_series(f, members, "lockstep_member_round_trip_seconds", "rtt_ms", 1e-3,
                  "Round-trip time from this node to each other node.");
    json_decref(members);
}

static void put_missing(FILE *f, const struct ls_health_sample *s)
{
    struct ls_facts facts = ls_health_facts(s);
    json_t *members = ls_health_sample_rows(s, "lockstep_member_row");
    json_t *missing = ls_missing_nodes(&facts, members);

    for (size_t i = 0; i < json_array_size(missing); i++) {
        json_t *row = json_array_get(missing, i);

        json_object_set_new(row, "missing", json_true());
        if (strcmp(ls_problems_field(row, "reason"), "inconsistent") == 0) {
            json_object_set_new(row, "inconsistent", json_true());
        }
    }
    member_series(f, missing, "lockstep_member_missing", "missing", 1,
                  "1 for each node that the cluster expects, and that is no member.");
    member_series(f, missing, "lockstep_member_inconsistent", "inconsistent", 1,
                  "1 for each missing node that has left as inconsistent.");
    json_decref(missing);
    json_decref(members);
}

static void disk_series(FILE *f, const json_t *disks, const char *name, const char *field,
                        const char *help)
{
    if (json_array_size(disks) > 0) {
        head(f, name, "gauge", help);
    }
    for (size_t i = 0; i < json_array_size(disks) && i < LS_METRICS_LABELS_MAX; i++) {
        const json_t *disk = json_array_get(disks, i);

        fprintf(f, "%s{path=\"", name);
        label(f, ls_problems_field(disk, "path"));
        fprintf(f, "\"} %.0f\n", json_number_value(json_object_get(disk, field)));
    }
}

static void put_disks(FILE *f, const struct ls_health_sample *s)
{
    json_t *nodes = ls_health_sample_rows(s, "lockstep_member_row");
    json_t *missing = ls_health_sample_rows(s, "lockstep_missing_row");
    const json_t *own = NULL;

    json_array_extend(nodes, missing);
    for (size_t i = 0; i < json_array_size(nodes); i++) {
        json_t *row = json_array_get(nodes, i);
        const json_t *disk = ls_disks_worst(row);

        if (json_is_true(json_object_get(row, "self"))) {
            own = json_object_get(row, "disks");
        }
        if (disk != NULL &&
            (json_is_true(json_object_get(row, "reachable")) || ls_disks_explain_absence(row))) {
            json_object_set_new(row, "disk_state", json_integer(ls_disk_level(disk)));
        }
    }
    disk_series(f, own, "lockstep_disk_free_bytes", "free_bytes",
                "Free space on each disk with this node's data, write-set log or binary log.");
    disk_series(f, own, "lockstep_disk_size_bytes", "size_bytes", "Size of each of those disks.");
    member_series(f, nodes, "lockstep_member_disk_state", "disk_state", 1,
                  "The worst disk of each node: 0 has enough space, 1 is low on space, 2 is full.");
    json_decref(missing);
    json_decref(nodes);
}

static void put_flow_culprit(FILE *f, const struct ls_health_sample *s)
{
    json_t *culprits = json_of(s, "lockstep_flow_control_table");
    const char *name;
    json_t *seconds;
    size_t count = 0;

    if (json_object_size(culprits) > 0) {
        head(f, "lockstep_flow_control_asked_seconds_total", "counter",
             "Time for which flow control paused this node, by the node that triggered it.");
    }
    json_object_foreach(culprits, name, seconds)
    {
        if (json_is_number(seconds) && count++ < LS_METRICS_LABELS_MAX) {
            fputs("lockstep_flow_control_asked_seconds_total{member=\"", f);
            label(f, name);
            fprintf(f, "\"} %.9g\n", json_number_value(seconds));
        }
    }
    json_decref(culprits);
}

static void put_conflicts(FILE *f, const struct ls_health_sample *s)
{
    json_t *tables = json_of(s, "lockstep_conflict_table");
    const char *name;
    json_t *n;
    size_t count = 0;

    if (json_object_size(tables) > 0) {
        head(f, "lockstep_conflicts_total", "counter",
             "Local transactions that failed certification, were BF-aborted or lost a deadlock, by "
             "table.");
    }
    json_object_foreach(tables, name, n)
    {
        if (json_is_number(n) && count++ < LS_METRICS_LABELS_MAX) {
            fputs("lockstep_conflicts_total{table=\"", f);
            label(f, name);
            fprintf(f, "\"} %.0f\n", json_number_value(n));
        }
    }
    json_decref(tables);
}

/* {"buckets": [[le, count], ...], "sum": seconds, "count": n}, counts not yet added up. */
static void put_histogram(FILE *f, const struct ls_health_sample *s, const char *variable,
                          const char *name, const char *help)
{
    json_t *h = json_of(s, variable);
    const json_t *buckets = json_object_get(h, "buckets");
    double sum = json_number_value(json_object_get(h, "sum"));
    double below = 0;

    if (json_array_size(buckets) > 0) {
        head(f, name, "histogram", help);
        for (size_t i = 0; i < json_array_size(buckets); i++) {
            const json_t *b = json_array_get(buckets, i);
            below += json_number_value(json_array_get(b, 1));
            fprintf(f, "%s_bucket{le=\"%.9g\"} %.0f\n", name,
                    json_number_value(json_array_get(b, 0)), below);
        }
        below += json_number_value(json_object_get(h, "over"));
        fprintf(f, "%s_bucket{le=\"+Inf\"} %.0f\n%s_sum %.9g\n%s_count %.0f\n", name, below, name,
                sum, name, below);
    }
    json_decref(h);
}

static void put_transfer(FILE *f, const struct ls_health_sample *s)
{
    json_t *t = json_of(s, "lockstep_transfer_table");
    const json_t *done = json_object_get(t, "done"), *total = json_object_get(t, "total");
    const char *kind = json_string_value(json_object_get(t, "kind"));

    if (kind != NULL && strcmp(kind, "SST") == 0) {
        head(f, "lockstep_sst_done_bytes", "gauge", "Bytes copied so far in the running SST.");
        fprintf(f, "lockstep_sst_done_bytes %.0f\n", json_number_value(done));
        head(f, "lockstep_sst_expected_bytes", "gauge", "Estimated size of the running SST.");
        fprintf(f, "lockstep_sst_expected_bytes %.0f\n", json_number_value(total));
    } else if (json_is_number(done) && json_is_number(total)) {
        head(f, "lockstep_transfer_done", "gauge", "Write-sets applied so far in the running IST.");
        fprintf(f, "lockstep_transfer_done %.0f\n", json_number_value(done));
        head(f, "lockstep_transfer_total", "gauge", "Write-sets expected in the running IST.");
        fprintf(f, "lockstep_transfer_total %.0f\n", json_number_value(total));
    }
    json_decref(t);
}

static void put_mismatches(FILE *f, const struct ls_health_sample *s)
{
    json_t *list = json_of(s, "lockstep_ddl_mismatches");

    if (json_is_array(list)) {
        head(f, "lockstep_ddl_mismatches", "gauge",
             "DDL that failed on some nodes only, and that no operator has dismissed.");
        fprintf(f, "lockstep_ddl_mismatches %zu\n", json_array_size(list));
    }
    json_decref(list);
}

static void put_differences(FILE *f, const struct ls_health_sample *s)
{
    json_t *list = json_of(s, "lockstep_ddl_differences");

    if (json_array_size(list) > 0) {
        head(f, "lockstep_ddl_difference_seqno", "gauge",
             "For the first definitions that differ: the last statement on the object.");
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *d = json_array_get(list, i);

        fputs("lockstep_ddl_difference_seqno{member=\"", f);
        label(f, ls_problems_field(d, "node"));
        fputs("\",object=\"", f);
        label(f, ls_problems_field(d, "object"));
        fprintf(f, "\"} %.0f\n", json_number_value(json_object_get(d, "seqno")));
    }
    json_decref(list);
}

static void put_discarded(FILE *f, const struct ls_health_sample *s)
{
    json_t *list = json_of(s, "lockstep_discarded_commits");

    if (json_array_size(list) > 0) {
        head(f, "lockstep_discarded_commit_time_seconds", "gauge",
             "For the oldest discarded commits: when this node learned of the loss.");
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *c = json_array_get(list, i);

        fprintf(f, "lockstep_discarded_commit_time_seconds{seqno=\"%.0f\",member=\"",
                json_number_value(json_object_get(c, "seqno")));
        label(f, ls_problems_field(c, "node"));
        fprintf(f, "\"} %.0f\n", json_number_value(json_object_get(c, "time")));
    }
    json_decref(list);
}

static void put_long_ddl(FILE *f, const struct ls_health_sample *s)
{
    json_t *ddl = json_of(s, "lockstep_long_ddl");

    if (ls_health_sample_find(s, "lockstep_long_ddl") != NULL) {
        head(f, "lockstep_long_ddl_seconds", "gauge",
             "Time for which the running DDL statement has blocked all commits; 0 below 3 s.");
        fprintf(f, "lockstep_long_ddl_seconds %.0f\n",
                json_number_value(json_object_get(ddl, "seconds")));
    }
    json_decref(ddl);
}

static bool is_alike(const json_t *a, const json_t *b)
{
    return json_equal(json_object_get(a, "code"), json_object_get(b, "code")) &&
           json_equal(json_object_get(a, "level"), json_object_get(b, "level"));
}

static void text_label(FILE *f, const char *name, const char *text)
{
    char *steady = ls_health_text_without_figures(text);

    fprintf(f, ",%s=\"", name);
    label(f, steady);
    fputc('"', f);
    free(steady);
}

/* Returns the problem's line, for free(); NULL: no memory. */
static char *line_of(const json_t *problem)
{
    char *line = NULL;
    size_t size;
    FILE *f = open_memstream(&line, &size);

    if (f == NULL) {
        return NULL;
    }
    fprintf(f, "lockstep_problem_info{code=\"%s\",level=\"%s\",member=\"",
            ls_problems_field(problem, "code"), ls_problems_field(problem, "level"));
    label(f, ls_problems_field(problem, "node"));
    fputc('"', f);
    text_label(f, "title", ls_problems_field(problem, "title"));
    text_label(f, "detail", ls_problems_field(problem, "detail"));
    fputs("} 1\n", f);
    if (fclose(f) != 0) {
        free(line);
        return NULL;
    }
    return line;
}

/* Problems that differ only in figures are one series. */
static void put_problem_texts(FILE *f, const json_t *problems)
{
    json_auto_t *written = json_object();

    if (json_array_size(problems) > 0) {
        head(f, "lockstep_problem_info", "gauge",
             "Each problem with its advice in labels; the value is always 1.");
    }
    for (size_t i = 0; i < json_array_size(problems) && i < LS_METRICS_LABELS_MAX; i++) {
        char *line = line_of(json_array_get(problems, i));

        if (line != NULL && json_object_get(written, line) == NULL) {
            json_object_set_new(written, line, json_true());
            fputs(line, f);
        }
        free(line);
    }
}

/* Those of /health, but for the limits of this endpoint's own policy. */
static void put_problems(FILE *f, const struct ls_health_sample *s, bool disabled)
{
    json_t *report = json_object();

    ls_health_add_problems(report, s, &(struct ls_health_policy){}, disabled);
    json_t *problems = json_object_get(report, "problems");
    flag(f, "lockstep_healthy", json_is_true(json_object_get(report, "healthy")),
         "1 if this node knows of no error and no warning.");
    put_problem_texts(f, problems);
    if (json_array_size(problems) > 0) {
        head(f, "lockstep_problems", "gauge", "The problems that this node knows of, by code.");
    }
    while (json_array_size(problems) > 0) {
        const json_t *first = json_array_get(problems, 0);
        size_t count = 1;

        for (size_t i = json_array_size(problems); i-- > 1;) {
            if (is_alike(first, json_array_get(problems, i))) {
                json_array_remove(problems, i);
                count++;
            }
        }
        fprintf(f, "lockstep_problems{code=\"%s\",level=\"%s\"} %zu\n",
                ls_problems_field(first, "code"), ls_problems_field(first, "level"), count);
        json_array_remove(problems, 0);
    }
    json_decref(report);
}

static void put_info(FILE *f, const struct ls_health_sample *s)
{
    static const char *const labels[][2] = {
        {"node", "wsrep_node_name"},
        {"provider", "wsrep_provider_name"},
        {"version", "lockstep_version"},
        {"cluster", "wsrep_cluster_name"},
        {"uuid", "wsrep_cluster_state_uuid"},
        {"leader", "lockstep_leader"},
        {"role", "lockstep_role"},
        {"site", "lockstep_site"},
    };
    bool first = true;

    head(f, "lockstep_info", "gauge",
         "Identity of the node and the cluster in labels; the value is always 1.");
    fputs("lockstep_info{", f);
    for (size_t i = 0; i < sizeof(labels) / sizeof(labels[0]); i++) {
        const char *value = ls_health_sample_find(s, labels[i][1]);
        if (value != NULL) {
            fprintf(f, "%s%s=\"", first ? "" : ",", labels[i][0]);
            label(f, value);
            fputc('"', f);
            first = false;
        }
    }
    fputs("} 1\n", f);
}

void ls_metrics_render(const struct ls_health_sample *s, const struct ls_health_verdict *v,
                       bool disabled, char **body, size_t *size)
{
    const char *status = ls_health_sample_find(s, "wsrep_cluster_status");
    FILE *f = open_memstream(body, size);

    if (f == NULL) {
        *body = NULL;
        return;
    }
    flag(f, "lockstep_server_answers", v->answers, "1 if the server answered within the timeout.");
    flag(f, "lockstep_up", v->up, "1 if a load balancer may send traffic to this node.");
    flag(f, "lockstep_writer", v->writer,
         "1 if this node is the writer for single-writer routing.");
    flag(f, "lockstep_replica", v->replica, "1 if a load balancer may send reads to this node.");
    flag(f, "lockstep_donor", v->donor, "1 if the node is a donor or is desynced.");
    flag(f, "lockstep_disabled", disabled,
         "1 if the disabled-file has taken the node out of rotation.");
    /* Also without an answer: an alert on a cluster without a primary component needs the
     * series. */
    flag(f, "lockstep_primary", v->answers && status != NULL && strcmp(status, "Primary") == 0,
         "1 if the node is in a primary component.");
    put_problems(f, s, disabled);
    if (v->answers) {
        put_info(f, s);
        for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
            put_row(f, &rows[i], s);
        }
        put_members(f, s);
        put_missing(f, s);
        put_disks(f, s);
        put_flow_culprit(f, s);
        put_conflicts(f, s);
        put_histogram(f, s, "lockstep_commit_histogram", "lockstep_commit_order_seconds",
                      "Time from sending a local write-set until it is ordered.");
        put_transfer(f, s);
        put_long_ddl(f, s);
        put_mismatches(f, s);
        put_discarded(f, s);
        put_differences(f, s);
        struct ls_facts facts = ls_health_facts(s);
        put_jobs(f, &facts);
    }
    if (fclose(f) != 0) {
        free(*body);
        *body = NULL;
    }
}
