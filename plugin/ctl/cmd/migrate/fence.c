/* lockstepctl migrate fence and unfence.
 *
 * wsrep_reject_queries stops new statements of every account, which read_only would not. Then all
 * nodes are isolated at once. That ends what was still running, and since a non-primary view takes
 * no seqno, the nodes keep their position while they are stopped. Both end with a restart, so a
 * Lockstep node also stores the fence, and does not start while it holds (rule 38). */
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/fenced.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/cmd/migrate/endpoints.h"
#include "plugin/ctl/cmd/migrate/findings.h"
#include "plugin/ctl/cmd/migrate/plan.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 50'000;
#define ATTEMPTS 3
#define WAY_OUT "Repeat this command, or let clients in again with `lockstepctl migrate unfence`"

static int64_t timeout_us = 120000000;

#define TIMEOUT_OPTION                                                                             \
    {"timeout", "TIME", "How long each phase may take. Default: 2m.", .duration_us = &timeout_us}

static const struct ls_ctl_option fence_options[] = {
    {"to", "PROVIDER", "`lockstep` or `galera`. Required.", .text = &ls_migrate_to},
    LS_MIGRATE_STATE_OPTION,
    TIMEOUT_OPTION,
    {0}};
static const struct ls_ctl_option unfence_options[] = {
    LS_MIGRATE_STATE_OPTION, TIMEOUT_OPTION, {0}};

typedef bool condition(const struct ls_ctl_cluster *c);

static size_t count_primary(const struct ls_ctl_cluster *c)
{
    size_t count = 0;

    LS_EACH_NODE (n, c) {
        count += ls_ctl_status_is(n, "wsrep_cluster_status", "Primary");
    }
    return count;
}

static bool is_isolated(const struct ls_ctl_cluster *c)
{
    return count_primary(c) == 0;
}

static bool is_together(const struct ls_ctl_cluster *c)
{
    bool together = true;

    LS_EACH_NODE (n, c) {
        together = together && ls_ctl_is_synced(n) &&
                   ls_ctl_status_number(n, "wsrep_cluster_size", 0) >= (int64_t)c->count;
    }
    return together;
}

/* All nodes are at one position, and hold no part of an open transaction. */
static bool is_level(const struct ls_ctl_cluster *c)
{
    struct ls_gtid first = ls_migrate_position(c->nodes[0]);
    bool level = first.seqno >= 0;

    for (size_t i = 0; i < c->count && level; i++) {
        struct ls_gtid at = ls_migrate_position(c->nodes[i]);

        level = at.seqno == first.seqno && ls_uuid_equal(&at.uuid, &first.uuid) &&
                ls_migrate_open_fragments(c->nodes[i]) == 0;
    }
    return level;
}

static enum ls_ctl_exit fail_wait(const struct ls_ctl_cluster *c, const char *what)
{
    LS_AUTO_BUF struct ls_ctl_buf states = {};

    for (size_t i = 0; i < c->count; i++) {
        const struct ls_ctl_node *n = c->nodes[i];

        ls_ctl_buf_add(&states, "%s%s: %s, seqno %" PRId64 "%s%s", i > 0 ? "; " : "", n->name,
                       ls_ctl_status(n, "wsrep_cluster_status"), ls_migrate_position(n).seqno,
                       n->error_number != 0 ? ", " : "", n->error_number != 0 ? n->error : "");
    }
    return ls_ctl_fail(LS_CTL_PROBLEM, "The nodes did not %s (%s). " WAY_OUT, what, states.text);
}

static enum ls_ctl_exit await(struct ls_ctl_cluster *c, condition *holds, const char *what)
{
    struct ls_wait wait = ls_wait_begin(timeout_us, POLL_US);

    do {
        ls_migrate_refresh(c);
        if (ls_ctl_interrupted()) {
            break;
        }
        if (ls_ctl_cluster_warn(c) > 0) {
            return ls_ctl_fail(LS_CTL_FAILED, "A node does not answer. " WAY_OUT);
        }
        if (holds(c)) {
            return LS_CTL_OK;
        }
    } while (ls_wait_again(&wait));
    return wait.end == LS_E_TIMEOUT ? fail_wait(c, what)
                                    : ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. " WAY_OUT);
}

/* ---- on all nodes at once ---- */

typedef bool setter(struct ls_ctl_node *n, const char *value);

struct change {
    setter *set;
    const char *value;
    bool *failed; /* for each node */
};

/* A client that is refused cannot roll back, so an open streaming transaction needs the kill. */
static bool set_reject(struct ls_ctl_node *n, const char *value)
{
    bool on = strcmp(value, "NONE") != 0;
    bool ok = ls_ctl_exec(n, "SET SESSION wsrep_on = OFF") && ls_ctl_mark_fence(n, on) &&
              ls_ctl_exec(n, "SET GLOBAL wsrep_reject_queries = %s", value);

    if (ok && on && ls_migrate_open_fragments(n) > 0) {
        ok = ls_ctl_exec(n, "SET GLOBAL wsrep_reject_queries = ALL_KILL");
    }
    return ok;
}

static bool set_isolate(struct ls_ctl_node *n, const char *value)
{
    return ls_ctl_set_provider_option(n, "gmcast.isolate", value);
}

static bool drop_fence(struct ls_ctl_node *n, const char *value)
{
    struct ls_fence fence;

    return !ls_ctl_stored_fence(n, &fence) || ls_ctl_set_provider_option(n, LS_FENCE_OPTION, value);
}

static void change_node(struct ls_ctl_node *n, size_t index, void *ctx)
{
    struct change *change = ctx;

    change->failed[index] = !change->set(n, change->value);
}

/* Returns the number of nodes that failed, each of which gets a line. */
static size_t change_all(struct ls_ctl_cluster *c, setter *set, const char *value)
{
    struct change change = {set, value, ls_alloc(c->count * sizeof(bool))};
    size_t failures = 0;

    ls_ctl_cluster_each(c, change_node, &change);
    for (size_t i = 0; i < c->count; i++) {
        if (change.failed[i]) {
            ls_ctl_warn("%s: %s", c->nodes[i]->name, c->nodes[i]->error);
            failures++;
        }
    }
    free(change.failed);
    return failures;
}

static enum ls_ctl_exit reunite(struct ls_ctl_cluster *c)
{
    if (ls_migrate_can_isolate(c)) {
        (void)change_all(c, set_isolate, "0"); /* the wait shows whether it mattered */
    }
    return await(c, is_together, "form a primary component again");
}

/* ---- fence ---- */

/* A commit or a view can slip in before the last node is isolated: then the nodes meet again. */
static enum ls_ctl_exit level_and_isolate(struct ls_ctl_cluster *c, bool *in_turn)
{
    enum ls_ctl_exit code = LS_CTL_OK;

    for (int attempt = 0; attempt < ATTEMPTS && code == LS_CTL_OK; attempt++) {
        if (count_primary(c) == c->count) {
            code = await(c, is_level, "reach one position");
        }
        if (code != LS_CTL_OK || *in_turn) {
            return code;
        }
        *in_turn = change_all(c, set_isolate, "1") > 0;
        if (!*in_turn) {
            code = await(c, is_isolated, "leave the primary component");
            if (code != LS_CTL_OK || is_level(c)) {
                return code;
            }
        }
        code = reunite(c);
    }
    return code != LS_CTL_OK ? code : fail_wait(c, "stay at one position");
}

/* InnoDB syncs its log on request only with innodb_flush_log_at_trx_commit=1. */
static bool flush_database(struct ls_ctl_node *n)
{
    long before = strtol(ls_ctl_variable(n, "innodb_flush_log_at_trx_commit"), NULL, 10);

    if (!ls_ctl_exec(n, "SET SESSION wsrep_on = OFF") ||
        !ls_ctl_exec(n, "SET GLOBAL innodb_flush_log_at_trx_commit = 1")) {
        return false;
    }
    bool flushed = ls_ctl_exec(n, "FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS");
    (void)ls_ctl_exec(n, "SET GLOBAL innodb_flush_log_at_trx_commit = %ld", before); /* 1 is safe */
    return flushed;
}

/* isolated: the nodes stay at the plan's position. One whose database is on disk up to there can
 * then be switched after a crash too. */
static void store_fence(struct ls_ctl_cluster *c, const struct ls_migrate_plan *plan, bool isolated)
{
    struct ls_fence fence = {.nodes = (unsigned)c->count, .position = plan->position};
    LS_AUTO char *owner = ls_ctl_value(c->nodes[0], "SELECT USER()");
    char request[LS_FENCE_TEXT_SIZE];

    ls_text_copy(fence.owner, sizeof(fence.owner), owner != NULL ? owner : "");
    for (size_t i = 0; i < c->count && plan->target == LS_CTL_GALERA; i++) {
        struct ls_ctl_node *n = c->nodes[i];

        fence.flushed = isolated && flush_database(n);
        ls_fence_format_request(&fence, request);
        if (!ls_ctl_set_provider_option(n, LS_FENCE_OPTION, request) && plan->position.seqno >= 0) {
            ls_ctl_warn("%s cannot store the fence: its Lockstep is too old, or see its error log. "
                        "If it crashes, do not start it: switch it with --rebuild",
                        n->name);
        }
    }
}

static void note_stamps(struct ls_ctl_cluster *c, struct ls_migrate_plan *plan)
{
    json_decref(plan->stamps);
    plan->stamps = json_array();
    LS_EACH_NODE (n, c) {
        json_array_append_new(plan->stamps, json_integer(ls_migrate_stamps(n).newest));
    }
}

static enum ls_ctl_exit put_up(struct ls_ctl_cluster *c, struct ls_migrate_plan *plan)
{
    bool in_turn = ls_migrate_stops_in_turn(c, plan->members);

    plan->position.seqno = LS_SEQNO_UNDEFINED;
    if (ls_migrate_plan_save(plan) != LS_CTL_OK) {
        return LS_CTL_FAILED;
    }
    store_fence(c, plan, false);
    if (change_all(c, set_reject, "ALL") > 0) {
        return ls_ctl_fail(LS_CTL_FAILED, "Not all nodes are fenced. " WAY_OUT);
    }

    LS_TRY(level_and_isolate(c, &in_turn));
    plan->position = ls_migrate_position(c->nodes[0]);
    store_fence(c, plan, !in_turn);
    note_stamps(c, plan);
    if (ls_migrate_plan_save(plan) != LS_CTL_OK) {
        return LS_CTL_FAILED;
    }
    ls_migrate_print_steps(c, plan, in_turn);
    return LS_CTL_OK;
}

static enum ls_ctl_exit begin(struct ls_ctl_cluster *c, struct ls_migrate_plan *plan,
                              enum ls_ctl_provider target)
{
    json_auto_t *findings = ls_migrate_findings(c, target, false);
    enum ls_ctl_exit code;

    ls_migrate_print(findings, false);
    if (ls_migrate_count(findings, "blocker") > 0) {
        return ls_ctl_fail(LS_CTL_REFUSED, "Nothing was changed, because of a blocker: %s",
                           ls_ctl_json_get(json_array_get(findings, 0), "text"));
    }
    ls_ctl_say(LS_CTL_PLAIN,
               "All clients get error 1047 from now on, until the nodes have been "
               "restarted with %s.",
               ls_migrate_name(target));
    if (!ls_ctl_confirm(&code, "Stop all reads and writes on %zu node%s?", c->count,
                        c->count == 1 ? "" : "s")) {
        return code;
    }
    ls_migrate_plan_free(plan);
    *plan = (struct ls_migrate_plan){
        .target = target,
        .position = {ls_migrate_position(c->nodes[0]).uuid, LS_SEQNO_UNDEFINED},
        .fenced_ms = ls_clock_wall_ms(),
        .members = ls_ctl_status_number(c->nodes[0], "wsrep_cluster_size", 0),
        .addresses = json_array(),
        .endpoints = ls_migrate_endpoints(c, target),
        .ends_backups = ls_migrate_has_backups(c),
    };
    LS_EACH_NODE (n, c) {
        json_array_append_new(plan->addresses, ls_ctl_json_text(n->address));
    }
    return put_up(c, plan);
}

/* Replaces the cluster with the plan's nodes, all of which must still run the old provider. */
static enum ls_ctl_exit reopen(struct ls_ctl_cluster *c, const struct ls_migrate_plan *plan)
{
    ls_ctl_cluster_close(c);
    ls_migrate_plan_open(plan, c);
    if (ls_ctl_cluster_warn(c) > 0) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "Not all nodes of the fenced cluster answer. If some are stopped, stop "
                           "the rest too. Then run `lockstepctl migrate switch` on each, towards "
                           "either provider");
    }
    LS_EACH_NODE (n, c) {
        if (n->provider == plan->target) {
            return ls_ctl_fail(LS_CTL_REFUSED,
                               "%s runs %s already, so the old cluster must not accept writes "
                               "again. Switch the remaining nodes",
                               n->name, ls_migrate_name(plan->target));
        }
    }
    return LS_CTL_OK;
}

static bool is_fenced_by(const struct ls_ctl_node *n, const struct ls_migrate_plan *plan)
{
    struct ls_gtid at = ls_migrate_position(n);

    return n->mysql != NULL && n->provider != plan->target &&
           ls_uuid_equal(&at.uuid, &plan->position.uuid) && ls_ctl_rejects_queries(n);
}

static enum ls_ctl_exit run_fence(const struct ls_ctl_list *arguments)
{
    enum ls_ctl_provider target = ls_migrate_target();
    LS_AUTO_BY(ls_migrate_plan_free) struct ls_migrate_plan plan = {};
    struct ls_error err = {};
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};

    if (target == LS_CTL_NO_PROVIDER) {
        return LS_CTL_USAGE;
    }
    enum ls_rc rc = ls_migrate_plan_load(&plan, &err);
    if (rc != LS_OK && rc != LS_E_NOTFOUND) {
        return ls_ctl_fail(LS_CTL_USAGE, "%s", err.text);
    }
    if (!ls_migrate_cluster_open(&c)) {
        ls_ctl_cluster_warn(&c);
        return LS_CTL_FAILED;
    }
    if (rc != LS_OK || plan.target != target || !is_fenced_by(c.nodes[0], &plan)) {
        return begin(&c, &plan, target);
    }
    enum ls_ctl_exit code = reopen(&c, &plan);
    return code == LS_CTL_OK && ls_ctl_confirm(&code, "Complete the fence that is in place?")
               ? put_up(&c, &plan)
               : code;
}

/* ---- unfence ---- */

static enum ls_ctl_exit take_down(struct ls_ctl_cluster *c)
{
    enum ls_ctl_exit code;

    if (!ls_ctl_confirm(&code, "Call off the migration and let clients in again?")) {
        return code;
    }
    code = reunite(c);
    if (code != LS_CTL_OK) {
        return code;
    }
    if (change_all(c, drop_fence, LS_FENCE_OFF) > 0 || change_all(c, set_reject, "NONE") > 0) {
        return ls_ctl_fail(LS_CTL_FAILED, "Some nodes are still fenced. Repeat this command");
    }
    ls_migrate_plan_remove();
    ls_ctl_say(LS_CTL_GOOD,
               "The cluster accepts clients again, under %s. Restart asynchronous "
               "replication if the fence has stopped it.",
               ls_migrate_name(c->nodes[0]->provider));
    ls_ctl_print_json(json_pack("{s:b}", "fenced", false));
    return LS_CTL_OK;
}

static enum ls_ctl_exit run_unfence(const struct ls_ctl_list *arguments)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};
    LS_AUTO_BY(ls_migrate_plan_free) struct ls_migrate_plan plan = {};
    struct ls_error err = {};

    if (ls_migrate_plan_load(&plan, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_USAGE, "%s", err.text);
    }
    enum ls_ctl_exit code = reopen(&c, &plan);
    return code == LS_CTL_OK ? take_down(&c) : code;
}

const struct ls_ctl_command ls_ctl_migrate_fence_command = {
    .name = "migrate fence",
    .summary = "Stop all writes, bring the nodes to one position, and list the next steps",
    .description =
        "The outage begins with this command. It sets `wsrep_reject_queries` on every node, and "
        "waits until all have the same seqno. It then isolates the nodes from each other, so that "
        "they keep that seqno while you stop them. If a streaming transaction is open, the command "
        "closes all client connections to roll it back.\n\n"
        "Afterwards a Lockstep node refuses to start until you have run `migrate switch` on it.\n\n"
        "If the command is interrupted, repeat it. The account needs `SUPER`, `RELOAD`, and "
        "`SELECT` on `mysql.wsrep_streaming_log`.",
    .options = fence_options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run_fence,
};

const struct ls_ctl_command ls_ctl_migrate_unfence_command = {
    .name = "migrate unfence",
    .summary = "Call off a migration before any node is stopped",
    .description = "The command undoes `migrate fence`, even one that was interrupted. The nodes "
                   "form a primary component again, and accept clients.",
    .options = unfence_options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run_unfence,
};
