/* Joins one node's list of members with what each node says of itself. */
#include "plugin/ctl/cmd/status/overview.h"

#include "plugin/ctl/archive/health/health.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/proxy_protocol.h"
#include "plugin/ctl/cluster/reports.h"
#include "plugin/ctl/cluster/scheduled_events.h"
#include "plugin/ctl/host/donor_trial.h"
#include "plugin/ctl/host/needed_accounts.h"
#include "plugin/problems/jobs.h"
#include "plugin/problems/members.h"
#include "plugin/problems/missing.h"
#include "plugin/problems/node.h"
#include "plugin/problems/writer.h"
#include "plugin/records/job.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/status_socket.h"
#include "wsrep/os/clock.h"

#include <mysqld_error.h>
#include <stdlib.h>
#include <string.h>

/* ---- the problems ---- */

/* What is wrong with a cluster, or worth a note. The problems of lockstepctl status: those of
 * plugin/problems on every node, and those that only a program sees that connects to all nodes. */

constexpr int64_t ARCHIVE_REUSE_US = 30'000'000; /* for --watch */

static bool has(const struct ls_ctl_node *n, const char *name)
{
    return ls_ctl_status(n, name)[0] != '\0';
}

/* A node whose SQL port fails may still be a healthy member, which its row then shows. */
static void check_connection(struct ls_problems *p, const struct ls_ctl_node *n, const json_t *row)
{
    const char *name = ls_ctl_json_get(row, "name");
    bool member = ls_ctl_json_true(row, "member") && !ls_ctl_json_true(row, "stale");
    bool starting = n->without_sql && ls_ctl_status_is(n, LS_STATUS_STARTING, "ON");

    if (n->mysql != NULL || starting || json_is_false(json_object_get(row, "reachable"))) {
        return;
    }
    if (member && ls_ctl_login_refused(n)) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_NO_SQL, NULL,
                        "Some nodes refuse this account over TCP, so only what the other nodes "
                        "know about them is shown. To check them directly, run 'lockstepctl "
                        "admin-login', or give --user and --password");
    } else if (member && (n->address[0] == '\0' || ls_ctl_json_is(row, "state", "Joining"))) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_NO_SQL, name, "%s",
                        n->address[0] == '\0' ? n->error : "accepts no SQL connections yet");
    } else if (member && n->error_number == ER_CON_COUNT_ERROR) {
        ls_problems_of_full_server(p, name, ls_ctl_json_true(row, "writer"));
    } else {
        ls_problems_add(p, member || n->without_sql ? LS_LEVEL_WARNING : LS_LEVEL_ERROR,
                        LS_PROBLEM_NO_SQL, strcmp(name, n->address) != 0 ? name : NULL, "%s",
                        n->error);
    }
}

static void check_node(struct ls_problems *p, const struct ls_ctl_node *n,
                       const struct ls_ctl_node *witness)
{
    struct ls_facts f = ls_ctl_facts(n);

    if (n != witness && ls_ctl_has_quorum(n) && !n->without_sql &&
        !ls_ctl_status_is(n, "wsrep_cluster_state_uuid",
                          ls_ctl_status(witness, "wsrep_cluster_state_uuid"))) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_OTHER_CLUSTER, n->name,
                        "is in another cluster than %s", witness->name);
        ls_problems_detail(p, "the cluster state UUIDs differ");
    }
    ls_problems_of_node(p, &f);
    ls_problems_of_setup(p, &f);
    ls_problems_of_outsiders(p, &f);
    if (n->provider == LS_CTL_LOCKSTEP && n->mysql != NULL && !has(n, "lockstep_version")) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_NO_PLUGIN, n->name,
                        "has no status plugin, so some checks are skipped");
        ls_problems_detail(p, "add plugin-load-add=lockstep_status to its option file");
    }
}

static void check_cluster(struct ls_problems *p, const struct ls_ctl_cluster *c,
                          const struct ls_ctl_node *witness, const json_t *rows)
{
    struct ls_facts f = ls_ctl_facts(witness), best = ls_ctl_facts(ls_ctl_missing_witness(c));
    json_auto_t *missing = ls_ctl_missing(c);

    ls_problems_of_missing(p, &best, missing);
    ls_problems_of_members(p, &f, rows);
    if (!ls_ctl_has_quorum(witness)) {
        ls_problems_of_lost_quorum(p, &f, rows);
        return;
    }
    ls_problems_of_expected(p, &best);
    ls_ctl_check_unmatched(p, c);
    ls_archive_add_problems(p, witness, ARCHIVE_REUSE_US);
    ls_scheduled_events_add_problems(p, c);
    ls_proxy_protocol_add_problems(p, c);
    if (has(witness, "lockstep_format_enables") && !has(witness, "lockstep_format_obstacle")) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_OLD_FORMAT, NULL,
                        "'lockstepctl upgrade-format' would enable %s",
                        ls_ctl_status(witness, "lockstep_format_enables"));
    }
}

/* The scrub's service may not run here. A failure that it has posted is not repeated. */
static void try_as_donor(struct ls_problems *p, struct ls_ctl_node *n, const json_t *trials)
{
    if (ls_ctl_is_synced(n) && ls_trial_find(trials, n->name, LS_TRIAL_SST) == NULL) {
        LS_AUTO char *cause = ls_donor_trial(n, false);

        if (cause != NULL) {
            ls_problems_of_trial(p, n->name, LS_TRIAL_SST, cause);
        }
    }
}

/* An array of problems (plugin/problems/list.h) for json_decref(). rows are the overview's nodes,
 * and row_of[i] is that of c->nodes[i]. witness may be NULL. */
static json_t *find_problems(const struct ls_ctl_cluster *c, const struct ls_ctl_node *witness,
                             const json_t *rows, json_t *const *row_of)
{
    struct ls_problems p = {};

    LS_EACH_NODE (n, c) {
        struct ls_facts f = ls_ctl_facts(n);

        if (ls_ctl_has_status(n)) {
            ls_problems_of_statements(&p, &f);
        }
    }
    for (size_t i = 0; i < c->count; i++) {
        check_connection(&p, c->nodes[i], row_of[i]);
        if (ls_ctl_has_status(c->nodes[i])) {
            check_node(&p, c->nodes[i], witness);
        }
    }
    if (witness != NULL) {
        check_cluster(&p, c, witness, rows);
    }
    json_auto_t *jobs = ls_ctl_jobs(c, witness);
    /* What the scrub has posted is older than what was just found. */
    json_object_del(json_object_get(jobs, LS_JOB_SCRUB_BEAT), LS_SCRUB_FINDINGS);
    ls_problems_of_jobs(&p, jobs);
    if (c->count > 0) {
        ls_needed_accounts_add_problems(&p, c->nodes[0]);
        try_as_donor(&p, c->nodes[0], json_object_get(jobs, LS_JOB_TRIALS));
    }
    return ls_problems_finish(&p);
}

/* ---- the overview ---- */

const struct ls_ctl_node *ls_ctl_witness(const struct ls_ctl_cluster *c)
{
    const struct ls_ctl_node *found = NULL;

    LS_EACH_NODE (n, c) {
        if (ls_ctl_has_quorum(n) && !ls_ctl_is_replica(n)) {
            return n;
        }
        if (found == NULL ? ls_ctl_has_status(n) && n->provider != LS_CTL_NO_PROVIDER
                          : ls_ctl_has_quorum(n) && !ls_ctl_has_quorum(found)) {
            found = n;
        }
    }
    return found;
}

/* A value that the node does not have is left out. */
static void copy_text(json_t *to, const char *key, const struct ls_ctl_node *n, const char *name)
{
    if (ls_ctl_status(n, name)[0] != '\0') {
        json_object_set_new(to, key, ls_ctl_json_text(ls_ctl_status(n, name)));
    }
}

static void copy_number(json_t *to, const char *key, const struct ls_ctl_node *n, const char *name)
{
    int64_t number = ls_ctl_status_number(n, name, -1);

    if (number >= 0) {
        json_object_set_new(to, key, json_integer(number));
    }
}

static void copy_object(json_t *to, const char *key, const struct ls_ctl_node *n, const char *name)
{
    json_auto_t *value = ls_ctl_status_json(n, name);

    if (json_is_object(value)) {
        json_object_set(to, key, value);
    }
}

static bool is_member(const struct ls_ctl_node *n, const json_t *member, size_t place,
                      const struct ls_ctl_node *witness)
{
    const char *uuid = ls_ctl_json_get(member, "uuid");

    if (n == witness || ls_ctl_json_true(member, "self")) {
        return n == witness && ls_ctl_json_true(member, "self");
    }
    if (ls_ctl_member_is_arbitrator(member)) {
        return false;
    }
    if (uuid[0] != '\0' && ls_ctl_status_is(n, "wsrep_gcomm_uuid", uuid)) {
        return true;
    }
    if (uuid[0] == '\0' && ls_ctl_has_quorum(n) && ls_ctl_has_quorum(witness) &&
        ls_ctl_status_number(n, "wsrep_local_index", -1) == (int64_t)place) {
        return true;
    }
    return strcmp(n->address, ls_ctl_json_get(member, "address")) == 0;
}

static void copy_own_row(json_t *row, const struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);

    LS_EACH_MEMBER (member, &members) {
        if (member->self) {
            json_object_set(row, "drained", json_object_get(member->row, "drained"));
            json_object_set(row, "disks", json_object_get(member->row, "disks"));
            json_object_set(row, "waits_for_space",
                            json_object_get(member->row, "waits_for_space"));
        }
    }
}

static void copy_lag(json_t *row, const struct ls_ctl_node *n)
{
    struct ls_facts f = ls_ctl_facts(n);

    json_object_set_new(row, "role", json_string("replica"));
    json_object_del(row, "lag_seconds");
    if (ls_facts_lag_s(&f) >= 0) {
        json_object_set_new(row, "lag_seconds", json_real(ls_facts_lag_s(&f)));
    }
    if (json_object_get(row, "lag") == NULL) {
        copy_number(row, "lag", n, "lockstep_replica_lag_seqnos");
    }
}

/* What a node says of itself overrides what the witness knows of it. */
static void add_own_word(json_t *row, const struct ls_ctl_node *n)
{
    const char *state = ls_ctl_status(n, "wsrep_local_state_comment");
    int64_t ordered = ls_ctl_status_number(n, "lockstep_ordered_seqno", -1);
    int64_t committed = ls_ctl_status_number(n, "wsrep_last_committed", -1);

    json_object_set_new(row, "sql", json_boolean(n->mysql != NULL));
    if (n->mysql == NULL) {
        json_object_set_new(row, "error", ls_ctl_json_text(n->error));
    }
    if (ls_ctl_json_get(row, "name")[0] == '\0' || ls_ctl_has_status(n)) {
        json_object_set_new(row, "name", ls_ctl_json_text(n->name));
    }
    if (ls_ctl_json_get(row, "address")[0] == '\0') {
        json_object_set_new(row, "address", ls_ctl_json_text(n->address));
    }
    if (!ls_ctl_has_status(n) || n->provider == LS_CTL_NO_PROVIDER) {
        return;
    }
    json_object_set_new(row, "quorum", json_boolean(ls_ctl_has_quorum(n)));
    /* Without the step that follows "Joining:", as in the members' rows. */
    json_object_set_new(row, "state", json_stringn(state, strcspn(state, ":")));
    copy_text(row, "version", n,
              n->provider == LS_CTL_GALERA ? "wsrep_provider_version" : "lockstep_version");
    copy_own_row(row, n);
    copy_number(row, "seqno", n, "wsrep_last_committed");
    copy_number(row, "receive_queue", n, "wsrep_local_recv_queue");
    copy_number(row, "log_bytes", n, "lockstep_log_bytes");
    copy_number(row, "log_seconds", n, "lockstep_log_seconds");
    copy_object(row, "transfer", n, "lockstep_transfer_table");
    if (!ls_ctl_status_is(n, "lockstep_site", "default")) {
        copy_text(row, "site", n, "lockstep_site");
    }
    if (ls_ctl_is_replica(n)) {
        copy_lag(row, n);
    } else if (committed >= 0 && ordered >= 0 && json_object_get(row, "lag") == NULL) {
        json_object_set_new(row, "lag",
                            json_integer(ordered > committed ? ordered - committed : 0));
    }
    if (ls_ctl_status(n, "lockstep_writer")[0] != '\0') {
        json_object_set_new(row, "writer",
                            json_boolean(ls_ctl_status_is(n, "lockstep_writer", "ON")));
    }
}

static int by_name(const void *a, const void *b)
{
    const json_t *x = *(json_t *const *)a, *y = *(json_t *const *)b;
    int order = strverscmp(ls_ctl_json_get(x, "name"), ls_ctl_json_get(y, "name"));

    return order != 0 ? order
                      : strcmp(ls_ctl_json_get(x, "address"), ls_ctl_json_get(y, "address"));
}

/* The order of the view changes as nodes rejoin; a screen that is watched should not. */
static json_t *sorted(json_t *rows)
{
    size_t count = json_array_size(rows);
    LS_AUTO json_t **items = ls_alloc(count * sizeof(*items));
    json_t *result = json_array();

    for (size_t i = 0; i < count; i++) {
        items[i] = json_array_get(rows, i);
    }
    qsort(items, count, sizeof(*items), by_name);
    for (size_t i = 0; i < count; i++) {
        json_array_append(result, items[i]);
    }
    json_decref(rows);
    return result;
}

/* row_of[i] becomes the row of c->nodes[i]. */
static json_t *join_rows(const struct ls_ctl_cluster *c, const struct ls_ctl_node *witness,
                         json_t **row_of)
{
    json_t *rows = witness != NULL ? ls_ctl_members(witness) : json_array(), *row;
    size_t place;

    json_array_foreach(rows, place, row)
    {
        json_object_set_new(row, "member", json_true());
        for (size_t i = 0; i < c->count; i++) {
            if (witness != NULL && row_of[i] == NULL &&
                is_member(c->nodes[i], row, place, witness)) {
                row_of[i] = row;
                break;
            }
        }
        if (json_object_get(row, "name") == NULL) { /* Galera does not name its members */
            json_object_set(row, "name", json_object_get(row, "address"));
        }
        json_object_del(row, "self");
        json_object_del(row, "sql_address");
    }
    for (size_t i = 0; i < c->count; i++) {
        if (row_of[i] == NULL) {
            row_of[i] = json_pack("{s:b}", "member", false);
            json_array_append_new(rows, row_of[i]);
        }
        LS_ASSERT(c->nodes[i] != NULL);
        add_own_word(row_of[i], c->nodes[i]);
    }
    return sorted(rows);
}

/* A node that has joined since the move does not know its time. */
static void add_move(json_t *o, const struct ls_ctl_cluster *c, const struct ls_ctl_node *witness)
{
    const struct ls_ctl_node *best = witness;

    LS_EACH_NODE (n, c) {
        if (ls_ctl_status(best, "lockstep_writer_since")[0] == '\0' && ls_ctl_has_quorum(n) &&
            ls_ctl_status(n, "lockstep_writer_since")[0] != '\0' &&
            strcmp(ls_ctl_writer_name(n), ls_ctl_writer_name(witness)) == 0) {
            best = n;
        }
    }
    copy_text(o, "writer_reason", best, "lockstep_writer_reason");
    copy_number(o, "writer_since", best, "lockstep_writer_since");
}

static void add_cluster(json_t *o, const struct ls_ctl_cluster *c,
                        const struct ls_ctl_node *witness)
{
    json_object_set_new(o, "cluster",
                        ls_ctl_json_text(ls_ctl_variable(witness, "wsrep_cluster_name")));
    copy_text(o, "cluster", witness, "wsrep_cluster_name");
    copy_text(o, "cluster_uuid", witness, "wsrep_cluster_state_uuid");
    copy_text(o, "provider", witness, "wsrep_provider_name");
    json_object_set_new(o, "seen_from", ls_ctl_json_text(witness->name));
    if (ls_ctl_has_quorum(witness)) {
        copy_number(o, "size", witness, "wsrep_cluster_size");
        copy_text(o, "leader", witness, "lockstep_leader");
        if (ls_ctl_writer_name(witness)[0] != '\0') {
            json_object_set_new(o, "writer", ls_ctl_json_text(ls_ctl_writer_name(witness)));
            add_move(o, c, witness);
        }
        copy_number(o, "format", witness, "lockstep_format");
        if (ls_ctl_status(witness, "lockstep_transparent")[0] != '\0') {
            json_object_set_new(
                o, "transparent",
                json_boolean(ls_ctl_status_is(witness, "lockstep_transparent", "ON")));
        }
        copy_text(o, "other_engines", witness, "lockstep_other_engines");
        copy_number(o, "ist_window_seconds", witness, "lockstep_ist_window_seconds");
    }
}

static void add_missing(json_t *o, const struct ls_ctl_cluster *c)
{
    const struct ls_ctl_node *witness = ls_ctl_missing_witness(c);

    json_object_set_new(o, "missing", ls_ctl_missing(c));
    if (witness != NULL) {
        struct ls_facts f = ls_ctl_facts(witness);

        json_object_set_new(o, "expected_from", json_string(ls_missing_source(&f)));
    }
}

/* The cluster is fenced if every node that answers is. */
static void add_fence(json_t *o, const struct ls_ctl_cluster *c)
{
    size_t answering = 0, fenced = 0;

    LS_EACH_NODE (n, c) {
        struct ls_facts f = ls_ctl_facts(n);

        if (!ls_ctl_has_status(n)) {
            continue;
        }
        answering++;
        fenced += ls_facts_is_fenced(&f);
        if (ls_facts_fenced_by(&f)[0] != '\0') {
            json_object_set_new(o, "fenced_by", ls_ctl_json_text(ls_facts_fenced_by(&f)));
        }
    }
    json_object_set_new(o, "fenced", json_boolean(fenced > 0 && fenced == answering));
}

static json_t *find_builds(const struct ls_ctl_cluster *c)
{
    LS_EACH_NODE (n, c) {
        json_auto_t *builds = ls_ctl_builds(n);

        if (json_array_size(builds) > 0) {
            return json_incref(builds);
        }
    }
    return json_array();
}

json_t *ls_ctl_overview(const struct ls_ctl_cluster *c)
{
    const struct ls_ctl_node *witness = ls_ctl_witness(c);
    LS_AUTO json_t **row_of = ls_alloc(c->count * sizeof(*row_of));
    json_t *rows = join_rows(c, witness, row_of);
    json_t *problems = find_problems(c, witness, rows, row_of);
    const char *worst = ls_ctl_json_get(json_array_get(problems, 0), "level");
    json_t *o = json_pack(
        "{s:b, s:b, s:I}", "healthy", worst[0] == '\0' || strcmp(worst, "note") == 0, "quorum",
        witness != NULL && ls_ctl_has_quorum(witness), "time_ms", (json_int_t)ls_clock_wall_ms());

    if (witness != NULL) {
        add_cluster(o, c, witness);
    }
    LS_EACH_NODE (n, c) {
        if (ls_ctl_has_status(n)) {
            copy_object(o, "long_ddl", n, "lockstep_long_ddl");
        }
    }
    add_missing(o, c);
    add_fence(o, c);
    json_object_set_new(o, "ddl_builds", find_builds(c));
    json_object_set_new(o, "ddl_mismatches", ls_ctl_mismatches(c));
    json_object_set_new(o, "ddl_differences", ls_ctl_differences(c));
    json_object_set_new(o, "discarded_commits", ls_ctl_discarded(c, NULL));
    json_object_set_new(o, "jobs", ls_ctl_jobs(c, witness));
    json_object_set_new(o, "problems", problems);
    json_object_set_new(o, "nodes", rows);
    return o;
}
