/* Opens two connections to each node, runs steps on them, and leaves out nodes that fail. */
#include "plugin/ctl/compare/peers.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/check.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/compare/align.h"
#include "plugin/ctl/compare/latch.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <errmsg.h>
#include <inttypes.h>
#include <mysqld_error.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t SHORTEST_REST_US = 20'000;
constexpr int64_t PROBE_US = 3'000'000;

/* ---- giving way to applications ---- */

constexpr int64_t POLL_US = 150'000;
constexpr int PATIENCE_MS = 300; /* a shorter hold or wait is left alone */
constexpr int64_t LAST_QUERY_US = 1'000'000;
#define MARK "'lockstep-reader-%" PRIx64 "'"

struct watcher {
    struct ls_verify_watch *watch;
    struct ls_ctl_node *node; /* connected when it is first needed */
    ls_thread thread;
    bool started;
};

struct ls_verify_watch {
    uint64_t id;
    _Atomic int64_t holding_since_us; /* 0: the readers hold nothing */
    atomic_bool gave_way;
    struct ls_latch ends;
    size_t count;
    struct watcher watchers[];
};

/* Lets the threads find this reader, by a named lock: an id could be another session's by then. */
static void verify_watch_mark(const struct ls_verify *v, struct ls_ctl_node *reader)
{
    (void)ls_ctl_exec(reader, "DO GET_LOCK(" MARK ", 0)", v->id);
}

static bool is_waited_for(const struct watcher *w)
{
    LS_AUTO char *waiter = ls_ctl_value(
        w->node,
        "SELECT ID FROM information_schema.PROCESSLIST WHERE STATE LIKE 'Waiting for table%%' AND "
        "TIME_MS >= %d AND ID <> IS_USED_LOCK(" MARK ") AND "
        "IFNULL(INFO, '') NOT LIKE '%%" LS_VERIFY_BARRIER "%%' LIMIT 1",
        PATIENCE_MS, w->watch->id);

    return waiter != NULL;
}

static void kill_reader(const struct watcher *w)
{
    (void)ls_ctl_exec(w->node, "KILL CONNECTION IS_USED_LOCK(" MARK ")", w->watch->id);
}

static bool has_held_long(const struct ls_verify_watch *watch)
{
    int64_t since_us = atomic_load(&watch->holding_since_us);

    return since_us != 0 && ls_clock_us() - since_us >= PATIENCE_MS * INT64_C(1000);
}

static void *watch_node(void *arg)
{
    struct watcher *w = arg;

    while (!ls_latch_wait(&w->watch->ends, POLL_US)) {
        if (has_held_long(w->watch) && !ls_ctl_interrupted() &&
            (w->node->mysql != NULL || ls_ctl_connect(w->node)) && is_waited_for(w) &&
            has_held_long(w->watch)) {
            atomic_store(&w->watch->gave_way, true);
            kill_reader(w);
        }
    }
    if (ls_ctl_interrupted()) {
        w->node->timeout_us = LAST_QUERY_US;
        kill_reader(w);
    }
    return NULL;
}

struct ls_verify_watch *ls_verify_watch_start(const struct ls_verify *v)
{
    struct ls_verify_watch *watch = ls_alloc(sizeof(*watch) + v->count * sizeof(struct watcher));

    watch->id = v->id;
    watch->count = v->count;
    ls_latch_init(&watch->ends);
    for (size_t i = 0; i < v->count; i++) {
        struct watcher *w = &watch->watchers[i];

        w->watch = watch;
        w->node = ls_ctl_node_new(v->peers[i].reader->address);
        w->started = ls_thread_start(&w->thread, "ls-waiters", watch_node, w);
    }
    return watch;
}

void ls_verify_watch_set(struct ls_verify_watch *w, bool holding)
{
    if (!holding || atomic_load(&w->holding_since_us) == 0) {
        atomic_store(&w->holding_since_us, holding ? ls_clock_us() : 0);
    }
}

bool ls_verify_watch_gave_way(struct ls_verify_watch *w)
{
    return atomic_exchange(&w->gave_way, false);
}

void ls_verify_watch_stop(struct ls_verify_watch *w)
{
    ls_latch_open(&w->ends);
    for (size_t i = 0; i < w->count; i++) {
        if (w->watchers[i].started) {
            ls_thread_join(w->watchers[i].thread);
        }
        ls_ctl_node_free(w->watchers[i].node);
    }
    ls_latch_destroy(&w->ends);
    free(w);
}

/* ---- the nodes ---- */

static void report_left_out(struct ls_verify *v, const struct ls_ctl_node *n, const char *label,
                            const char *reason)
{
    ls_ctl_warn("%s is not compared: %s", label, reason);
    json_array_append_new(v->left_out, json_pack("{s:o,s:o,s:o}", "node", ls_ctl_json_text(n->name),
                                                 "address", ls_ctl_json_text(n->address), "reason",
                                                 ls_ctl_json_text(reason)));
}

static void free_peer(struct ls_verify_peer *p)
{
    ls_ctl_node_free(p->control);
    ls_ctl_disconnect(p->reader);
    json_decref(p->found);
    free(p->label);
    free(p->uuid);
}

static const struct ls_ctl_node *failed_connection(const struct ls_verify_peer *p)
{
    return p->control->error[0] != '\0' ? p->control : p->reader;
}

/* Connects if need be. An address behind a proxy can lead to another server each time. */
static bool attach(const struct ls_verify_peer *p, struct ls_ctl_node *n)
{
    n->timeout_us = ls_ctl_common.timeout_us;
    if (!(n->mysql != NULL && ls_ctl_exec(n, "ROLLBACK")) && !ls_ctl_connect(n)) {
        return false;
    }
    n->error[0] = '\0';
    if (!ls_ctl_status_is(n, "wsrep_gcomm_uuid", p->uuid)) {
        snprintf(n->error, sizeof(n->error),
                 "it was restarted, or its address leads to several servers. Name each node "
                 "with --node");
        return false;
    }
    return true;
}

static bool prepare(struct ls_verify_peer *p, void *ctx)
{
    const struct ls_verify *v = ctx;

    if (p->silent || p->misses >= LS_VERIFY_REPLICA_MISSES) {
        snprintf(p->control->error, sizeof(p->control->error), "%s",
                 p->silent ? "this replica has stopped answering" : "this replica lags too far");
        return false;
    }
    if (!attach(p, p->reader) || !attach(p, p->control) || !ls_ctl_chunks_session(p->reader) ||
        !ls_ctl_exec(p->reader, "SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ") ||
        !ls_ctl_exec(p->reader,
                     "SET SESSION sql_quote_show_create = 1, sql_select_limit = ~0, "
                     "sql_big_selects = 1, completion_type = 0, wait_timeout = 86400, "
                     "max_statement_time = %.3f",
                     (double)v->timeout_us / 1e6) ||
        (v->leased && !ls_ctl_lease(p->reader)) ||
        (v->duty > 0 && !ls_ctl_job_mark(p->reader)) || /* a BF abort takes the mark */
        (v->session != NULL && !ls_ctl_exec(p->reader, "%s", v->session)) ||
        !ls_ctl_exec(p->control, "SET SESSION wsrep_sync_wait = 1, wait_timeout = 86400")) {
        return false;
    }
    verify_watch_mark(v, p->reader);
    /* The server ends a slow query first, which tells it from a node that hangs. */
    p->reader->timeout_us = v->timeout_us > 0 ? v->timeout_us + ls_ctl_common.timeout_us : 0;
    p->control->timeout_us = p->replica && !v->alone ? LS_VERIFY_REPLICA_US : v->timeout_us;
    return ls_verify_catch_up(p, NULL);
}

bool ls_verify_catch_up(struct ls_verify_peer *p, void *ctx)
{
    int64_t deadline = ls_clock_us() + LS_VERIFY_REPLICA_US;
    bool ok = ls_ctl_exec(p->control, "SET STATEMENT wsrep_sync_wait = 15 FOR SELECT 1");

    if (!ok && p->replica && ls_clock_us() >= deadline) {
        p->misses = LS_VERIFY_REPLICA_MISSES;
        snprintf(p->control->error, sizeof(p->control->error), "this replica lags too far");
    } else if (p->control->error_number == ER_LOCK_WAIT_TIMEOUT) {
        snprintf(p->control->error, sizeof(p->control->error),
                 "it does not catch up with the cluster within repl.causal_read_timeout");
    }
    return ok;
}

bool ls_verify_exec(struct ls_verify_peer *p, void *sql)
{
    return ls_ctl_exec(p->reader, "%s", (const char *)sql);
}

bool ls_verify_read_found(struct ls_verify_peer *p, void *sql)
{
    json_decref(p->found);
    p->found = ls_ctl_rows(p->reader, "%s", (const char *)sql);
    return p->found != NULL;
}

enum ls_rc ls_verify_lock(struct ls_verify *v, const char *name, struct ls_error *err)
{
    LS_AUTO struct ls_ctl_node **nodes = ls_alloc((v->count + 1) * sizeof(*nodes));

    for (size_t i = 0; i < v->count; i++) {
        nodes[i] = v->peers[i].reader;
    }
    return ls_ctl_lock_take(name, nodes, v->count, &v->lock, err);
}

bool ls_verify_goes_on(const struct ls_verify *v)
{
    return v->count >= (v->alone ? 1U : 2U) && v->count >= v->needed && !v->stopped &&
           (v->lock == NULL || ls_ctl_lock_is_held(v->lock)) && !ls_ctl_interrupted();
}

static size_t count_nodes(const struct ls_verify *v, bool with_replicas)
{
    json_t *present = v->count > 0 ? ls_ctl_members(v->peers[0].reader) : json_array();
    LS_AUTO_MEMBERS all = ls_ctl_members_take(present, ls_ctl_missing(&v->cluster));
    size_t size = 0, replicas = 0, named = v->count + json_array_size(v->left_out);

    LS_EACH_MEMBER (m, &all) {
        size += !m->arbitrator;
        replicas += m->replica && !m->arbitrator;
    }
    return (size > named ? size : named) - (with_replicas ? 0 : replicas);
}

size_t ls_verify_cluster_size(const struct ls_verify *v)
{
    return count_nodes(v, true);
}

size_t ls_verify_voting_size(const struct ls_verify *v)
{
    return count_nodes(v, false);
}

size_t ls_verify_voting_peers(const struct ls_verify *v)
{
    size_t count = 0;

    while (count < v->count && !v->peers[count].replica) {
        count++;
    }
    return count;
}

void ls_verify_rest(struct ls_verify *v)
{
    int64_t due_us = v->duty > 0 ? (ls_clock_us() - v->rested_us) * (100 - v->duty) / v->duty : 0;

    if (due_us >= SHORTEST_REST_US) {
        if (v->guide.rest != NULL) {
            v->guide.rest(v->guide.ctx, due_us);
        } else {
            ls_ctl_sleep(due_us);
        }
        v->rested_us = ls_clock_us();
    }
}

struct job {
    struct ls_verify_peer *peer;
    ls_verify_step *step;
    void *ctx;
    ls_thread thread;
    bool on_thread;
    struct ls_latch done;
};

static void *run_job(void *arg)
{
    struct job *j = arg;

    j->peer->reader->error[0] = '\0';
    j->peer->control->error[0] = '\0';
    j->peer->reader->error_number = 0;
    j->peer->control->error_number = 0;
    j->peer->failed = !j->step(j->peer, j->ctx);
    ls_latch_open(&j->done);
    return NULL;
}

/* A refusal by the server, such as for too many connections, is an answer. */
static bool is_silent(const char *address)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_node_new(address);

    return !ls_ctl_connect(n) && n->error_number >= CR_MIN_ERROR && n->error_number <= CR_MAX_ERROR;
}

/* A query may run for --timeout, and a link that is cut looks like a slow query. A new connection
 * tells them apart. */
static void await_replica(struct job *j)
{
    struct ls_verify_peer *p = j->peer;
    bool silent = false;

    while (!ls_latch_wait(&j->done, silent ? SHORTEST_REST_US : PROBE_US)) {
        silent = silent || is_silent(p->reader->address);
        if (silent) {
            ls_ctl_guard_expire(p->reader);
            ls_ctl_guard_expire(p->control);
        }
    }
    p->silent = p->silent || (silent && p->failed);
}

static void finish_job(struct ls_verify *v, struct job *j)
{
    if (j->on_thread && j->peer->replica) {
        int64_t start_us = ls_clock_us();

        await_replica(j);
        v->rested_us += ls_clock_us() - start_us; /* a round trip is no work */
    }
    if (j->on_thread) {
        ls_thread_join(j->thread);
    }
    ls_latch_destroy(&j->done);
}

bool ls_verify_is_in_part(const struct ls_verify *v, const struct ls_verify_peer *p)
{
    return v->part == LS_VERIFY_ALL || p->late == (v->part == LS_VERIFY_LATE);
}

bool ls_verify_each(struct ls_verify *v, ls_verify_step *step, void *ctx)
{
    LS_AUTO struct job *jobs = ls_alloc((v->count + 1) * sizeof(*jobs));
    size_t count = 0;
    bool ok = true;

    for (size_t i = 0; i < v->count; i++) {
        v->peers[i].failed = false;
        if (ls_verify_is_in_part(v, &v->peers[i])) {
            jobs[count++] = (struct job){.peer = &v->peers[i], .step = step, .ctx = ctx};
        }
    }
    for (size_t i = count;
         i-- > 0;) { /* the first runs on this thread, unless it is to be watched */
        struct job *j = &jobs[i];

        ls_latch_init(&j->done);
        j->on_thread = (i > 0 || (j->peer->replica && !v->alone)) &&
                       ls_thread_start(&j->thread, "verify", run_job, j);
        if (!j->on_thread) {
            run_job(j);
        }
    }
    for (size_t i = 0; i < count; i++) {
        finish_job(v, &jobs[i]);
        if (ok && jobs[i].peer->failed) {
            ok = ls_verify_failed(v, jobs[i].peer, failed_connection(jobs[i].peer));
        }
    }
    return ok;
}

bool ls_verify_failed(struct ls_verify *v, struct ls_verify_peer *p, const struct ls_ctl_node *n)
{
    v->error_number = n->error_number;
    snprintf(v->error, sizeof(v->error), "%s: %s%s", p->label, n->error,
             n->error_number == ER_STATEMENT_TIMEOUT ? ". Raise --timeout" : "");
    return false;
}

bool ls_verify_fail(struct ls_verify *v, unsigned number, const char *why)
{
    v->error_number = number;
    snprintf(v->error, sizeof(v->error), "%s", why);
    return false;
}

bool ls_verify_fail_node(struct ls_ctl_node *n, unsigned number, const char *why)
{
    n->error_number = number;
    snprintf(n->error, sizeof(n->error), "%s", why);
    return false;
}

bool ls_verify_recover(struct ls_verify *v)
{
    char error[sizeof(v->error)];
    unsigned error_number = v->error_number;
    int64_t start_us = ls_clock_us();
    size_t kept = 0;

    if (ls_ctl_interrupted()) {
        return false;
    }
    memcpy(error, v->error, sizeof(error));
    if (!ls_verify_each(v, prepare, v) && !ls_ctl_interrupted()) {
        for (size_t i = 0; i < v->count; i++) {
            struct ls_verify_peer *p = &v->peers[i];
            if (p->failed) {
                report_left_out(v, p->reader, p->label, failed_connection(p)->error);
                free_peer(p);
            } else {
                v->peers[kept++] = *p;
            }
        }
        v->count = kept;
        error_number = CR_SERVER_LOST; /* whatever failed may work without those nodes */
    }
    ls_verify_fail(v, error_number, error);
    v->rested_us += ls_clock_us() - start_us; /* waiting for a node is no work */
    return ls_verify_goes_on(v);
}

bool ls_verify_may_retry(const struct ls_verify *v)
{
    switch (v->error_number) {
    case ER_LOCK_DEADLOCK:
    case ER_QUERY_INTERRUPTED:
    case ER_CONNECTION_KILLED:
    case ER_TABLE_DEF_CHANGED:
    case ER_NO_SUCH_TABLE:
    case ER_BAD_DB_ERROR:
    case ER_BAD_FIELD_ERROR:
    case ER_KEY_DOES_NOT_EXISTS:
    case ER_UNKNOWN_COM_ERROR:
    case CR_SERVER_GONE_ERROR:
    case CR_SERVER_LOST:
    case CR_MALFORMED_PACKET: /* has closed the connection too */
        return true;
    default:
        return false;
    }
}

/* Why the node cannot be compared with those before it, for free(); NULL if it can. */
static char *obstacle(const struct ls_verify *v, const struct ls_ctl_node *n)
{
    if (n->mysql == NULL) {
        return ls_ctl_format("%s", n->error);
    }
    if (n->provider == LS_CTL_NO_PROVIDER) {
        return ls_ctl_format("it is not a cluster node: no wsrep provider is loaded");
    }
    if (!ls_ctl_status_is(n, "wsrep_cluster_status", "Primary") ||
        !ls_ctl_status_is(n, "wsrep_ready", "ON")) {
        return ls_ctl_format("it takes no queries (%s, %s)",
                             ls_ctl_status(n, "wsrep_cluster_status"),
                             ls_ctl_status(n, "wsrep_local_state_comment"));
    }
    if (v->count > 0 &&
        !ls_ctl_status_is(n, "wsrep_cluster_state_uuid",
                          ls_ctl_status(v->peers[0].reader, "wsrep_cluster_state_uuid"))) {
        return ls_ctl_format("it is in another cluster than %s", v->peers[0].label);
    }
    return NULL;
}

/* With --node, the operator has said which nodes to compare. */
static void leave_out_missing(struct ls_verify *v)
{
    LS_AUTO_MEMBERS missing = ls_ctl_members_take(
        json_array(), v->cluster.listed ? NULL : ls_ctl_missing_explained(&v->cluster));

    ls_ctl_warn_of_unmatched(&v->cluster);
    LS_EACH_MEMBER (m, &missing) {
        struct ls_ctl_node n = {};
        LS_AUTO char *reason =
            ls_ctl_format("it is missing: %s", ls_ctl_json_get(m->row, "detail"));

        snprintf(n.name, sizeof(n.name), "%s", m->name);
        if (!m->arbitrator) {
            report_left_out(v, &n, n.name, reason);
        }
    }
}

void ls_verify_open(struct ls_verify *v)
{
    if (v->max_pause_us == 0 && v->no_barrier[0] == '\0') {
        snprintf(v->no_barrier, sizeof(v->no_barrier), "--max-pause is 0");
    }
    v->id = ls_os_random();
    v->differences = json_array();
    v->not_compared = json_array();
    v->left_out = json_array();
    if (v->alone) {
        LS_AUTO_NODE struct ls_ctl_node *first = ls_ctl_first_node();

        ls_ctl_cluster_open_at(&v->cluster,
                               &(struct ls_ctl_list){(const char *[]){first->address}, 1});
    } else {
        ls_ctl_cluster_open(&v->cluster);
        leave_out_missing(v);
    }
    v->peers = ls_alloc((v->cluster.count + 1) * sizeof(*v->peers));
    LS_EACH_NODE (n, &v->cluster) {
        char *label = ls_doctor_label(&(struct ls_doctor){.cluster = &v->cluster}, n);
        LS_AUTO char *reason = obstacle(v, n);
        if (reason != NULL) {
            report_left_out(v, n, label, reason);
            free(label);
            continue;
        }
        size_t at = ls_ctl_is_replica(n) ? v->count : ls_verify_voting_peers(v);
        memmove(v->peers + at + 1, v->peers + at, (v->count++ - at) * sizeof(*v->peers));
        v->peers[at] = (struct ls_verify_peer){
            .replica = ls_ctl_is_replica(n),
            .late = ls_ctl_is_replica(n),
            .reader = n,
            .control = ls_ctl_node_new(n->address),
            .label = label,
            .uuid = ls_ctl_format("%s", ls_ctl_status(n, "wsrep_gcomm_uuid")),
        };
    }
    ls_verify_recover(v);
    v->rested_us = ls_clock_us();
}

void ls_verify_close(struct ls_verify *v)
{
    ls_ctl_lock_release(v->lock);
    v->lock = NULL;
    for (size_t i = 0; i < v->count; i++) {
        free_peer(&v->peers[i]);
    }
    free(v->peers);
    ls_ctl_cluster_close(&v->cluster);
    json_decref(v->differences);
    json_decref(v->not_compared);
    json_decref(v->left_out);
}
