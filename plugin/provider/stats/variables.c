/* See variables.h. docs/reference/status.md describes each variable. */
#include "plugin/provider/stats/variables.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/client/converted_writes.h"
#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/mariadb/hooks/generated_ids.h"
#include "plugin/provider/mariadb/server/abi/services.h"
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/session/connections.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/node/proxy_clients.h"
#include "plugin/provider/node/restrictions.h"
#include "plugin/provider/node/shared_settings.h"
#include "plugin/provider/recovery/binlog_report.h"
#include "plugin/provider/recovery/fulltext.h"
#include "plugin/provider/recovery/storage.h"
#include "plugin/provider/recv/context.h"
#include "plugin/provider/stats/builds.h"
#include "plugin/provider/stats/events.h"
#include "plugin/provider/stats/inputs.h"
#include "plugin/provider/stats/json_values.h"
#include "plugin/provider/stats/proxy_checks.h"
#include "plugin/provider/stats/transfer.h"
#include "plugin/provider/transfer/watch.h"
#include "plugin/provider/transparent/engine_choice.h"
#include "plugin/records/patching.h"

#include "wsrep/base/assert.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Each row has a name, a function below that writes the value, and that function's argument, in
 * which in is the struct ls_inputs. export.c passes the table on in parts. */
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
    X(stuck, put_text, in->all->stats.stuck)                                                       \
    X(flow_control_by, put_text, in->all->stats.fc_by)                                             \
    X(flow_control_last, put_text, in->all->stats.fc_last)                                         \
    X(flow_control_left, put_flag, in->left_flow)                                                  \
    X(log_disk_full, put_flag, in->all->stats.log_full)                                            \
    X(writer, put_flag, is_writer(in))                                                             \
    X(apply_wait, put_text, in->apply_wait)                                                        \
    X(apply_stalled, put_flag, in->apply_stalled)                                                  \
    X(log_first_seqno, put_number, ls_inputs_log(in)->first_seqno)                                 \
    X(log_bytes, put_count, ls_inputs_log(in)->stats.bytes)                                        \
    X(certificate_days, put_certificate_days, in->p)                                               \
    X(ordered_seqno, put_number, in->all->ordered)                                                 \
    X(member_table, put_json, ls_json_values_member_table(in->all))                                \
    X(conflict_table, put_json, ls_json_values_conflict_table(in->p))                              \
    X(flow_control_table, put_json, ls_json_values_flow_control_table(&in->all->stats))            \
    X(commit_histogram, put_json, ls_json_values_commit_histogram(&in->all->stats))                \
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
    X(ddl_builds, put_json, ls_stats_builds(in->p))                                                \
    X(ddl_mismatches, put_json, ls_event_ddl_mismatches(in->p))                                    \
    X(ddl_differences, put_json, json_incref(ls_inputs_differences(in)->list.first))               \
    X(ddl_difference_count, put_count, ls_inputs_differences(in)->list.count)                      \
    X(ddl_compared, put_number, ls_inputs_differences(in)->compared)                               \
    X(may_differ, put_flag, may_differ(in->p))                                                     \
    X(last_event, put_number, ls_timeline_last_id(&in->p->timeline))                               \
    X(log_position, put_json, ls_json_values_log_position(in->p))                                  \
    X(ist_window_seconds, put_count, in->all->stats.ist_window_seconds)                            \
    X(log_seconds, put_count, in->all->stats.log_seconds)                                          \
    X(log_limit_bytes, put_count, in->all->stats.log_limit_bytes)                                  \
    X(log_sized_by, put_text,                                                                      \
      in->p->settings.gcache_size_given ? "gcache.size" : "log.disk_share")                        \
    X(log_encrypted, put_flag, ls_inputs_log(in)->stats.encrypted)                                 \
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
    X(commit_wait, put_text, ls_inputs_commit_wait(in)->text)                                      \
    X(commit_blocker, put_unless_zero, (int64_t)ls_inputs_commit_wait(in)->blocker)                \
    X(write_obstacle, put_text, ls_restrictions_write_obstacle(in->p))                             \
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
    X(converted_rollbacks, put_count, ls_converted_writes_rollbacks())                             \
    X(discarded_commits, put_json, json_incref(ls_inputs_discarded(in)->first))                    \
    X(discarded_count, put_count, ls_inputs_discarded(in)->count)                                  \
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

static bool is_writer(const struct ls_inputs *in)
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
    static_assert(LS_RECORD_FORMAT == 10, "say what the newest format enables");

    if (format > 0 && format < LS_RECORD_FORMAT) {
        put_text(v, ls_engine_choice_will_refuse_writes()
                        ? LS_REFUSED_ENGINES_TEXT
                        ", the newest protocol, and the upgrade to the next release"
                        : "the newest protocol, and the upgrade to the next release");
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
    static void write_##name(struct value *v, [[maybe_unused]] struct ls_inputs *in)               \
    {                                                                                              \
        put_value(v, argument);                                                                    \
    }
VARIABLES(DEFINE_WRITE)

#define ROW(name, put_value, argument) {#name, write_##name},
static const struct variable {
    const char *name;
    void (*write)(struct value *v, struct ls_inputs *in);
} variables[] = {VARIABLES(ROW)};

#define COUNT (sizeof(variables) / sizeof(variables[0]))

/* Too large for the stack of a server's thread. */
struct pass {
    struct ls_inputs inputs;
    struct value value;
};

static struct pass *begin_pass(struct ls_provider *p, const struct ls_members *all)
{
    struct pass *pass = malloc(sizeof(*pass));

    if (pass != NULL) {
        ls_inputs_begin(&pass->inputs, p, all);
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
        ls_inputs_end(&pass->inputs);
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
