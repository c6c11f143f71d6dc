/* Decides from a sample whether a node is up, the writer or a replica, by its problems. */
#include "plugin/health/verdict.h"

#include "plugin/health/sampler.h"
#include "plugin/health/text.h"
#include "plugin/problems/jobs.h"
#include "plugin/problems/members.h"
#include "plugin/problems/missing.h"
#include "plugin/problems/node.h"
#include "plugin/problems/peers.h"
#include "plugin/problems/serving.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define BIT LS_SERVING_BIT
/* A node that lags by less lets its readers finish. The limit is for pools, which never do. */
constexpr int READERS_STAY_S = 60;

static const char *text(const struct ls_health_sample *s, const char *name)
{
    const char *value = ls_health_sample_find(s, name);

    return value != NULL ? value : "";
}

struct able {
    size_t servers;
    bool donors; /* among them */
};

/* Counts the nodes that could take traffic, by the states that the cluster knows; an arbitrator
 * takes none, and a replica no writes. If no other node is Synced, a donor is better than none: the
 * second node of a new cluster receives its SST from the first. */
static struct able find_able(const struct ls_health_sample *s,
                             const struct ls_health_policy *policy)
{
    json_t *members = json_loads(text(s, "lockstep_member_table"), 0, NULL);
    size_t synced = 0, donors = 0;

    for (size_t i = 0; i < json_array_size(members); i++) {
        const json_t *m = json_array_get(members, i);
        json_int_t state = json_integer_value(json_object_get(m, "state"));
        if (json_integer_value(json_object_get(m, "no_data")) == 0 &&
            json_integer_value(json_object_get(m, "replica")) == 0) {
            synced += state == LS_STATE_SYNCED;
            donors += state == LS_STATE_DONOR;
        }
    }
    json_decref(members);
    bool serve = policy->available_when_donor || (donors > 0 && synced == 0);
    return (struct able){.servers = synced + (serve ? donors : 0), .donors = serve};
}

static const char *get(const void *sample, const char *name)
{
    return ls_health_sample_find(sample, name);
}

struct ls_facts ls_health_facts(const struct ls_health_sample *s)
{
    const char *name = text(s, "wsrep_node_name");

    return (struct ls_facts){.get = get, .ctx = s, .node = name[0] != '\0' ? name : "This node"};
}

/* The node's own problems, and those that only the endpoint knows of. */
static void find_problems(struct ls_problems *p, const struct ls_health_sample *s,
                          const struct ls_health_policy *policy, bool disabled)
{
    struct ls_facts f = ls_health_facts(s);
    int64_t queue = ls_health_sample_number(s, "wsrep_local_recv_queue", 0);

    if (disabled) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_DISABLED, f.node, "takes no traffic");
        ls_problems_detail(p, "it is disabled by the operator. Run 'lockstepctl undrain', or "
                              "remove the disabled-file");
    }
    if (ls_health_sample_failure(s) != NULL) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_NO_ANSWER, NULL, "%s",
                        ls_health_sample_failure(s));
        return;
    }
    ls_problems_of_node(p, &f);
    if (policy->max_lag > 0 && queue > policy->max_lag) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_MAX_LAG, f.node, "lags behind");
        ls_problems_detail(p,
                           "%" PRId64 " write-sets wait in the receive queue, more than the limit "
                           "of %" PRId64 " (max-lag)",
                           queue, policy->max_lag);
    }
    if (policy->max_lag_s > 0 &&
        (ls_facts_lag_s(&f) < 0 || ls_facts_lag_s(&f) > policy->max_lag_s)) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_MAX_LAG, f.node, "lags behind");
        ls_problems_detail(p, "its data may be older than the limit of %g s (max_lag_seconds)",
                           policy->max_lag_s);
    }
    if (ls_health_sample_is_on(s, "lockstep_writer") && ls_health_sample_is_on(s, LS_HEALTH_LATE)) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_LATE_ANSWER, f.node,
                        "took more than %d ms to answer", (int)(LS_HEALTH_FRESH_US / 1000));
        ls_problems_detail(p, "another node may be the writer by now");
    }
}

static void add_reasons(struct ls_health_verdict *v, const json_t *problems)
{
    const char *past = ls_problem_code_name(LS_PROBLEM_FLOW_CONTROL_RECENT);

    for (size_t i = 0; i < json_array_size(problems) && v->count < LS_HEALTH_REASONS; i++) {
        const json_t *problem = json_array_get(problems, i);

        if (strcmp(ls_problems_field(problem, "code"), past) != 0) {
            snprintf(v->reasons[v->count], LS_HEALTH_REASON_SIZE, "%s%s",
                     json_object_get(problem, "node") != NULL ? "the node " : "",
                     ls_problems_field(problem, "text"));
            ls_health_text_tidy(v->reasons[v->count++]); /* the end may be cut */
        }
    }
}

/* Whether there is a node that could be the writer in place of a drained one. */
static bool awaits_successor(const struct ls_health_sample *s)
{
    json_t *rows = ls_health_sample_rows(s, "lockstep_member_row");
    bool successor = false;

    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i), *drained = json_object_get(row, "drained");

        successor |= json_is_false(drained) &&
                     strcmp(ls_problems_field(row, "role"), "voter") == 0 &&
                     strcmp(ls_problems_field(row, "state"), "Synced") == 0;
    }
    json_decref(rows);
    return successor;
}

static bool is_appointed(const struct ls_health_sample *s)
{
    json_t *rows = ls_health_sample_rows(s, "lockstep_member_row");
    bool found = false;

    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);

        found |= json_is_true(json_object_get(row, "self")) &&
                 json_is_true(json_object_get(row, "writer"));
    }
    json_decref(rows);
    return found;
}

static bool takes_writes(const struct ls_health_sample *s, const struct ls_problems *p)
{
    return (p->found & (LS_SERVING_BROKEN | BIT(READ_ONLY))) == 0 &&
           ls_health_sample_is_on(s, "wsrep_ready") &&
           !ls_health_sample_is_on(s, "wsrep_reject_queries");
}

/* No other node can be the writer while this one is. So a slow one stays it, until the cluster has
 * appointed a node that can commit (rule 63). */
static bool is_writer(const struct ls_health_sample *s, const struct ls_problems *p)
{
    return takes_writes(s, p) && ls_health_sample_is_on(s, "lockstep_writer") &&
           !ls_problems_has(p, LS_PROBLEM_LATE_ANSWER) &&
           (!ls_problems_has(p, LS_PROBLEM_DISABLED) || awaits_successor(s));
}

/* A node keeps its sessions through a drain, a pause, a donation and a backlog. So does the
 * appointed writer through any stall, since its clients have nowhere else to go. */
static void judge_sessions(const struct ls_health_sample *s, const struct ls_problems *p,
                           struct ls_health_verdict *out)
{
    struct ls_facts f = ls_health_facts(s);
    bool busy = ls_health_sample_is_on(s, "lockstep_apply_busy");
    bool synced = ls_health_sample_is_on(s, "lockstep_was_synced") ||
                  !ls_problems_has(p, LS_PROBLEM_NOT_SYNCED);
    bool stalled = ls_health_sample_is_on(s, "lockstep_commits_stalled") ||
                   (!busy && (p->found & (BIT(STALLED) | BIT(SLOW) | BIT(LAGGING))) != 0);

    out->keeps_readers = (p->found & (LS_SERVING_BROKEN | BIT(BEHIND) | BIT(MAX_LAG))) == 0 &&
                         synced && (busy || ls_facts_lag_s(&f) < READERS_STAY_S);
    out->keeps_writers =
        takes_writes(s, p) && ((out->keeps_readers && !stalled) || is_appointed(s));
}

static bool serves(const struct ls_facts *f, const struct ls_problems *p, uint64_t excused)
{
    return ls_serving_obstacle(p->found & ~excused, ls_facts_is_replica(f)) == NULL;
}

void ls_health_judge(const struct ls_health_sample *s, const struct ls_health_policy *policy,
                     bool disabled, struct ls_health_verdict *out)
{
    static const struct ls_health_policy strict = {};
    struct ls_problems p = {};

    memset(out, 0, offsetof(struct ls_health_verdict, reasons));
    find_problems(&p, s, policy, disabled);
    add_reasons(out, p.list);
    json_decref(p.list);
    out->answers = !ls_problems_has(&p, LS_PROBLEM_NO_ANSWER);
    out->donor = ls_health_sample_number(s, "wsrep_local_state", -1) == LS_STATE_DONOR;

    struct ls_facts f = ls_health_facts(s);
    uint64_t excused = policy->max_lag_s > 0 ? LS_SERVING_LAGS : 0; /* it has its own limit */
    if (ls_facts_is_replica(&f)) { /* as a donor too: its lag is measured */
        out->replica = serves(&f, &p, excused) && (!out->donor || ls_facts_lag_s(&f) >= 0);
        out->keeps_readers = serves(&f, &p, BIT(DISABLED));
        if (out->count < LS_HEALTH_REASONS && out->replica) {
            snprintf(out->reasons[out->count++], LS_HEALTH_REASON_SIZE,
                     "the node is a replica, and takes no writes");
        }
        return;
    }
    /* The cluster shows a slow node as a donor, so it serves too if no node is Synced. */
    bool state_fits = (p.found & (BIT(DONOR) | BIT(SLOW))) == 0 ||
                      find_able(s, out->donor ? policy : &strict).donors;
    bool read_only = ls_problems_has(&p, LS_PROBLEM_READ_ONLY);
    bool busy = takes_writes(s, &p) && ls_health_sample_is_on(s, "lockstep_apply_busy");

    out->writer = is_writer(s, &p);
    out->up = state_fits && serves(&f, &p, excused | (busy ? BIT(LAGGING) : 0)) &&
              (!read_only || policy->available_when_read_only);
    /* Galera transfers nothing: the next node is the writer as soon as this one is not up. */
    if (!out->up && ls_facts_is(&f, "wsrep_provider_name", "Galera")) {
        out->writer = false;
    }
    /* The writer takes the reads, too, where no other server could. */
    out->replica = state_fits && (!out->writer || find_able(s, policy).servers == 1) &&
                   serves(&f, &p, excused | (out->writer ? BIT(COMMITS_STALLED) : 0));
    judge_sessions(s, &p, out);
}

void ls_health_add_problems(json_t *o, const struct ls_health_sample *s,
                            const struct ls_health_policy *policy, bool disabled)
{
    struct ls_facts f = ls_health_facts(s);
    json_t *rows = ls_health_sample_rows(s, "lockstep_member_row");
    json_t *missing = ls_missing_nodes(&f, rows), *jobs = ls_jobs_of(&f, 1);
    struct ls_problems p = {};

    ls_problems_of_statements(&p, &f);
    ls_peers_apply(&p, &f, rows, ls_problems_of_statements);
    find_problems(&p, s, policy, disabled);
    ls_problems_of_setup(&p, &f);
    ls_peers_apply(&p, &f, rows, ls_problems_of_node);
    ls_peers_apply(&p, &f, rows, ls_problems_of_setup);
    ls_problems_of_missing(&p, &f, missing);
    ls_problems_of_outsiders(&p, &f);
    ls_problems_of_unmatched(&p, &f, rows);
    ls_problems_of_members(&p, &f, rows);
    if (ls_problems_has(&p, LS_PROBLEM_NO_QUORUM) || ls_problems_has(&p, LS_PROBLEM_STARTING)) {
        ls_problems_of_lost_quorum(&p, &f, rows);
    }
    ls_problems_of_jobs(&p, jobs);
    json_object_set_new(o, "healthy", json_boolean(!p.faulty));
    json_object_set_new(o, "problems", ls_problems_finish(&p));
    if (p.found == 0 && p.found_later == 0) {
        json_object_set_new(o, "summary", ls_problems_all_well(&f, rows));
    }
    if (ls_health_sample_failure(s) == NULL) {
        json_object_set_new(o, "missing", json_incref(missing));
        json_object_set_new(o, "expected_from", json_string(ls_missing_source(&f)));
        json_object_set(o, "jobs", jobs);
    }
    json_decref(jobs);
    json_decref(missing);
    json_decref(rows);
}
