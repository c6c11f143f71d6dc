/* Joins the ordered configuration with the members' own reports into lockstep_member_row_%. */
#include "plugin/provider/stats/members.h"

#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/stats/rows.h"
#include "plugin/provider/transfer/watch.h"

#include "gcomm/core/expected.h"
#include "plugin/problems/disk_rows.h"
#include "plugin/problems/server.h"
#include "wsrep/base/text.h"
#include "wsrep/os/address.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

constexpr int64_t SILENT_US = 3'000'000; /* members exchange a PING every second */
constexpr int64_t OVERDUE_US =
    2'000'000; /* after a report: the replica may have applied nothing since */

/* ---- the table of transfers ---- */

/* Turns the progress of a state transfer into JSON; docs/reference/status.md has the fields. */

static json_t *table_of(struct ls_meter m)
{
    if (m.phase == LS_METER_OFF) {
        return json_null();
    }
    bool ist = m.phase == LS_METER_APPLYING;
    int64_t left = ls_meter_seconds_left(&m);
    json_t *o = json_object();
    json_object_set_new(o, "kind", json_string(ist ? "IST" : "SST"));
    json_object_set_new(o, "done", json_integer((json_int_t)m.done));
    json_object_set_new(o, "total", json_integer((json_int_t)ls_meter_total(&m)));
    json_object_set_new(o, "unit", json_string(ist ? "write-sets" : "bytes"));
    json_object_set_new(o, "role", json_string(m.sends ? "donor" : "joiner"));
    json_object_set_new(o, "peer", ls_rows_string(m.peer));
    json_object_set_new(o, "phase", json_string(ls_meter_phase_name(m.phase)));
    json_object_set_new(o, "rate", json_real(m.phase == LS_METER_PREPARING ? 0 : m.rate));
    json_object_set_new(o, "elapsed_seconds",
                        json_integer((ls_clock_us() - m.started_us) / 1000000));
    json_object_set_new(o, "seconds_left", left >= 0 ? json_integer(left) : json_null());
    if (!ist && m.transport != NULL) {
        json_object_set_new(o, "method", json_string(m.method));
        json_object_set_new(o, "transport", json_string(m.transport));
    }
    if (m.sst_faster) {
        json_object_set_new(o, "sst_faster", json_true());
    }
    if (m.wire_bytes > 0) {
        json_object_set_new(o, "wire_bytes", json_integer((json_int_t)m.wire_bytes));
    }
    return o;
}

json_t *ls_transfer_table(struct ls_provider *p)
{
    struct ls_meter m;

    ls_watch_get(p, &m);
    return table_of(m);
}

struct ls_report_transfer ls_transfer_report(struct ls_provider *p)
{
    struct ls_meter m;

    ls_watch_get(p, &m);
    struct ls_report_transfer t = {
        .phase = (uint8_t)m.phase,
        .sends = m.sends,
        .sst_faster = m.sst_faster,
        .done = m.done,
        .total = m.total,
        .rate = m.rate > 0 ? (uint64_t)m.rate : 0,
        .elapsed_s = (uint32_t)((ls_clock_us() - m.started_us) / 1000000),
    };
    ls_text_copy(t.peer, sizeof(t.peer), m.peer);
    return t;
}

/* Another node's, with its line as "text"; NULL if it has none. */
static json_t *transfer_reported(const struct ls_report_transfer *t)
{
    char line[LS_METER_TEXT_SIZE];

    if (t->phase == LS_METER_OFF || t->phase > LS_METER_APPLYING) {
        return NULL;
    }
    struct ls_meter m = {
        .phase = t->phase,
        .sends = t->sends,
        .sst_faster = t->sst_faster,
        .done = t->done,
        .total = t->total,
        .rate = (double)t->rate,
        .started_us = ls_clock_us() - (int64_t)t->elapsed_s * 1000000,
    };
    ls_text_copy(m.peer, sizeof(m.peer), t->peer);
    json_t *o = table_of(m);
    json_object_set_new(o, "text", ls_rows_string(ls_meter_text(&m, line)));
    return o;
}

/* ---- members ---- */

struct ls_members *ls_members_read(struct ls_provider *p)
{
    struct ls_members *all = calloc(1, sizeof(*all));
    struct ls_engine *e = all != NULL ? ls_node_use_engine(p) : NULL;

    if (all == NULL) {
        return NULL;
    }
    if (e != NULL) {
        ls_engine_get_stats(e, &all->stats);
        ls_engine_get_reports(e, &all->reports);
        ls_engine_get_outsiders(e, &all->outsiders);
        ls_node_drop_engine(p);
    }
    ls_mutex_lock(&p->lock);
    all->config = p->cluster.config;
    all->self.id = p->cluster.self;
    const char *unable = ls_fatal_unable_cause();
    ls_text_copy(all->left_because, sizeof(all->left_because),
                 unable != NULL ? unable : p->cluster.left_because);
    all->is_stopping =
        p->link.state == LS_LINK_DISCONNECTING || p->link.state == LS_LINK_DISCONNECTED;
    bool paused = p->gate.parked; /* changes of the membership wait too */
    ls_mutex_unlock(&p->lock);

    const struct ls_member *self = ls_config_find(&all->config, &all->self.id);
    if (self != NULL) {
        all->self = *self;
    } else {
        ls_text_copy(all->self.name, sizeof(all->self.name), p->server.node_name);
        ls_text_copy(all->self.incoming, sizeof(all->self.incoming), p->server.incoming);
        all->self.replica = e != NULL ? all->stats.replica : p->settings.replica;
        ls_text_copy(all->self.site, sizeof(all->self.site), p->settings.site);
    }
    int phase = atomic_load(&p->state.phase);
    all->inconsistent = atomic_load(&p->state.inconsistent);
    all->applied = phase == LS_PHASE_JOINER || all->inconsistent
                       ? LS_SEQNO_UNDEFINED
                       : ls_monitor_position(&p->apply_order);
    all->ordered = atomic_load(&p->delivered_seqno);
    all->now_us = ls_clock_us();
    all->stale = self == NULL || paused || all->inconsistent || phase < LS_PHASE_PRIMARY ||
                 !all->stats.primary || !all->stats.majority;
    return all;
}

int64_t ls_members_lag_us(const struct ls_members *all)
{
    return all->self.replica && all->applied >= 0 && all->stats.current_us != 0
               ? all->now_us - all->stats.current_us
               : -1;
}

int64_t ls_members_lag_seqnos(const struct ls_members *all)
{
    const struct ls_engine_stats *s = &all->stats;
    int64_t last = s->leader_seqno > all->ordered ? s->leader_seqno : all->ordered;

    if (!all->self.replica || all->applied < 0 || !s->primary || s->leader_seqno_us == 0 ||
        all->now_us - s->leader_seqno_us >= SILENT_US) {
        return -1;
    }
    return last > all->applied ? last - all->applied : 0;
}

static bool is_self(const struct ls_members *all, const struct ls_member *m)
{
    return ls_uuid_equal(&m->id, &all->self.id);
}

/* NULL: this node was never connected to it. */
static const struct ls_member_report *known_of(const struct ls_members *all,
                                               const struct ls_uuid *id)
{
    for (uint32_t i = 0; i < all->reports.count; i++) {
        if (ls_uuid_equal(&all->reports.others[i].id, id)) {
            return &all->reports.others[i];
        }
    }
    return NULL;
}

bool ls_members_reaches(const struct ls_members *all, const struct ls_member *m)
{
    const struct ls_member_report *k = known_of(all, &m->id);

    return is_self(all, m) || (k != NULL && k->connected && all->now_us - k->heard_us < SILENT_US);
}

bool ls_members_is_stale(const struct ls_members *all, const struct ls_member *m)
{
    return all->stale || !ls_members_reaches(all, m);
}

static const char *role_name(const struct ls_members *all, const struct ls_member *m)
{
    if (m->no_data) {
        return "arbitrator";
    }
    if (m->replica) {
        return "replica";
    }
    if (ls_uuid_equal(&m->id, &all->stats.leader)) {
        return "leader";
    }
    return m->role == LS_MEMBER_VOTER ? "voter" : "learner";
}

static void set_ms(json_t *row, const char *field, int64_t us)
{
    json_object_set_new(row, field, json_real((double)us / 1000));
}

/* The server announces "AUTO", or port 0, when it has not worked out its own address. */
static void set_sql_address(json_t *row, const struct ls_member *m, uint16_t reported_port)
{
    struct ls_address sql = {}, group = {};
    char text[LS_ADDR_SIZE];

    if (ls_address_parse(m->incoming, 0, &sql, NULL) != LS_OK) {
        sql = (struct ls_address){};
    }
    const char *host = sql.host;
    if (ls_address_is_any(host) || strcasecmp(host, "AUTO") == 0) {
        host = ls_address_parse(m->addr, 0, &group, NULL) == LS_OK ? group.host : "";
    }
    uint16_t port = sql.port != 0 ? sql.port : reported_port;
    if (port != 0 && !ls_address_is_any(host) &&
        ls_address_format(host, port, text, sizeof(text))) {
        ls_rows_set_text(row, "sql_address", text);
    }
}

static void set_report(json_t *row, const struct ls_member *m, const struct ls_report *r)
{
    ls_rows_set_text(row, "version", r->version);
    ls_rows_set_number(row, "format_supported", r->format);
    if (!m->no_data) {
        json_object_set_new(row, "drained", json_boolean(r->drained));
    }
    if (r->split_writes) {
        json_object_set_new(row, "split_writes", json_true());
    }
    if (r->no_replica) {
        json_object_set_new(row, "no_replica", json_true());
    }
    if (r->has_connections) {
        ls_rows_set_number(row, "connections", r->connections);
    }
    if (r->health_port != 0) {
        ls_rows_set_number(row, "health_port", r->health_port);
    }
    if (r->sync_us != 0) {
        set_ms(row, "sync_ms", r->sync_us);
    }
}

static void set_position(json_t *row, int64_t applied, int64_t ordered)
{
    if (applied >= 0) {
        ls_rows_set_number(row, "lag", ordered > applied ? ordered - applied : 0);
        ls_rows_set_number(row, "applied", applied);
    }
}

static void set_lag_seconds(json_t *row, int64_t us)
{
    int64_t ms = (us + 999) / 1000;

    if (us >= 0) {
        json_object_set_new(row, "lag_seconds", json_real((double)ms / 1000));
    }
}

static void set_own_position(json_t *row, const struct ls_members *all)
{
    int64_t seqnos = ls_members_lag_seqnos(all);

    set_position(row, all->applied, seqnos >= 0 ? all->applied + seqnos : all->ordered);
    if (all->self.replica && seqnos < 0) {
        json_object_del(row, "lag");
    }
    set_lag_seconds(row, ls_members_lag_us(all));
}

static void set_other(json_t *row, const struct ls_members *all, const struct ls_member *m,
                      const struct ls_member_report *k)
{
    bool reachable = ls_members_reaches(all, m);

    if (k->reported_us == 0) { /* until its first report, the leader knows its position */
        for (uint32_t i = 0; i < all->stats.applied_count; i++) {
            if (ls_uuid_equal(&all->stats.applied[i].id, &m->id)) {
                set_position(row, all->stats.applied[i].seqno, all->ordered);
            }
        }
    } else if (!reachable || all->now_us - k->reported_us < SILENT_US) {
        /* Otherwise its reports wait behind write-sets, and the last one is not marked as stale. */
        set_position(row, k->report.applied, k->report.applied + k->lag);
    }
    if (reachable && all->now_us - k->reported_us < SILENT_US) {
        json_object_set_new(row, "transfer", transfer_reported(&k->report.transfer));
    }
    if (m->replica && k->report.has_lag) {
        int64_t age_us = all->now_us - k->reported_us;

        set_lag_seconds(row, k->report.lag_us + (age_us > OVERDUE_US ? age_us : 0));
    }
    if (reachable && k->round_trip_us >= 0) {
        set_ms(row, "rtt_ms", k->round_trip_us);
    }
    if (!reachable && k->heard_us != 0) {
        ls_rows_set_number(row, "silent_seconds", (all->now_us - k->heard_us) / 1000000);
    }
}

static void set_plan(json_t *row, const struct ls_cluster_plan *plan, const struct ls_uuid *id,
                     const char *name, uint64_t incarnation)
{
    if (plan->writer[0] != '\0' && strcmp(plan->writer, name) == 0) {
        json_object_set_new(row, "preferred_writer", json_true());
    }
    if (!ls_uuid_is_zero(id) && ls_uuid_equal(&plan->turn, id)) {
        ls_rows_set_text(row, "turn",
                         incarnation == 0                        ? "stopped"
                         : incarnation == plan->turn_incarnation ? "taken"
                                                                 : "restarted");
    }
}

static void set_writer(json_t *row, const struct ls_members *all, const struct ls_member *m,
                       const struct ls_member_report *k)
{
    bool self = is_self(all, m);

    if (all->stats.primary && ls_uuid_equal(&m->id, &all->stats.writer.id)) {
        json_object_set_new(row, "writer", json_true());
    }
    if (!m->replica && (self ? all->reports.proxy_known : k != NULL && k->proxy_known)) {
        json_object_set_new(row, "proxy_checked",
                            json_boolean(self ? all->reports.proxy_checked : k->proxy_checked));
    }
}

static json_t *row_of(const struct ls_members *all, const struct ls_member *m, bool is_member)
{
    const struct ls_member_report *k = known_of(all, &m->id);
    const struct ls_report *report = k != NULL && k->reported_us != 0 ? &k->report : NULL;
    bool self = is_self(all, m);
    json_t *row = json_object();

    json_object_set_new(row, "name", ls_rows_string(m->name));
    ls_rows_set_text(row, "uuid", ls_uuid_is_zero(&m->id) ? "" : LS_UUID_STR(&m->id));
    json_object_set_new(row, "self", json_boolean(self));
    ls_rows_set_text(row, "role", is_member ? role_name(all, m) : "");
    ls_rows_set_text(row, "site", m->site);
    if (m->replica && (m->no_data || m->stays_replica)) {
        json_object_set_new(row, m->no_data ? "replica" : "stays_replica", json_true());
    }
    const bool has_diverged = self && all->inconsistent && ls_fatal_unable_cause() == NULL;
    ls_rows_set_text(row, "state", ls_node_state_text(has_diverged ? LS_NODE_ERROR : m->state));
    if (m->stalled) {
        json_object_set_new(row, "stalled", json_true());
    }
    json_object_set_new(row, "reachable", json_boolean(ls_members_reaches(all, m)));
    json_object_set_new(row, "stale", json_boolean(ls_members_is_stale(all, m)));
    if (self) {
        report = all->reports.own.format != 0 ? &all->reports.own : NULL;
        set_own_position(row, all);
    } else if (k != NULL) {
        set_other(row, all, m, k);
    }
    if (report != NULL) {
        set_report(row, m, report);
        ls_server_row_set(row, report);
        ls_disk_rows_set(row, &report->disks);
    }
    if (is_member) {
        ls_rows_set_number(row, "weight", m->weight);
        ls_rows_set_number(row, "segment", m->segment);
        set_plan(row, &all->config.plan, &m->id, m->name, m->incarnation);
        set_writer(row, all, m, k);
    }
    if (!m->no_data) {
        set_sql_address(row, m, report != NULL ? report->sql_port : 0);
    }
    ls_rows_set_text(row, "group_address", m->addr);
    return row;
}

void ls_members_add_rows(const struct ls_members *all, struct ls_status_rows *rows)
{
    for (uint32_t i = 0; i < all->config.count; i++) {
        ls_rows_add(rows, row_of(all, &all->config.members[i], true));
    }
    if (ls_config_find(&all->config, &all->self.id) == NULL) {
        ls_rows_add(rows, row_of(all, &all->self, false));
    }
}

void ls_members_add_missing_rows(const struct ls_members *all, struct ls_status_rows *rows)
{
    for (uint32_t i = 0; i < all->config.missing_count; i++) {
        const struct ls_missing *m = &all->config.missing[i];
        const struct ls_member_report *k = known_of(all, &m->id);
        json_t *row = json_object();

        json_object_set_new(row, "name", ls_rows_string(m->name));
        ls_rows_set_text(row, "uuid", LS_UUID_STR(&m->id));
        ls_rows_set_text(row, "reason", ls_absence_name(m->absence));
        json_object_set_new(row, "arbitrator", json_boolean(m->no_data));
        if (m == ls_config_tiebreaker(&all->config)) {
            json_object_set_new(row, "tiebreaker", json_true());
        }
        if (m->replica) {
            json_object_set_new(row, "replica", json_true());
        }
        if (m->replica && m->stays_replica) {
            json_object_set_new(row, "stays_replica", json_true());
        }
        ls_rows_set_text(row, "site", m->site);
        ls_rows_set_number(row, "weight", m->weight);
        ls_rows_set_text(row, "group_address", m->addr);
        set_plan(row, &all->config.plan, &m->id, m->name, 0);
        if (k != NULL) {
            ls_disk_rows_set(row, &k->report.disks);
        }
        if (k != NULL && m->no_data && k->report.applied > 0) {
            ls_rows_set_number(row, "keeps_commits", k->report.applied);
        }
        ls_rows_add(rows, row);
    }
}

void ls_members_add_outsider_rows(const struct ls_members *all, struct ls_status_rows *rows)
{
    for (uint32_t i = 0; i < all->outsiders.count; i++) {
        const struct ls_outsider *o = &all->outsiders.at[i];
        json_t *row = json_object();

        json_object_set_new(row, "name", ls_rows_string(o->name));
        ls_rows_set_text(row, "group_address", o->addr);
        ls_rows_set_text(row, "cluster_uuid", LS_UUID_STR(&o->group));
        ls_rows_add(rows, row);
    }
}
