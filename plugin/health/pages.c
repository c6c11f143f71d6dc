/* Chooses the HTTP status of each route, and renders the text and JSON bodies. */
#include "plugin/health/internal.h"
#include "plugin/health/metrics.h"
#include "wsrep/os/clock.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PLAIN "text/plain; charset=utf-8"

static bool is_good(enum ls_health_page page, const struct ls_health_verdict *v)
{
    return page == LS_HEALTH_METRICS   ? true
           : page == LS_HEALTH_WRITER  ? v->writer
           : page == LS_HEALTH_REPLICA ? v->replica
                                       : v->up;
}

/* Consul takes 429 for a warning: a donor with which nothing else is wrong. Clients should not
 * write to it while another node is available. */
static bool deserves_warning(const struct ls_health_policy *policy, enum ls_health_page page,
                             const struct ls_health_sample *s, bool disabled,
                             const struct ls_health_verdict *v)
{
    struct ls_health_policy lenient = *policy;
    struct ls_health_verdict as_if;

    if (!v->donor || page == LS_HEALTH_WRITER || page == LS_HEALTH_METRICS) {
        return false;
    }
    lenient.available_when_donor = true;
    ls_health_judge(s, &lenient, disabled, &as_if);
    return is_good(page, &as_if);
}

/* With `http-check disable-on-404`, HAProxy sends a server that answers 404 no new sessions, and
 * leaves it the open ones. On 503 it closes them, which keeps the write port on one node.
 *
 * Under Galera the first node of a fixed order is the writer, and takes the sessions back when it
 * returns. */
static bool keeps_sessions(const struct ls_health *h, enum ls_health_page page,
                           const struct ls_health_sample *s, bool disabled,
                           const struct ls_health_verdict *v)
{
    struct ls_facts f = ls_health_facts(s);

    if (page != LS_HEALTH_WRITER) {
        return page == LS_HEALTH_REPLICA ? v->keeps_readers : v->keeps_writers;
    }
    return v->keeps_writers && (ls_facts_is(&f, "wsrep_provider_name", "Galera")
                                    ? disabled
                                    : ls_health_grace_covers(&h->grace, s, ls_clock_us()));
}

static void check_page(const struct ls_health_verdict *v, const char *what, bool good,
                       struct ls_health_reply *out)
{
    FILE *f = open_memstream(&out->body, &out->size);

    if (f == NULL) {
        out->body = NULL;
        return;
    }
    out->type = PLAIN;
    fprintf(f, "MariaDB Cluster Node is %s%s.\r\n", good ? "" : "not ", what);
    for (size_t i = 0; !good && i < v->count; i++) {
        fprintf(f, "%s\r\n", v->reasons[i]);
    }
    fclose(f);
}

static void set_text(json_t *o, const char *key, const struct ls_health_sample *s, const char *name)
{
    const char *value = ls_health_sample_find(s, name);

    if (value != NULL) {
        json_object_set_new(o, key, json_string(value));
    }
}

static void set_number(json_t *o, const char *key, const struct ls_health_sample *s,
                       const char *name)
{
    int64_t n = ls_health_sample_number(s, name, INT64_MIN);

    if (n != INT64_MIN) {
        json_object_set_new(o, key, json_integer(n));
    }
}

/* null where there is nothing to report */
static void set_json(json_t *o, const char *key, const struct ls_health_sample *s, const char *name)
{
    const char *value = ls_health_sample_find(s, name);

    if (value != NULL) {
        json_t *parsed = json_loads(value, JSON_DECODE_ANY, NULL);
        json_object_set_new(o, key, parsed != NULL ? parsed : json_null());
    }
}

static void set_flag(json_t *o, const char *key, const struct ls_health_sample *s, const char *name)
{
    if (ls_health_sample_find(s, name) != NULL) {
        json_object_set_new(o, key, json_boolean(ls_health_sample_is_on(s, name)));
    }
}

static void set_real(json_t *o, const char *key, const struct ls_health_sample *s, const char *name)
{
    const char *value = ls_health_sample_find(s, name);
    json_t *number = value != NULL ? json_loads(value, JSON_DECODE_ANY, NULL) : NULL;

    if (json_is_number(number)) {
        json_object_set(o, key, number);
    }
    json_decref(number);
}

/* Left out if the provider has no such list. */
static void set_rows(json_t *o, const char *key, const struct ls_health_sample *s,
                     const char *prefix)
{
    json_t *rows = ls_health_sample_rows(s, prefix);

    if (json_array_size(rows) > 0) {
        json_object_set(o, key, rows);
    }
    json_decref(rows);
}

static void set_latency(json_t *o, const struct ls_health_sample *s)
{
    set_json(o, "commit_latency", s, "lockstep_commit_histogram");
    json_t *histogram = json_object_get(o, "commit_latency");
    const json_t *buckets = json_object_get(histogram, "buckets");
    double count = json_number_value(json_object_get(histogram, "over"));

    for (size_t i = 0; i < json_array_size(buckets); i++) {
        count += json_number_value(json_array_get(json_array_get(buckets, i), 1));
    }
    if (count >= 0 && count < (double)INT64_MAX) {
        json_object_set_new(histogram, "count", json_integer((json_int_t)count));
    }
}

/* What tools show beside the verdict. Conflict rows are left out on purpose: they have keys. */
static void set_details(json_t *o, const struct ls_health_sample *s)
{
    set_text(o, "version", s, "lockstep_version");
    set_number(o, "format", s, "lockstep_format");
    set_text(o, "cluster_name", s, "wsrep_cluster_name");
    set_text(o, "server_missing", s, "lockstep_server_missing");
    set_text(o, "server_mode", s, "lockstep_server_mode");
    set_flag(o, "server_tested", s, "lockstep_server_tested");
    set_flag(o, "majority_heard", s, "lockstep_majority_heard");
    set_text(o, "waiting_for", s, "lockstep_waiting_for");
    set_number(o, "ordered_seqno", s, "lockstep_ordered_seqno");
    set_number(o, "local_commits", s, "wsrep_local_commits");
    set_number(o, "replicated", s, "wsrep_replicated");
    set_number(o, "received", s, "wsrep_received");
    set_number(o, "cert_failures", s, "wsrep_local_cert_failures");
    set_number(o, "bf_aborts", s, "wsrep_local_bf_aborts");
    set_json(o, "conflicts", s, "lockstep_conflict_table");
    set_flag(o, "flow_control_active", s, "wsrep_flow_control_active");
    set_text(o, "flow_control_by", s, "lockstep_flow_control_by");
    set_number(o, "flow_control_paused_ns", s, "wsrep_flow_control_paused_ns");
    set_real(o, "log_sync_ms", s, "lockstep_log_sync_ms");
    set_real(o, "undo_window_seconds", s, "lockstep_log_seconds");
    set_latency(o, s);
    set_flag(o, "members_stale", s, "lockstep_members_stale");
    set_rows(o, "member_rows", s, "lockstep_member_row");
    set_rows(o, "events", s, "lockstep_event_row");
    set_json(o, "long_ddl", s, "lockstep_long_ddl");
    set_json(o, "ddl_builds", s, "lockstep_ddl_builds");
    set_json(o, "discarded_commits", s, "lockstep_discarded_commits");
    set_json(o, "ddl_mismatches", s, "lockstep_ddl_mismatches");
    set_json(o, "ddl_differences", s, "lockstep_ddl_differences");
}

static json_t *reasons_of(const struct ls_health_verdict *v)
{
    json_t *list = json_array();

    for (size_t i = 0; i < v->count; i++) {
        json_array_append_new(list, json_string(v->reasons[i]));
    }
    return list;
}

/* The live page leads on to these while the server is down. They are public. */
static void set_last_members(json_t *o, const struct ls_health *h)
{
    struct ls_health_sample *last = ls_health_sampler_last_answer(h->sampler);

    if (last != NULL) {
        set_rows(o, "last_member_rows", last, "lockstep_member_row");
    } else if (h->former_members != NULL) {
        json_object_set_new(o, "last_member_rows", json_loads(h->former_members, 0, NULL));
    }
    ls_health_sample_unref(last);
}

static void report_page(const struct ls_health *h, const struct ls_health_sample *s,
                        const struct ls_health_verdict *v, bool disabled, enum ls_token_state token,
                        struct ls_health_reply *out)
{
    static const char *const tokens[] = {[LS_TOKEN_NONE] = "none",
                                         [LS_TOKEN_WRONG] = "wrong",
                                         [LS_TOKEN_UNSET] = "unset",
                                         [LS_TOKEN_RIGHT] = "right"};
    json_t *o = json_object();

    json_object_set_new(o, "up", json_boolean(v->up));
    json_object_set_new(o, "writer", json_boolean(v->writer));
    json_object_set_new(o, "replica", json_boolean(v->replica));
    json_object_set_new(o, "donor", json_boolean(v->donor));
    json_object_set_new(o, "disabled", json_boolean(disabled));
    json_object_set_new(o, "answers", json_boolean(v->answers));
    json_object_set_new(o, "token", json_string(tokens[token]));
    json_object_set_new(o, "reasons", reasons_of(v));
    ls_health_add_problems(o, s, &h->opt.policy, disabled);
    json_object_set_new(o, "time_ms", json_integer(ls_clock_wall_ms()));
    json_object_set_new(o, "health_port", json_integer(h->opt.port));
    if (v->answers) {
        set_text(o, "node", s, "wsrep_node_name");
        set_text(o, "state", s, "wsrep_local_state_comment");
        set_text(o, "cluster_status", s, "wsrep_cluster_status");
        set_number(o, "cluster_size", s, "wsrep_cluster_size");
        set_text(o, "cluster_state_uuid", s, "wsrep_cluster_state_uuid");
        set_number(o, "last_committed", s, "wsrep_last_committed");
        set_number(o, "receive_queue", s, "wsrep_local_recv_queue");
        set_text(o, "role", s, "lockstep_role");
        set_text(o, "site", s, "lockstep_site");
        set_real(o, "replica_lag_seconds", s, "lockstep_replica_lag_seconds");
        set_number(o, "replica_lag_seqnos", s, "lockstep_replica_lag_seqnos");
        set_text(o, "leader", s, "lockstep_leader");
        set_text(o, "writer_name", s, "lockstep_writer_name");
        set_text(o, "writer_reason", s, "lockstep_writer_reason");
        set_number(o, "writer_since", s, "lockstep_writer_since");
        set_text(o, "members", s, "lockstep_members");
        set_text(o, "flow_control_last", s, "lockstep_flow_control_last");
        set_json(o, "transfer", s, "lockstep_transfer_table");
        json_object_set_new(o, "read_only", json_boolean(ls_health_sample_is_on(s, "read_only")));
        set_details(o, s);
    } else {
        set_last_members(o, h);
    }
    out->type = "application/json";
    out->body = json_dumps(o, JSON_INDENT(2) | JSON_REAL_PRECISION(12));
    out->size = out->body != NULL ? strlen(out->body) : 0;
    json_decref(o);
}

/* The verdict is that of the whole sample, so the token cannot change it. */
struct ls_health_sample *ls_health_judge_in_public(const struct ls_health_sample *s,
                                                   const struct ls_health_policy *policy,
                                                   bool disabled, struct ls_health_verdict *out)
{
    struct ls_health_sample *shown = ls_health_sample_public(s);
    struct ls_health_verdict worded = {.count = 0};

    ls_health_judge(s, policy, disabled, out);
    if (shown != NULL && out->count > 0) {
        ls_health_judge(shown, policy, disabled, &worded);
    }
    out->count = worded.count;
    memcpy(out->reasons, worded.reasons, sizeof(out->reasons));
    return shown;
}

void ls_health_render(const struct ls_health *h, enum ls_health_page page,
                      struct ls_health_query query, const struct ls_health_sample *s,
                      struct ls_health_reply *out)
{
    bool disabled = ls_health_is_disabled(h), good;
    struct ls_health_policy policy = h->opt.policy;
    struct ls_health_sample *hiding = NULL;
    struct ls_health_verdict v;

    policy.max_lag_s = query.max_lag_s;
    ls_health_judge(s, &policy, disabled, &v);
    *out = (struct ls_health_reply){.body = NULL};
    good = is_good(page, &v);
    /* A check that passes has nothing to hide, and proxies send many. */
    const bool has_names = !good || page == LS_HEALTH_REPORT || page == LS_HEALTH_METRICS;
    if (has_names && query.token != LS_TOKEN_RIGHT &&
        (hiding = ls_health_judge_in_public(s, &policy, disabled, &v)) == NULL) {
        return;
    }
    const struct ls_health_sample *shown = hiding != NULL ? hiding : s;
    out->status = query.donor_warns && deserves_warning(&policy, page, s, disabled, &v) ? 429
                  : good                                                                ? 200
                  : query.drains && keeps_sessions(h, page, s, disabled, &v)            ? 404
                                                                                        : 503;
    switch (page) {
    case LS_HEALTH_CHECK:
        check_page(&v, "synced", good, out);
        break;
    case LS_HEALTH_WRITER:
        check_page(&v, "the writer", good, out);
        break;
    case LS_HEALTH_REPLICA:
        check_page(&v, "a replica", good, out);
        break;
    case LS_HEALTH_REPORT:
        report_page(h, shown, &v, disabled, query.token, out);
        break;
    case LS_HEALTH_METRICS:
        out->type = LS_METRICS_TYPE;
        ls_metrics_render(shown, &v, disabled, &out->body, &out->size);
        break;
    }
    ls_health_sample_unref(hiding);
}
