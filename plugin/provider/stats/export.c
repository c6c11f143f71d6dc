/* Builds the lockstep_% status variables for plugin/status. */
#include "plugin/provider/stats/export.h"

#include "plugin/provider/client/conflicts.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/client/converted_writes.h"
#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/mariadb/hooks/generated_ids.h"
#include "plugin/provider/mariadb/server/connections.h"
#include "plugin/provider/mariadb/server/foreign_keys.h"
#include "plugin/provider/mariadb/server/services.h"
#include "plugin/provider/mariadb/server/session.h"
#include "plugin/provider/node/binlog_report.h"
#include "plugin/provider/node/commit_wait.h"
#include "plugin/provider/node/engine_choice.h"
#include "plugin/provider/node/fulltext.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/proxy_clients.h"
#include "plugin/provider/node/storage.h"
#include "plugin/provider/recv/context.h"
#include "plugin/provider/stats/builds.h"
#include "plugin/provider/stats/conflicts.h"
#include "plugin/provider/stats/events.h"
#include "plugin/provider/stats/jobs.h"
#include "plugin/provider/stats/members.h"
#include "plugin/provider/stats/proxy_checks.h"
#include "plugin/provider/stats/rows.h"
#include "plugin/provider/stats/transfer.h"
#include "plugin/provider/stats/trust.h"
#include "plugin/provider/stats/wsrep.h"
#include "plugin/provider/transfer/watch.h"
#include "plugin/records/patching.h"

#include "wsrep/base/assert.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

LS_EXPORT int lockstep_health_port_v1(unsigned port);
LS_EXPORT int lockstep_proxy_check_v1(void);
LS_EXPORT int lockstep_proxies_v1(const char *addresses);

/* The server loads one provider at a time. */
static ls_mutex gate = LS_MUTEX_STATIC;
static struct ls_provider *in_use;
static _Atomic uint16_t health_port;

void ls_export_open(struct ls_provider *p)
{
    ls_mutex_lock(&gate);
    in_use = p;
    ls_mutex_unlock(&gate);
}

void ls_export_close(struct ls_provider *p)
{
    ls_mutex_lock(&gate);
    if (in_use == p) {
        in_use = NULL;
    }
    ls_mutex_unlock(&gate);
}

uint16_t ls_export_health_port(void)
{
    return atomic_load(&health_port);
}

int lockstep_health_port_v1(unsigned port)
{
    atomic_store(&health_port, (uint16_t)port);
    return 0;
}

int lockstep_proxy_check_v1(void)
{
    ls_proxy_checks_note();
    return 0;
}

int lockstep_proxies_v1(const char *addresses)
{
    ls_proxy_clients_note_proxies(addresses);
    return 0;
}

struct text {
    struct lockstep_status *out;
    size_t used;
};

static void more(struct text *t, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* One more piece of the last value; what does not fit is cut off. */
static void more(struct text *t, const char *fmt, ...)
{
    size_t room = sizeof(t->out->text) - t->used;
    va_list args;

    va_start(args, fmt);
    int n = vsnprintf(t->out->text + t->used, room, fmt, args);
    va_end(args);
    if (n > 0) {
        t->used += (size_t)n < room ? (size_t)n : room - 1;
    }
}

/* Begins a value. The previous one ends with its NUL, for which there is always space. */
static void begin(struct text *t, const char *name)
{
    LS_ASSERT(t->out->count < LOCKSTEP_STATUS_VARS);
    if (t->out->count > 0 && t->used + 1 < sizeof(t->out->text)) {
        t->used++;
    }
    t->out->text[t->used] = '\0';
    t->out->vars[t->out->count].name = name;
    t->out->vars[t->out->count++].value = t->out->text + t->used;
}

static void add_members(struct text *t, const struct ls_members *all)
{
    begin(t, "members");
    for (uint32_t i = 0; i < all->config.count; i++) {
        const struct ls_member *m = &all->config.members[i];
        const char *state = ls_node_state_text(m->state);

        more(t, "%s%s: ", i > 0 ? "; " : "", m->name);
        if (ls_members_is_stale(all, m)) {
            more(t, "%s (last known as %s)",
                 ls_members_reaches(all, m) ? "out of date" : "unreachable", state);
        } else {
            more(t, "%s", state);
        }
        if (m->replica) {
            more(t, ", replica");
        } else {
            more(t, ", weight %u%s", m->weight,
                 m->role == LS_MEMBER_VOTER ? "" : ", does not vote yet");
        }
    }
}

/* ---- tables, as JSON ---- */

static void add_json(struct text *t, const char *name, json_t *value)
{
    char *text = json_dumps(value, JSON_COMPACT | JSON_REAL_PRECISION(6));

    begin(t, name);
    if (text != NULL) {
        more(t, "%s", text);
    }
    free(text);
    json_decref(value);
}

static json_t *member_table(const struct ls_members *all)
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

static json_t *conflict_table(struct ls_provider *p)
{
    json_t *o = json_object();

    ls_conflicts_each(&p->client->conflicts, add_count, o);
    return o;
}

static json_t *culprit_table(const struct ls_engine_stats *s)
{
    json_t *o = json_object();

    for (uint32_t i = 0; i < s->culprit_count; i++) {
        json_t *name = ls_rows_string(s->culprits[i].name);
        json_object_set_new(o, json_string_value(name), json_real((double)s->culprits[i].ns / 1e9));
        json_decref(name);
    }
    return o;
}

static json_t *commit_histogram(const struct ls_engine_stats *s)
{
    json_t *buckets = json_array();

    for (size_t i = 0; i < LS_LATENCY_BUCKETS; i++) {
        json_array_append_new(buckets, json_pack("[f,I]", ls_engine_latency_bounds[i],
                                                 (json_int_t)s->latency_buckets[i]));
    }
    return json_pack("{s:o,s:I,s:f}", "buckets", buckets, "over",
                     (json_int_t)s->latency_buckets[LS_LATENCY_BUCKETS], "sum", s->latency_sum_s);
}

static void add_certificate(struct text *t, struct ls_engine *e)
{
    int64_t end_s;

    begin(t, "certificate_days");
    if (e != NULL && ls_engine_certificate_end(e, &end_s)) {
        more(t, "%.1f", ((double)end_s - (double)ls_clock_wall_ms() / 1000) / 86400);
    }
}

static void add_log(struct text *t, struct ls_engine *e)
{
    struct ls_log_stats log = {0};

    if (e != NULL) {
        ls_log_get_stats(ls_engine_log(e), &log);
    }
    begin(t, "log_first_seqno");
    more(t, "%lld", e != NULL ? (long long)ls_log_first_seqno(ls_engine_log(e)) : -1LL);
    begin(t, "log_bytes");
    more(t, "%llu", (unsigned long long)log.bytes);
}

static void add_tables(struct ls_provider *p, struct text *t, const struct ls_members *all)
{
    const struct ls_engine_stats *s = &all->stats;

    begin(t, "ordered_seqno");
    more(t, "%lld", (long long)all->ordered);
    add_json(t, "member_table", member_table(all));
    add_json(t, "conflict_table", conflict_table(p));
    add_json(t, "flow_control_table", culprit_table(s));
    add_json(t, "commit_histogram", commit_histogram(s));
    add_json(t, "transfer_table", ls_transfer_table(p));
}

static void add_stall(struct ls_provider *p, struct text *t)
{
    ls_mutex_lock(&p->lock);
    begin(t, "apply_wait");
    more(t, "%s", p->stall.text);
    begin(t, "apply_stalled");
    more(t, "%s", p->stall.stalled ? "ON" : "OFF");
    ls_mutex_unlock(&p->lock);
}

/* It has all LOCKSTEP_STATUS_VARS in use: new variables go into fill_newest(). */
static void fill(struct ls_provider *p, struct text *t)
{
    struct ls_members *all = ls_members_read(p);

    if (all == NULL) {
        return;
    }
    const struct ls_engine_stats *stats = &all->stats;
    const struct ls_config *config = &all->config;
    struct ls_engine *e = ls_node_use_engine(p);

    ls_mutex_lock(&p->lock);
    const char *sync = p->settings.log_sync_majority ? "majority" : "none";
    const char *ack = p->settings.ack_all       ? "all"
                      : p->settings.ack_applied ? "applied"
                                                : "majority";
    bool lagging = p->state.left_flow;
    bool may_write = p->stall.fitness.may_write && p->stall.component == p->cluster.components;
    ls_mutex_unlock(&p->lock);

    const struct ls_member *leader = ls_config_find(config, &stats->leader);
    begin(t, "version");
    more(t, "%s", LS_VERSION);
    begin(t, "log_sync");
    more(t, "%s", sync);
    begin(t, "ack_level");
    more(t, "%s", ack);
    begin(t, "primary");
    more(t, "%s", stats->primary ? "ON" : "OFF");
    begin(t, "node_name");
    more(t, "%s", p->server.node_name);
    begin(t, "cluster_name");
    more(t, "%s", e != NULL ? ls_engine_cluster_name(e) : "");
    begin(t, "cluster_size");
    more(t, "%u", config->count);
    begin(t, "group_uuid");
    more(t, "%s", LS_UUID_STR(&config->group));
    begin(t, "leader");
    more(t, "%s", leader != NULL ? leader->name : "");
    begin(t, "term");
    more(t, "%llu", (unsigned long long)stats->term);
    add_members(t, all);
    begin(t, "majority_heard");
    more(t, "%s", stats->majority ? "ON" : "OFF");
    begin(t, "other_component");
    more(t, "%s", stats->twin ? "ON" : "OFF");
    begin(t, "behind_seconds");
    more(t, "%lld", (long long)(stats->behind_us / 1000000));
    begin(t, "waiting_for");
    more(t, "%s", stats->waiting_for);
    begin(t, "stuck");
    more(t, "%s", stats->stuck);
    begin(t, "flow_control_by");
    more(t, "%s", stats->fc_by);
    begin(t, "flow_control_last");
    more(t, "%s", stats->fc_last);
    begin(t, "flow_control_left");
    more(t, "%s", lagging ? "ON" : "OFF");
    begin(t, "log_disk_full");
    more(t, "%s", stats->log_full ? "ON" : "OFF");
    begin(t, "writer");
    more(t, "%s",
         stats->primary && ls_clock_us() <= stats->writer_until_us && may_write ? "ON" : "OFF");
    add_stall(p, t);
    add_log(t, e);
    add_certificate(t, e);
    add_tables(p, t, all);
    if (e != NULL) {
        ls_node_drop_engine(p);
    }
    free(all);
}

static void add_format(struct text *t, const struct ls_members *all)
{
    unsigned format = all->config.format;

    begin(t, "format");
    more(t, "%u", format);
    begin(t, "format_supported");
    more(t, "%u", LS_RECORD_FORMAT);
    begin(t, "format_enables");
    if (format > 0 && format < LS_FORMAT_STREAMING) {
        more(t, "streaming replication, read leases, ");
    }
    if (format > 0 && format < LS_FORMAT_CHANGES) {
        more(t, "online ALTER, exact keys, missing nodes, ");
    }
    if (format > 0 && format < LS_FORMAT_REPLICAS) {
        more(t, "checks of DDL, replicas and sites, switchover, refusal of removed nodes, ");
    }
    if (format > 0 && format < LS_FORMAT_READERS) {
        more(t, "read leases on demand, early commits, ");
    }
    if (format > 0 && format < LS_FORMAT_SURVEYS) {
        more(t, "long ALTER TABLE beside other writes, conversion to InnoDB, ALTER TABLE without a "
                "needless sort, ");
    }
    if (format > 0 && format < LS_FORMAT_WRITER) {
        more(t, "a writer that stays when the leader changes, cluster.transparent");
    }
    begin(t, "format_obstacle");
    more(t, "%s", all->stats.format_obstacle);
}

static void add_place(struct text *t, const struct ls_members *all)
{
    begin(t, "role");
    more(t, "%s", all->self.replica ? "replica" : "voter");
    begin(t, "site");
    more(t, "%s", ls_site_name(all->self.site));
    begin(t, "primary_site");
    more(t, "%s", all->config.primary_site);
    begin(t, "switching_to");
    more(t, "%s", all->stats.switching_to);
    begin(t, "superseded");
    more(t, "%s", all->stats.superseded ? "ON" : "OFF");
}

static void add_link(struct text *t, const struct ls_members *all)
{
    int64_t lag_us = ls_members_lag_us(all), seqnos = ls_members_lag_seqnos(all);

    begin(t, "replica_lag_seconds");
    if (lag_us >= 0) {
        more(t, "%lld.%03lld", (long long)((lag_us + 999) / 1000000),
             (long long)((lag_us + 999) / 1000 % 1000));
    }
    begin(t, "replica_lag_seqnos");
    if (seqnos >= 0) {
        more(t, "%lld", (long long)seqnos);
    }
    begin(t, "compression_input_bytes");
    more(t, "%llu", (unsigned long long)all->stats.compression_input_bytes);
    begin(t, "compression_output_bytes");
    more(t, "%llu", (unsigned long long)all->stats.compression_output_bytes);
}

static void add_transfer(struct ls_provider *p, struct text *t)
{
    struct ls_meter m;
    char line[LS_METER_TEXT_SIZE];

    ls_watch_get(p, &m);
    begin(t, "transfer");
    more(t, "%s", ls_meter_text(&m, line));
}

static void add_reads(struct ls_provider *p, struct text *t, const struct ls_members *all)
{
    ls_mutex_lock(&p->lock);
    const char *mode = p->settings.read_auto ? "auto" : p->settings.read_lease ? "lease" : "quorum";
    ls_mutex_unlock(&p->lock);
    begin(t, "read_mode");
    more(t, "%s", mode);
    begin(t, "read_lease");
    more(t, "%s", all->stats.read_lease ? "ON" : "OFF");
}

static void add_events(struct ls_provider *p, struct text *t)
{
    json_t *ddl = ls_event_long_ddl(p);

    add_json(t, "long_ddl", ddl);
    if (ddl == NULL) {
        more(t, "null");
    }
    add_json(t, "ddl_builds", ls_stats_builds(p));
    add_json(t, "ddl_mismatches", ls_event_ddl_mismatches(p));
    int64_t compared = ls_compare_upto(p); /* first, so that the list has its results */
    size_t differences = 0;
    add_json(t, "ddl_differences", ls_event_ddl_differences(p, &differences));
    begin(t, "ddl_difference_count");
    more(t, "%zu", differences);
    begin(t, "ddl_compared");
    more(t, "%lld", (long long)compared);
    begin(t, "may_differ");
    ls_mutex_lock(&p->lock);
    more(t, "%s", ls_compare_is_in_doubt(p) ? "ON" : "OFF");
    ls_mutex_unlock(&p->lock);
    begin(t, "last_event");
    more(t, "%lld", (long long)ls_timeline_last_id(&p->timeline));
}

static void add_disk(struct ls_provider *p, struct text *t)
{
    uint64_t bytes;

    begin(t, "data_disk_free_bytes");
    if (ls_file_free_bytes(p->server.data_dir, &bytes, NULL) == LS_OK) {
        more(t, "%" PRIu64, bytes);
    }
}

/* What lockstepctl recover ranks survivors by. */
static void add_log_position(struct ls_provider *p, struct text *t)
{
    struct ls_engine *e = ls_node_use_engine(p);
    struct ls_log_pos last = {0};

    if (e != NULL) {
        last = ls_log_last(ls_engine_log(e));
        ls_node_drop_engine(p);
    }
    ls_mutex_lock(&p->lock);
    struct ls_uuid group = p->cluster.config.group;
    uint64_t epoch = p->cluster.config.epoch;
    ls_mutex_unlock(&p->lock);
    add_json(t, "log_position",
             last.index == 0 || ls_uuid_is_zero(&group)
                 ? json_null()
                 : json_pack("{s:s,s:I,s:I,s:I,s:I}", "uuid", LS_UUID_STR(&group), "seqno",
                             (json_int_t)last.seqno, "epoch", (json_int_t)epoch, "term",
                             (json_int_t)last.term, "index", (json_int_t)last.index));
}

static void add_retention(struct ls_provider *p, struct text *t)
{
    struct ls_engine_stats *stats = calloc(1, sizeof(*stats));
    struct ls_engine *e = stats != NULL ? ls_node_use_engine(p) : NULL;
    struct ls_log_stats log = {0};
    char keys[LS_LOG_KEYS_TEXT_SIZE] = "";

    if (stats == NULL) {
        return;
    }
    if (e != NULL) {
        ls_engine_get_stats(e, stats);
        ls_log_get_stats(ls_engine_log(e), &log);
        ls_log_describe_keys(ls_engine_log(e), keys, sizeof(keys));
        ls_node_drop_engine(p);
    }
    begin(t, "ist_window_seconds");
    more(t, "%u", stats->ist_window_seconds);
    begin(t, "log_seconds");
    more(t, "%u", stats->log_seconds);
    begin(t, "log_limit_bytes");
    more(t, "%llu", (unsigned long long)stats->log_limit_bytes);
    begin(t, "log_sized_by");
    more(t, "%s", p->settings.gcache_size_given ? "gcache.size" : "log.disk_share");
    begin(t, "log_encrypted");
    more(t, "%s", log.encrypted ? "ON" : "OFF");
    begin(t, "log_keys");
    more(t, "%s", keys);
    free(stats);
}

static void add_cluster(struct ls_provider *p, struct text *t)
{
    ls_mutex_lock(&p->lock);
    begin(t, "cluster_address");
    more(t, "%s", p->cluster.address);
    begin(t, "fenced_by");
    more(t, "%s", p->cluster.fenced_by);
    ls_mutex_unlock(&p->lock);
    begin(t, "flow_control_recent");
    more(t, "%s", atomic_load(&p->cluster.flow_recent) ? "ON" : "OFF");
}

/* It has nearly all LOCKSTEP_STATUS_VARS in use too. */
static void fill_more(struct ls_provider *p, struct text *t)
{
    struct ls_members *all = ls_members_read(p);

    if (all == NULL) {
        return;
    }
    add_format(t, all);
    add_reads(p, t, all);
    begin(t, "expected_size");
    if (all->config.format >= LS_FORMAT_EXPECTED) {
        more(t, "%u", all->config.count + all->config.missing_count);
    }
    begin(t, "members_stale");
    more(t, "%s", all->stale ? "ON" : "OFF");
    begin(t, "log_sync_ms");
    if (all->reports.own.sync_us != 0) {
        more(t, "%.3f", all->reports.own.sync_us / 1000.0);
    }
    free(all);
    add_cluster(p, t);
    add_disk(p, t);
    add_transfer(p, t);
    add_events(p, t);
    add_log_position(p, t);
    add_retention(p, t);
    begin(t, "server_missing");
    more(t, "%s", ls_compat_missing(&p->compat, (char[LS_COMPAT_TEXT_SIZE]){0}));
    begin(t, "server_build");
    more(t, "%s", p->compat.build);
    begin(t, "server_tested");
    more(t, "%s", p->compat.untested ? "OFF" : "ON");
}

static void fill_newest(struct text *t, const struct ls_members *all)
{
    add_place(t, all);
    add_link(t, all);
    begin(t, "admits_plain");
    more(t, "%s", all->stats.admits_plain ? "ON" : "OFF");
    begin(t, "left_because");
    more(t, "%s", all->left_because);
}

static void add_foreign_keys(struct text *t)
{
    const struct ls_fk_counts counts = ls_foreign_keys_counts();
    char check[LS_FK_CHECK_SIZE];

    begin(t, "foreign_key_readings");
    more(t, "%" PRIu64, counts.full_readings);
    begin(t, "unknown_links");
    more(t, "%" PRIu64, counts.unknown_links);
    ls_foreign_keys_check_result(check);
    begin(t, "foreign_key_check");
    more(t, "%s", check);
}

static void add_commits(struct ls_provider *p, struct text *t, uint64_t batched)
{
    char repair[LS_FULLTEXT_REPAIR_SIZE], report[LS_BINLOG_REPORT_SIZE];

    begin(t, "early_commits");
    more(t, "%" PRIu64, atomic_load(&p->counters.early_commits));
    begin(t, "batched_writesets");
    more(t, "%" PRIu64, batched);
    begin(t, "single_sync");
    more(t, "%s", ls_node_storage_syncs_once(p) ? "ON" : "OFF");
    begin(t, "managed_syncs");
    more(t, "%" PRIu64, atomic_load(&p->counters.managed_syncs));
    begin(t, "applier_waits");
    more(t, "%" PRIu64, atomic_load(&p->counters.applier_waits));
    add_foreign_keys(t);
    ls_fulltext_repair(repair);
    begin(t, "fulltext_repair");
    more(t, "%s", repair);
    ls_binlog_report_get(report);
    begin(t, "check_replicas");
    more(t, "%s", report);
}

static void add_fitness(struct ls_provider *p, struct text *t)
{
    ls_mutex_lock(&p->lock);
    struct ls_fitness v =
        atomic_load(&p->state.phase) >= LS_PHASE_JOINED ? p->stall.fitness : (struct ls_fitness){0};
    ls_mutex_unlock(&p->lock);
    char wait[LS_COMMIT_WAIT_SIZE];
    unsigned long blocker = ls_commit_wait_describe(&v, wait);
    const char *obstacle = ls_session_write_obstacle();
    const struct ls_refusals refused = ls_connections_refused();

    begin(t, "apply_lag_seconds");
    more(t, "%" PRId64, v.lag_us / 1000000);
    begin(t, "apply_busy");
    more(t, "%s", v.busy ? "ON" : "OFF");
    begin(t, "apply_large");
    more(t, "%s", v.large ? "ON" : "OFF");
    begin(t, "was_synced");
    more(t, "%s", v.may_write ? "ON" : "OFF");
    begin(t, "commits_stalled");
    more(t, "%s", v.commits_stalled ? "ON" : "OFF");
    begin(t, "commit_wait");
    more(t, "%s", wait);
    begin(t, "commit_blocker");
    if (blocker != 0) {
        more(t, "%lu", blocker);
    }
    begin(t, "write_obstacle");
    more(t, "%s", obstacle != NULL ? obstacle : "");
    begin(t, "refused_full");
    more(t, "%s", refused.full ? "ON" : "OFF");
    begin(t, "refused_host");
    more(t, "%s", refused.host);
}

static void add_writer(struct text *t, const struct ls_members *all)
{
    const struct ls_engine_stats *s = &all->stats;
    const struct ls_member *leader = ls_config_find(&all->config, &s->leader);

    begin(t, "writer_name");
    if (s->format < LS_FORMAT_WRITER) {
        more(t, "%s", leader != NULL ? leader->name : "");
    } else if (s->primary) {
        more(t, "%s", s->writer.name);
    }
    begin(t, "writer_reason");
    more(t, "%s", ls_move_text(&s->writer, s->moves.cause, (char[LS_MOVE_TEXT_SIZE]){0}));
    begin(t, "writer_since");
    if (s->moved_ms != 0) {
        more(t, "%" PRId64, s->moved_ms / 1000);
    }
    begin(t, "writer_frequent_moves");
    more(t, "%" PRIu32, s->moves.frequent);
    begin(t, "proxy_checked");
    more(t, "%s", ls_proxy_checks_are_steady() ? "ON" : "OFF");
    add_json(t, "writer_connections", ls_proxy_clients_of_writer());
}

static void add_transparent(struct ls_provider *p, struct text *t)
{
    begin(t, "transparent");
    more(t, "%s", atomic_load(&p->recv->transparent_since) > 0 ? "ON" : "OFF");
    begin(t, "last_generated_id_time");
    const int64_t generated_s = ls_generated_ids_last_time();
    if (generated_s != 0) {
        more(t, "%" PRId64, generated_s);
    }
    begin(t, "other_engines");
    more(t, "%s", ls_engine_policy_name(ls_engine_choice()));
    begin(t, "converted_rollbacks");
    more(t, "%llu", (unsigned long long)ls_converted_writes_rollbacks());
}

static void add_discarded(struct ls_provider *p, struct text *t)
{
    size_t count = 0;

    add_json(t, "discarded_commits", ls_event_discarded(p, &count));
    begin(t, "discarded_count");
    more(t, "%zu", count);
}

static void add_server(struct ls_provider *p, struct text *t)
{
    begin(t, "server_mode");
    more(t, "%s", ls_patching_mode(p->compat.patches));
    begin(t, "server_omitted");
    more(t, "%s", p->compat.omitted);
    begin(t, "server_series_tested");
    more(t, "%s", p->compat.oldest != 0 ? "ON" : "OFF");
    begin(t, "server_notes");
    more(t, "%s", ls_compat_notes(&p->compat, (char[LS_COMPAT_NOTES_SIZE]){0}));
}

/* Passes the variables on, and makes space for more. */
static void flush(struct text *t, const struct ls_status_rows *rows)
{
    for (size_t i = 0; i < t->out->count; i++) {
        rows->fn(rows->ctx, t->out->vars[i].name, t->out->vars[i].value);
    }
    t->out->count = t->used = 0;
}

/* They travel with the rows, which every release of the plugin shows whatever their names. */
static void add_newest(struct ls_provider *p, const struct ls_members *all,
                       const struct ls_status_rows *rows)
{
    struct text t = {.out = malloc(sizeof(*t.out))};

    if (t.out == NULL) {
        return;
    }
    t.out->count = 0;
    fill_newest(&t, all);
    add_commits(p, &t, all->stats.batched);
    flush(&t, rows);
    add_fitness(p, &t);
    flush(&t, rows);
    add_writer(&t, all);
    add_transparent(p, &t);
    add_discarded(p, &t);
    add_server(p, &t);
    flush(&t, rows);
    free(t.out);
}

static int export_status(struct lockstep_status *out,
                         void (*filler)(struct ls_provider *, struct text *))
{
    struct text t = {.out = out};

    out->count = 0;
    ls_mutex_lock(&gate);
    if (in_use != NULL) {
        filler(in_use, &t);
    }
    ls_mutex_unlock(&gate);
    return out->count > 0 ? 0 : -1;
}

int lockstep_status_v1(struct lockstep_status *out)
{
    return export_status(out, fill);
}

int lockstep_more_status_v1(struct lockstep_status *out)
{
    return export_status(out, fill_more);
}

static void add_rows(struct ls_provider *p, enum lockstep_rows which, struct ls_status_rows *rows)
{
    struct ls_members *all;

    switch (which) {
    case LOCKSTEP_ROWS_MEMBERS:
        rows->prefix = "member_row";
        all = ls_members_read(p);
        if (all != NULL) {
            add_newest(p, all, rows);
            ls_members_add_rows(all, rows);
            rows->prefix = "missing_row";
            rows->count = 0;
            ls_members_add_missing_rows(all, rows);
            ls_trust_add_rows(&all->config.trust, rows);
        }
        free(all);
        ls_jobs_add_rows(p, rows);
        break;
    case LOCKSTEP_ROWS_CONFLICTS:
    case LOCKSTEP_ROWS_CONFLICT_KEYS:
        rows->prefix = "conflict_row";
        ls_conflict_rows_add(p, which == LOCKSTEP_ROWS_CONFLICT_KEYS, rows);
        break;
    case LOCKSTEP_ROWS_EVENTS:
        rows->prefix = "event_row";
        ls_event_rows_add(p, rows);
        break;
    }
}

int lockstep_rows_v1(enum lockstep_rows which,
                     void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    struct ls_status_rows rows = {.fn = fn, .ctx = ctx};

    ls_mutex_lock(&gate);
    bool open = in_use != NULL;
    if (open) {
        add_rows(in_use, which, &rows);
    }
    ls_mutex_unlock(&gate);
    return open ? 0 : -1;
}

static void show_variable(const struct wsrep_stats_var *v,
                          void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    char text[40];

    switch (v->type) {
    case WSREP_VAR_STRING:
        fn(ctx, v->name, v->value._string);
        break;
    case WSREP_VAR_INT64:
        snprintf(text, sizeof(text), "%" PRId64, v->value._int64);
        fn(ctx, v->name, text);
        break;
    case WSREP_VAR_DOUBLE:
        snprintf(text, sizeof(text), "%f", v->value._double);
        fn(ctx, v->name, text);
        break;
    }
}

int lockstep_variables_v1(void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    wsrep_t self = {0};
    int rc = -1;

    ls_mutex_lock(&gate);
    if (in_use != NULL) {
        self.ctx = in_use;
        struct wsrep_stats_var *vars = ls_wsrep_stats_get(&self);
        for (const struct wsrep_stats_var *v = vars; v != NULL && v->name != NULL; v++) {
            show_variable(v, fn, ctx);
        }
        ls_wsrep_stats_free(&self, vars);
        rc = 0;
    }
    ls_mutex_unlock(&gate);
    return rc;
}
