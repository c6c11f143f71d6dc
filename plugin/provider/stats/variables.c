/* See variables.h. docs/reference/status.md describes each variable. */
#include "plugin/provider/stats/variables.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/client/conflicts.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/client/converted_writes.h"
#include "plugin/provider/ddl/build/builds.h"
#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/mariadb/hooks/generated_ids.h"
#include "plugin/provider/mariadb/hooks/init_file.h"
#include "plugin/provider/mariadb/hooks/unwaited_write.h"
#include "plugin/provider/mariadb/server/abi/services.h"
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/session/connections.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/node/commit_wait.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/proxy_clients.h"
#include "plugin/provider/node/restrictions.h"
#include "plugin/provider/node/shared_settings.h"
#include "plugin/provider/recovery/binlog_report.h"
#include "plugin/provider/recovery/fulltext.h"
#include "plugin/provider/recovery/storage.h"
#include "plugin/provider/recv/context.h"
#include "plugin/provider/stats/events.h"
#include "plugin/provider/stats/members.h"
#include "plugin/provider/stats/proxy_checks.h"
#include "plugin/provider/stats/rows.h"
#include "plugin/provider/transfer/watch.h"
#include "plugin/provider/transparent/engine_choice.h"

#include "plugin/records/patching.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- the inputs ---- */

/* The state of the node from which the values are made. Values that must agree with each other are
 * read together. */

struct inputs_log {
    bool is_read;
    int64_t first_seqno; /* -1: there is no log */
    struct ls_log_stats stats;
};

struct inputs_list {
    json_t *first; /* as many as a variable holds */
    size_t count;  /* all */
};

struct inputs_differences {
    struct inputs_list list;
    int64_t compared; /* the list has the results up to this seqno */
};

struct inputs_wait {
    bool is_read;
    char text[LS_COMMIT_WAIT_SIZE];
    unsigned long blocker; /* the connection that the text names, or 0 */
};

struct inputs {
    struct ls_provider *p;
    const struct ls_members *all;

    /* Copied under the provider's `lock`. */
    const char *log_sync, *ack_level, *read_mode;
    bool left_flow, apply_stalled;
    bool may_write;            /* it has been Synced in the present component */
    struct ls_fitness fitness; /* zero until the node has joined */
    char apply_wait[LS_APPLY_WAIT_SIZE];
    char cluster_address[sizeof(((struct ls_provider *)NULL)->cluster.address)];
    char fenced_by[sizeof(((struct ls_provider *)NULL)->cluster.fenced_by)];

    /* Read at the first call of their functions below. */
    struct inputs_log log;
    struct inputs_differences differences;
    struct inputs_list discarded;
    struct inputs_wait commit_wait;
};

/* Fills in *in, which refers to `all` until inputs_end() frees its lists. */
static void inputs_begin(struct inputs *in, struct ls_provider *p, const struct ls_members *all)
{
    *in = (struct inputs){.p = p, .all = all};
    ls_mutex_lock(&p->lock);
    in->log_sync = p->settings.log_sync_majority ? "majority" : "none";
    in->ack_level = p->settings.ack_all ? "all" : p->settings.ack_applied ? "applied" : "majority";
    in->read_mode = p->settings.read_auto ? "auto" : p->settings.read_lease ? "lease" : "quorum";
    in->left_flow = p->state.left_flow;
    in->apply_stalled = p->stall.stalled;
    in->may_write = p->stall.fitness.may_write && p->stall.component == p->cluster.components;
    if (atomic_load(&p->state.phase) >= LS_PHASE_JOINED) {
        in->fitness = p->stall.fitness;
    }
    ls_text_copy(in->apply_wait, sizeof(in->apply_wait), p->stall.text);
    ls_text_copy(in->cluster_address, sizeof(in->cluster_address), p->cluster.address);
    ls_text_copy(in->fenced_by, sizeof(in->fenced_by), p->cluster.fenced_by);
    ls_mutex_unlock(&p->lock);
}

static void inputs_end(struct inputs *in)
{
    json_decref(in->differences.list.first);
    json_decref(in->discarded.first);
}

static const struct inputs_log *inputs_log(struct inputs *in)
{
    if (in->log.is_read) {
        return &in->log;
    }
    struct ls_engine *e = ls_node_use_engine(in->p);

    in->log = (struct inputs_log){.is_read = true, .first_seqno = -1};
    if (e != NULL) {
        in->log.first_seqno = ls_log_first_seqno(ls_engine_log(e));
        ls_log_get_stats(ls_engine_log(e), &in->log.stats);
        ls_node_drop_engine(in->p);
    }
    return &in->log;
}

static const struct inputs_differences *inputs_differences(struct inputs *in)
{
    struct inputs_differences *d = &in->differences;

    if (d->list.first == NULL) {
        d->compared = ls_compare_upto(in->p); /* first, so that the list has its results */
        d->list.first = ls_event_ddl_differences(in->p, &d->list.count);
    }
    return d;
}

static const struct inputs_list *inputs_discarded(struct inputs *in)
{
    if (in->discarded.first == NULL) {
        in->discarded.first = ls_event_discarded(in->p, &in->discarded.count);
    }
    return &in->discarded;
}

static const struct inputs_wait *inputs_commit_wait(struct inputs *in)
{
    if (!in->commit_wait.is_read) {
        in->commit_wait.blocker = ls_commit_wait_describe(&in->fitness, in->commit_wait.text);
        in->commit_wait.is_read = true;
    }
    return &in->commit_wait;
}

/* ---- values that are JSON ---- */

/* Builds the values of the status variables that are JSON and belong to no other file. Each
 * function returns a new reference to the value of the variable that it is named after. */

static json_t *member_table_json(const struct ls_members *all)
{
    const struct ls_config *c = &all->config;
    const struct ls_engine_stats *s = &all->stats;
    int64_t ordered = all->ordered;
    json_t *list = json_array();

    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];
        json_t *o = json_object();
        json_object_set_new(o, "name", ls_rows_string(m->name));
        json_object_set_new(o, "state", json_integer(m->state));
        json_object_set_new(o, "votes", json_integer(m->role == LS_MEMBER_VOTER));
        json_object_set_new(o, "no_data", json_integer(m->no_data));
        if (m->replica) {
            json_object_set_new(o, "replica", json_integer(1));
        }
        if (ls_members_is_stale(all, m)) {
            json_object_set_new(o, "stale", json_integer(1));
        }
        for (uint32_t k = 0; k < s->applied_count; k++) {
            if (ls_uuid_equal(&s->applied[k].id, &m->id) && ordered >= s->applied[k].seqno) {
                json_object_set_new(o, "lag", json_integer(ordered - s->applied[k].seqno));
            }
        }
        json_array_append_new(list, o);
    }
    return list;
}

static void add_count(void *ctx, const char *name, uint64_t n)
{
    json_object_set_new(ctx, name, json_integer((json_int_t)n));
}

static json_t *conflict_table_json(struct ls_provider *p)
{
    json_t *o = json_object();

    ls_conflicts_each(&p->client->conflicts, add_count, o);
    return o;
}

static json_t *flow_control_table_json(const struct ls_engine_stats *s)
{
    json_t *o = json_object();

    for (uint32_t i = 0; i < s->culprit_count; i++) {
        json_t *name = ls_rows_string(s->culprits[i].name);
        json_object_set_new(o, json_string_value(name), json_real((double)s->culprits[i].ns / 1e9));
        json_decref(name);
    }
    return o;
}

static json_t *commit_histogram_json(const struct ls_engine_stats *s)
{
    json_t *buckets = json_array();

    for (size_t i = 0; i < LS_LATENCY_BUCKETS; i++) {
        json_array_append_new(buckets, json_pack("[f,I]", ls_engine_latency_bounds[i],
                                                 (json_int_t)s->latency_buckets[i]));
    }
    return json_pack("{s:o,s:I,s:f}", "buckets", buckets, "over",
                     (json_int_t)s->latency_buckets[LS_LATENCY_BUCKETS], "sum", s->latency_sum_s);
}

/* Returns where the write-set log ends, by which lockstepctl recover ranks the survivors. */
static json_t *log_position_json(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);
    struct ls_log_pos last = {};

    if (e != NULL) {
        last = ls_log_last(ls_engine_log(e));
        ls_node_drop_engine(p);
    }
    ls_mutex_lock(&p->lock);
    struct ls_uuid group = p->cluster.config.group;
    uint64_t epoch = p->cluster.config.epoch;
    ls_mutex_unlock(&p->lock);
    return last.index == 0 || ls_uuid_is_zero(&group)
               ? json_null()
               : json_pack("{s:s,s:I,s:I,s:I,s:I}", "uuid", LS_UUID_STR(&group), "seqno",
                           (json_int_t)last.seqno, "epoch", (json_int_t)epoch, "term",
                           (json_int_t)last.term, "index", (json_int_t)last.index);
}

/* ---- builds ---- */

/* Renders ddl/build/builds.h as JSON, for lockstep_ddl_builds. */

#define VALUE_MOST 2000 /* bytes; the server cuts a longer one */

static json_t *progress_of(const struct ls_member *m, const struct ls_builder_seen *seen)
{
    static const char *const states[LS_PARTS] = {"queued", "building", "ready", "finishing",
                                                 "later",  "failed",   "later"};
    const struct ls_build_progress at =
        seen != NULL ? seen->progress : (struct ls_build_progress){};
    json_t *o = json_object();

    ls_rows_set_text(o, "node", m->name);
    ls_rows_set_text(o, "state", states[at.part]);
    if (at.part == LS_PART_WORKING) {
        ls_rows_set_number(o, at.rows > 0 ? "rows" : "percent",
                           at.rows > 0 ? (int64_t)at.rows : at.percent);
    }
    return o;
}

static json_t *describe(const struct ls_build *b, const struct ls_config *members)
{
    const struct ls_member *origin = ls_config_find(members, &b->origin);
    json_t *o = json_object(), *nodes = json_array();
    char table[sizeof(b->name)];

    snprintf(table, sizeof(table), "%s.%s", b->name.db, b->name.table);
    ls_rows_set_number(o, "seqno", b->seqno);
    ls_rows_set_text(o, "statement", b->statement);
    ls_rows_set_text(o, "table", table);
    ls_rows_set_text(o, "node", origin != NULL ? origin->name : "");
    ls_rows_set_number(o, "seconds", (ls_clock_us() - b->begun_us) / 1000000);
    json_object_set_new(o, "writers_wait", json_boolean(b->locks & LS_BUILD_LOCKS_TABLE));
    for (const struct ls_member *m = members->members; m < members->members + members->count; m++) {
        if (!m->no_data && json_dumpb(nodes, NULL, 0, JSON_COMPACT) < VALUE_MOST / 2) {
            json_array_append_new(nodes, progress_of(m, ls_builders_find(&b->builders, m)));
        }
    }
    json_object_set_new(o, "nodes", nodes);
    return o;
}

/* Returns a new array with the newest builds, as many as a status variable holds. */
static json_t *builds_json(struct ls_provider *p)
{
    json_t *all = json_array();

    ls_mutex_lock(&p->lock);
    for (const struct ls_build *b = p->apply->builds->first; b != NULL; b = b->next) {
        if (!ls_builds_is_over(p, b)) {
            json_array_append_new(all, describe(b, &p->cluster.config));
        }
    }
    ls_mutex_unlock(&p->lock);
    while (json_dumpb(all, NULL, 0, JSON_COMPACT) > VALUE_MOST) {
        json_array_remove(all, json_array_size(all) - 1);
    }
    return all;
}

/* ---- the values ---- */

/* Each row has a name, a function below that writes the value, and that function's argument, in
 * which in is the struct inputs. export.c passes the table on in parts. */
#define VARIABLES(X)                                                                               \
    X(version, put_text, LS_VERSION)                                                               \
    X(log_sync, put_text, in->log_sync)                                                            \
    X(ack_level, put_text, in->ack_level)                                                          \
    X(primary, put_flag, in->all->stats.primary)                                                   \
    X(node_name, put_text, in->p->server.node_name)                                                \
    X(cluster_name, put_cluster_name, in->p)                                                       \
    X(cluster_size, put_count, in->all->config.count)                                              \
    X(group_uuid, put_text, LS_UUID_STR(&in->all->config.group))                                   \
    X(leader, put_text, leader_name(in->all))                                                      \
    X(term, put_count, in->all->stats.term)                                                        \
    X(members, put_members, in->all)                                                               \
    X(majority_heard, put_flag, in->all->stats.majority)                                           \
    X(other_component, put_flag, in->all->stats.twin)                                              \
    X(behind_seconds, put_number, in->all->stats.behind_us / 1000000)                              \
    X(waiting_for, put_text, in->all->stats.waiting_for)                                           \
    X(init_file_pending, put_flag, ls_init_file_is_pending())                                      \
    X(stuck, put_text, in->all->stats.stuck)                                                       \
    X(flow_control_by, put_text, in->all->stats.fc_by)                                             \
    X(flow_control_last, put_text, in->all->stats.fc_last)                                         \
    X(flow_control_left, put_flag, in->left_flow)                                                  \
    X(log_disk_full, put_flag, in->all->stats.log_full)                                            \
    X(writer, put_flag, is_writer(in))                                                             \
    X(apply_wait, put_text, in->apply_wait)                                                        \
    X(apply_stalled, put_flag, in->apply_stalled)                                                  \
    X(log_first_seqno, put_number, inputs_log(in)->first_seqno)                                    \
    X(log_bytes, put_count, inputs_log(in)->stats.bytes)                                           \
    X(certificate_days, put_certificate_days, in->p)                                               \
    X(ordered_seqno, put_number, in->all->ordered)                                                 \
    X(member_table, put_json, member_table_json(in->all))                                          \
    X(conflict_table, put_json, conflict_table_json(in->p))                                        \
    X(flow_control_table, put_json, flow_control_table_json(&in->all->stats))                      \
    X(commit_histogram, put_json, commit_histogram_json(&in->all->stats))                          \
    X(transfer_table, put_json, ls_transfer_table(in->p))                                          \
    X(format, put_count, in->all->config.format)                                                   \
    X(format_supported, put_count, LS_RECORD_FORMAT)                                               \
    X(format_enables, put_format_enables, in->all->config.format)                                  \
    X(format_obstacle, put_text, in->all->stats.format_obstacle)                                   \
    X(read_mode, put_text, in->read_mode)                                                          \
    X(read_lease, put_flag, in->all->stats.read_lease)                                             \
    X(expected_size, put_expected_size, &in->all->config)                                          \
    X(members_stale, put_flag, in->all->stale)                                                     \
    X(log_sync_ms, put_ms_unless_zero, in->all->reports.own.sync_us)                               \
    X(cluster_address, put_text, in->cluster_address)                                              \
    X(fenced_by, put_text, in->fenced_by)                                                          \
    X(flow_control_recent, put_flag, atomic_load(&in->p->cluster.flow_recent))                     \
    X(data_disk_free_bytes, put_free_bytes, in->p->server.data_dir)                                \
    X(transfer, put_transfer, in->p)                                                               \
    X(long_ddl, put_json_or_null, ls_event_long_ddl(in->p))                                        \
    X(ddl_builds, put_json, builds_json(in->p))                                                    \
    X(ddl_mismatches, put_json, ls_event_ddl_mismatches(in->p))                                    \
    X(ddl_differences, put_json, json_incref(inputs_differences(in)->list.first))                  \
    X(ddl_difference_count, put_count, inputs_differences(in)->list.count)                         \
    X(ddl_compared, put_number, inputs_differences(in)->compared)                                  \
    X(may_differ, put_flag, may_differ(in->p))                                                     \
    X(last_event, put_number, ls_timeline_last_id(&in->p->timeline))                               \
    X(log_position, put_json, log_position_json(in->p))                                            \
    X(ist_window_seconds, put_count, in->all->stats.ist_window_seconds)                            \
    X(log_seconds, put_count, in->all->stats.log_seconds)                                          \
    X(log_limit_bytes, put_count, in->all->stats.log_limit_bytes)                                  \
    X(log_sized_by, put_text,                                                                      \
      in->p->settings.gcache_size_given ? "gcache.size" : "log.disk_share")                        \
    X(log_encrypted, put_flag, inputs_log(in)->stats.encrypted)                                    \
    X(log_keys, put_log_keys, in->p)                                                               \
    X(server_missing, put_text, in->p->compat.missing)                                             \
    X(server_build, put_text, in->p->compat.build)                                                 \
    X(server_tested, put_flag, !in->p->compat.untested)                                            \
    X(role, put_text, in->all->self.replica ? "replica" : "voter")                                 \
    X(site, put_text, ls_site_name(in->all->self.site))                                            \
    X(primary_site, put_text, in->all->config.primary_site)                                        \
    X(switching_to, put_text, in->all->stats.switching_to)                                         \
    X(superseded, put_flag, in->all->stats.superseded)                                             \
    X(replica_lag_seconds, put_seconds_unless_negative, ls_members_lag_us(in->all))                \
    X(replica_lag_seqnos, put_unless_negative, ls_members_lag_seqnos(in->all))                     \
    X(compression_input_bytes, put_count, in->all->stats.compression_input_bytes)                  \
    X(compression_output_bytes, put_count, in->all->stats.compression_output_bytes)                \
    X(admits_plain, put_flag, in->all->stats.admits_plain)                                         \
    X(left_because, put_text, in->all->left_because)                                               \
    X(early_commits, put_count, atomic_load(&in->p->counters.early_commits))                       \
    X(unwaited_writes, put_count, ls_unwaited_write_counts().committed)                            \
    X(unwaited_repeats, put_count, ls_unwaited_write_counts().repeated)                            \
    X(batched_writesets, put_count, in->all->stats.batched)                                        \
    X(apply_groups, put_count, atomic_load(&in->p->apply->groups.applied))                         \
    X(apply_grouped_writesets, put_count, atomic_load(&in->p->apply->groups.members))              \
    X(apply_failed_groups, put_count, atomic_load(&in->p->apply->groups.taken_back))               \
    X(single_sync, put_flag, ls_node_storage_syncs_once(in->p))                                    \
    X(managed_syncs, put_count, atomic_load(&in->p->counters.managed_syncs))                       \
    X(deadlocks, put_count, ls_conflicts_deadlocks(&in->p->client->conflicts))                     \
    X(applier_waits, put_count, atomic_load(&in->p->counters.applier_waits))                       \
    X(foreign_key_readings, put_count, ls_foreign_keys_counts().full_readings)                     \
    X(unknown_links, put_count, ls_foreign_keys_counts().unknown_links)                            \
    X(foreign_key_check, put_text, filled(ls_foreign_keys_check_result, ROOM(LS_FK_CHECK_SIZE)))   \
    X(fulltext_repair, put_text, filled(ls_fulltext_repair, ROOM(LS_FULLTEXT_REPAIR_SIZE)))        \
    X(check_replicas, put_text, filled(ls_binlog_report_get, ROOM(LS_BINLOG_REPORT_SIZE)))         \
    X(apply_lag_seconds, put_number, in->fitness.lag_us / 1000000)                                 \
    X(apply_busy, put_flag, in->fitness.busy)                                                      \
    X(apply_large, put_flag, in->fitness.large)                                                    \
    X(was_synced, put_flag, in->fitness.may_write)                                                 \
    X(commits_stalled, put_flag, in->fitness.commits_stalled)                                      \
    X(commit_wait, put_text, inputs_commit_wait(in)->text)                                         \
    X(commit_blocker, put_unless_zero, (int64_t)inputs_commit_wait(in)->blocker)                   \
    X(write_obstacle, put_text, ls_restrictions_write_obstacle())                                  \
    X(server_needs, put_text, ls_restrictions_missing_setting())                                   \
    X(refused_full, put_flag, ls_connections_refused().full)                                       \
    X(refused_host, put_text, ls_connections_refused().host)                                       \
    X(writer_name, put_text, writer_name(in->all))                                                 \
    X(writer_reason, put_writer_reason, &in->all->stats)                                           \
    X(writer_since, put_unless_zero, in->all->stats.moved_ms / 1000)                               \
    X(writer_frequent_moves, put_count, in->all->stats.moves.frequent)                             \
    X(proxy_checked, put_flag, ls_proxy_checks_are_steady())                                       \
    X(writer_connections, put_json, ls_proxy_clients_of_writer())                                  \
    X(transparent, put_flag, atomic_load(&in->p->recv->transparent_since) > 0)                     \
    X(last_generated_id_time, put_unless_zero, ls_generated_ids_last_time())                       \
    X(other_engines, put_text, ls_engine_policy_name(ls_engine_choice()))                          \
    X(settings, put_json, ls_shared_settings_status())                                             \
    X(converted_commits, put_count, ls_converted_writes_commits())                                 \
    X(converted_open, put_text, filled(ls_converted_writes_open, ROOM(LS_CONVERTED_TEXT_SIZE)))    \
    X(converted_lost, put_text, filled(ls_converted_writes_lost, ROOM(LS_CONVERTED_TEXT_SIZE)))    \
    X(converted_undone, put_text,                                                                  \
      filled(ls_converted_writes_undone, ROOM(LS_CONVERTED_TEXT_SIZE)))                            \
    X(converted_rollbacks, put_count, ls_converted_writes_rollbacks())                             \
    X(discarded_commits, put_json, json_incref(inputs_discarded(in)->first))                       \
    X(discarded_count, put_count, inputs_discarded(in)->count)                                     \
    X(server_mode, put_text, ls_patching_mode(in->p->compat.patches))                              \
    X(server_omitted, put_text, in->p->compat.omitted)                                             \
    X(server_series_tested, put_flag, in->p->compat.oldest != 0)                                   \
    X(server_notes, put_text, ls_compat_notes(&in->p->compat))                                     \
    X(stopping, put_flag, in->all->is_stopping)

#define ROOM(size) ((char[size]){})

/* ---- the forms of a value; one that is not known stays empty ---- */

struct value {
    size_t len;
    char text[32768];
};

/* Appends to the value, and cuts off what does not fit. */
static __attribute__((format(printf, 2, 3))) void put(struct value *v, const char *fmt, ...)
{
    const size_t room = sizeof(v->text) - v->len;
    va_list args;

    va_start(args, fmt);
    const int n = vsnprintf(v->text + v->len, room, fmt, args);
    va_end(args);
    if (n > 0) {
        v->len += (size_t)n < room ? (size_t)n : room - 1;
    }
}

static void put_text(struct value *v, const char *text)
{
    put(v, "%s", text != NULL ? text : "");
}

static void put_flag(struct value *v, bool is_on)
{
    put_text(v, is_on ? "ON" : "OFF");
}

static void put_count(struct value *v, uint64_t n)
{
    put(v, "%" PRIu64, n);
}

static void put_number(struct value *v, int64_t n)
{
    put(v, "%" PRId64, n);
}

static void put_unless_zero(struct value *v, int64_t n)
{
    if (n != 0) {
        put_number(v, n);
    }
}

static void put_unless_negative(struct value *v, int64_t n)
{
    if (n >= 0) {
        put_number(v, n);
    }
}

static void put_ms_unless_zero(struct value *v, uint32_t us)
{
    if (us != 0) {
        put(v, "%.3f", us / 1000.0);
    }
}

/* Rounds up to a millisecond. */
static void put_seconds_unless_negative(struct value *v, int64_t us)
{
    const int64_t ms = (us + 999) / 1000;

    if (us >= 0) {
        put(v, "%" PRId64 ".%03" PRId64, ms / 1000, ms % 1000);
    }
}

/* Takes the reference. */
static void put_json(struct value *v, json_t *json)
{
    char *text = json_dumps(json, JSON_COMPACT | JSON_REAL_PRECISION(6));

    put_text(v, text);
    free(text);
    json_decref(json);
}

static void put_json_or_null(struct value *v, json_t *json)
{
    put_text(v, json == NULL ? "null" : "");
    put_json(v, json);
}

/* ---- values that need more than an expression ---- */

static const char *filled(void (*fill)(char *out), char *room)
{
    fill(room);
    return room;
}

static const char *leader_name(const struct ls_members *all)
{
    const struct ls_member *leader = ls_config_find(&all->config, &all->stats.leader);

    return leader != NULL ? leader->name : "";
}

static const char *writer_name(const struct ls_members *all)
{
    return all->stats.primary ? all->stats.writer.name : "";
}

static bool is_writer(const struct inputs *in)
{
    return in->all->stats.primary && ls_clock_us() <= in->all->stats.writer_until_us &&
           in->may_write;
}

static bool may_differ(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    const bool is_in_doubt = ls_compare_is_in_doubt(p);
    ls_mutex_unlock(&p->lock);
    return is_in_doubt;
}

static void put_cluster_name(struct value *v, struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);

    if (e != NULL) {
        put_text(v, ls_engine_cluster_name(e));
        ls_node_drop_engine(p);
    }
}

static void put_certificate_days(struct value *v, struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);
    int64_t end_s;

    if (e == NULL) {
        return;
    }
    if (ls_engine_certificate_end(e, &end_s)) {
        put(v, "%.1f", ((double)end_s - (double)ls_clock_wall_ms() / 1000) / 86400);
    }
    ls_node_drop_engine(p);
}

static void put_log_keys(struct value *v, struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);
    char keys[LS_LOG_KEYS_TEXT_SIZE] = "";

    if (e != NULL) {
        ls_log_describe_keys(ls_engine_log(e), keys, sizeof(keys));
        ls_node_drop_engine(p);
    }
    put_text(v, keys);
}

static void put_members(struct value *v, const struct ls_members *all)
{
    for (uint32_t i = 0; i < all->config.count; i++) {
        const struct ls_member *m = &all->config.members[i];
        const char *state = ls_node_state_text(m->state);

        put(v, "%s%s: ", i > 0 ? "; " : "", m->name);
        if (ls_members_is_stale(all, m)) {
            put(v, "%s (last known as %s)",
                ls_members_reaches(all, m) ? "out of date" : "unreachable", state);
        } else {
            put_text(v, state);
        }
        if (m->replica) {
            put_text(v, ", replica");
        } else {
            put(v, ", weight %u%s", m->weight,
                m->role == LS_MEMBER_VOTER ? "" : ", does not vote yet");
        }
    }
}

/* status and doctor advise a raise only while this value is not empty. */
static void put_format_enables(struct value *v, unsigned format)
{
    static_assert(LS_RECORD_FORMAT == 11, "say what the newest format enables");

    if (format > 0 && format < LS_RECORD_FORMAT) {
        put_text(v, "partitioned tables that are built ahead, and the upgrade to the next release");
    }
}

static void put_expected_size(struct value *v, const struct ls_config *config)
{
    if (config->count > 0) {
        put_count(v, config->count + config->missing_count);
    }
}

static void put_free_bytes(struct value *v, const char *directory)
{
    uint64_t bytes;

    if (ls_file_free_bytes(directory, &bytes, NULL) == LS_OK) {
        put_count(v, bytes);
    }
}

static void put_transfer(struct value *v, struct ls_provider *p)
{
    struct ls_meter m;

    ls_watch_get(p, &m);
    put_text(v, ls_meter_text(&m, ROOM(LS_METER_TEXT_SIZE)));
}

static void put_writer_reason(struct value *v, const struct ls_engine_stats *s)
{
    put_text(v, ls_move_text(&s->writer, s->moves.cause, ROOM(LS_MOVE_TEXT_SIZE)));
}

/* ---- reading the table ---- */

#define DEFINE_WRITE(name, put_value, argument)                                                    \
    static void write_##name(struct value *v, [[maybe_unused]] struct inputs *in)                  \
    {                                                                                              \
        put_value(v, argument);                                                                    \
    }
VARIABLES(DEFINE_WRITE)

#define ROW(name, put_value, argument) {#name, write_##name},
static const struct variable {
    const char *name;
    void (*write)(struct value *v, struct inputs *in);
} variables[] = {VARIABLES(ROW)};

#define COUNT (sizeof(variables) / sizeof(variables[0]))

/* Too large for the stack of a server's thread. */
struct pass {
    struct inputs inputs;
    struct value value;
};

static struct pass *begin_pass(struct ls_provider *p, const struct ls_members *all)
{
    struct pass *pass = malloc(sizeof(*pass));

    if (pass != NULL) {
        inputs_begin(&pass->inputs, p, all);
    }
    return pass;
}

static void show(struct pass *pass, const struct variable *var, ls_variable_fn *fn, void *ctx)
{
    pass->value.len = 0;
    pass->value.text[0] = '\0';
    var->write(&pass->value, &pass->inputs);
    fn(ctx, var->name, pass->value.text);
}

static void end_pass(struct pass *pass)
{
    if (pass != NULL) {
        inputs_end(&pass->inputs);
    }
    free(pass);
}

static const struct variable *find(const char *name)
{
    size_t i = 0;

    while (strcmp(variables[i].name, name) != 0) {
        i++;
        LS_ASSERT(i < COUNT);
    }
    return &variables[i];
}

void ls_variables_each(struct ls_provider *p, const struct ls_members *all,
                       struct ls_variable_range range, ls_variable_fn *fn, void *ctx)
{
    struct pass *pass = begin_pass(p, all);

    for (size_t i = 0; pass != NULL && i < range.count && range.first + i < COUNT; i++) {
        show(pass, &variables[range.first + i], fn, ctx);
    }
    end_pass(pass);
}

void ls_variables_named(struct ls_provider *p, const struct ls_members *all,
                        const char *const *names, size_t count, ls_variable_fn *fn, void *ctx)
{
    struct pass *pass = begin_pass(p, all);

    for (size_t i = 0; pass != NULL && i < count; i++) {
        show(pass, find(names[i]), fn, ctx);
    }
    end_pass(pass);
}
