/* lockstepctl migrate verify: waits for the switched cluster, commits on it, and reports how long
 * writes were impossible. */
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/cmd/migrate/endpoints.h"
#include "plugin/ctl/cmd/migrate/findings.h"
#include "plugin/ctl/cmd/migrate/plan.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 100'000;

static int64_t timeout_us = 600000000;
static bool skip_health;

static const struct ls_ctl_option options[] = {
    LS_MIGRATE_STATE_OPTION,
    {"timeout", "TIME", "Give up after this time. Default: 10m.", .duration_us = &timeout_us},
    {"skip-health", NULL, "Do not wait for the health endpoints.", .flag = &skip_health},
    {0}};

static bool is_switched(const struct ls_ctl_node *n, const struct ls_migrate_plan *plan)
{
    return ls_ctl_is_synced(n) && n->provider == plan->target;
}

/* DDL that changes nothing is replicated like any commit, and needs no table of ours. Returns the
 * node's seqno after it; -1 if it fails. */
static int64_t commit_nothing(struct ls_ctl_node *n)
{
    int64_t before = ls_migrate_position(n).seqno;

    if (!ls_ctl_exec(n, "DROP DATABASE IF EXISTS lockstep_migrate_probe_%016" PRIx64,
                     ls_os_random()) ||
        !ls_ctl_refresh(n) || ls_migrate_position(n).seqno <= before) {
        return LS_SEQNO_UNDEFINED;
    }
    return ls_migrate_position(n).seqno;
}

/* What the node still lacks, for free(); NULL if nothing. */
static char *obstacle(const struct ls_ctl_node *n, const struct ls_migrate_plan *plan, size_t nodes,
                      int64_t committed)
{
    if (n->mysql == NULL) {
        return ls_ctl_format("%s takes no connections", n->name);
    }
    if (n->provider != plan->target) {
        return ls_ctl_format("%s runs %s", n->name, ls_migrate_name(n->provider));
    }
    if (!ls_ctl_is_synced(n)) {
        return ls_ctl_format("%s is %s", n->name, ls_ctl_status(n, "wsrep_local_state_comment"));
    }
    if (committed < 0) {
        return ls_ctl_format("%s has not committed yet%s%s", n->name,
                             n->error_number != 0 ? ": " : "",
                             n->error_number != 0 ? n->error : "");
    }
    if (ls_ctl_status_number(n, "wsrep_cluster_size", 0) < (int64_t)nodes) {
        return ls_ctl_format("not all nodes have joined %s", n->name);
    }
    return ls_migrate_position(n).seqno < committed ? ls_ctl_format("%s is catching up", n->name)
                                                    : NULL;
}

static enum ls_ctl_exit check_history(const struct ls_ctl_node *n,
                                      const struct ls_migrate_plan *plan)
{
    struct ls_gtid at = ls_migrate_position(n);

    if (n->mysql == NULL && ls_ctl_login_refused(n)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s: %s", n->name, n->error);
    }
    if (is_switched(n, plan) &&
        (!ls_uuid_equal(&at.uuid, &plan->position.uuid) || at.seqno < plan->position.seqno)) {
        return ls_ctl_fail(LS_CTL_PROBLEM,
                           "%s is at %s:%" PRId64 ", which does not continue the "
                           "fenced position %s:%" PRId64 ". The wrong node was bootstrapped: keep "
                           "clients away, and start no further node",
                           n->name, LS_UUID_STR(&at.uuid), at.seqno,
                           LS_UUID_STR(&plan->position.uuid), plan->position.seqno);
    }
    return LS_CTL_OK;
}

static void note_first_commit(struct ls_migrate_plan *plan, bool at_first_look)
{
    if (plan->pause_ms == 0) {
        plan->pause_ms = ls_clock_wall_ms() - plan->fenced_ms;
        plan->pause_is_bound = at_first_look;
        (void)ls_migrate_plan_save(plan); /* only a repeated run needs it */
    }
    ls_ctl_say(LS_CTL_PLAIN, "From the fence to the first commit: %s%.1f s%s",
               plan->pause_is_bound ? "at most " : "", (double)plan->pause_ms / 1000,
               plan->pause_is_bound ? " (the cluster was up before this command looked)" : "");
}

/* One look at all nodes. *reason: what is left to wait for. */
static enum ls_ctl_exit look(struct ls_ctl_cluster *c, struct ls_migrate_plan *plan, bool first,
                             int64_t *committed, char **reason)
{
    LS_EACH_NODE (n, c) {
        enum ls_ctl_exit code = check_history(n, plan);

        if (code != LS_CTL_OK) {
            return code;
        }
        if (*committed < 0 && is_switched(n, plan)) {
            *committed = commit_nothing(n);
            if (*committed >= 0) {
                note_first_commit(plan, first);
            }
        }
        *reason = *reason != NULL ? *reason : obstacle(n, plan, c->count, *committed);
    }
    return LS_CTL_OK;
}

static enum ls_ctl_exit await_cluster(struct ls_ctl_cluster *c, struct ls_migrate_plan *plan,
                                      const char **writer)
{
    struct ls_wait wait = ls_wait_begin(timeout_us, POLL_US);
    int64_t committed = LS_SEQNO_UNDEFINED;
    LS_AUTO char *reported = NULL;

    for (bool first = true;; first = false) {
        LS_AUTO char *reason = NULL;
        enum ls_ctl_exit code = look(c, plan, first, &committed, &reason);

        if (code == LS_CTL_OK && reason == NULL && !skip_health) {
            reason = ls_migrate_endpoints_obstacle(plan->endpoints, writer);
        }
        if (code != LS_CTL_OK || reason == NULL) {
            return code;
        }
        if (reported == NULL || strcmp(reported, reason) != 0) {
            ls_ctl_say(LS_CTL_DIM, "Waiting: %s", reason);
            free(reported);
            reported = ls_ctl_format("%s", reason);
        }
        if (!ls_wait_again(&wait)) {
            return wait.end == LS_E_TIMEOUT ? ls_ctl_fail(LS_CTL_PROBLEM, "Timed out after %s: %s",
                                                          ls_ctl_duration(timeout_us).text, reason)
                                            : ls_ctl_fail(LS_CTL_STOPPED, "Interrupted");
        }
        ls_migrate_refresh(c);
    }
}

/* Says which nodes have received an SST, and returns their names. */
static json_t *report_copies(const struct ls_ctl_cluster *c, const struct ls_migrate_plan *plan)
{
    json_t *copied = json_array();
    size_t kept = 0;

    for (size_t i = 0; i < c->count; i++) {
        struct ls_ctl_node *n = c->nodes[i];
        int64_t before = json_integer_value(json_array_get(plan->stamps, i));
        int64_t now = ls_migrate_stamps(n).oldest;

        if (before == 0 || now == 0) {
            ls_ctl_say(LS_CTL_PLAIN, "Whether %s has received an SST is unknown.", n->name);
        } else if (now > before) {
            ls_ctl_say(LS_CTL_WARN,
                       "%s has received an SST: its files have changed since the fence.", n->name);
            json_array_append_new(copied, ls_ctl_json_text(n->name));
        } else {
            kept++;
        }
    }
    if (kept == c->count) {
        ls_ctl_say(LS_CTL_PLAIN, "No node has received an SST.");
    }
    return copied;
}

/* `migrate switch` has made these changes, unless a setting comes from elsewhere than the option
 * files that it read. */
static void warn_of_settings(const struct ls_ctl_node *n)
{
    const char *flush = ls_ctl_variable(n, "innodb_flush_log_at_trx_commit");

    if (n->provider == LS_CTL_LOCKSTEP && !n->has_plugin) {
        ls_ctl_warn("%s has not loaded the status plugin. Add plugin-load-add=lockstep_status to "
                    "its option file, and restart it",
                    n->name);
    }
    if (n->provider == LS_CTL_GALERA && (strcmp(flush, "0") == 0 || strcmp(flush, "2") == 0)) {
        ls_ctl_warn("%s has innodb_flush_log_at_trx_commit=%s, so acknowledged commits are lost if "
                    "all nodes go down. Set it to 1",
                    n->name, flush);
    }
}

static void report(const struct ls_ctl_cluster *c, const struct ls_migrate_plan *plan,
                   const char *writer)
{
    int64_t size = ls_ctl_status_number(c->nodes[0], "wsrep_cluster_size", 0);

    ls_ctl_say(LS_CTL_GOOD,
               "%zu of %zu nodes run %s, continue from seqno %" PRId64 " and have "
               "applied a new commit.",
               c->count, c->count, ls_migrate_name(plan->target), plan->position.seqno);
    json_t *copied = report_copies(c, plan);
    ls_ctl_say(LS_CTL_PLAIN,
               "This proves their positions, not that their rows are equal. To compare "
               "the rows, run: lockstepctl verify");
    if (writer != NULL) {
        ls_ctl_say(LS_CTL_PLAIN, "The health endpoints answer, and name %s as the writer.", writer);
    }
    if (plan->ends_backups) {
        ls_ctl_say(LS_CTL_WARN, LS_MIGRATE_BACKUPS_END ".");
    }
    LS_EACH_NODE (n, c) {
        warn_of_settings(n);
    }
    if (size < plan->members) {
        ls_ctl_warn("The cluster had %" PRId64 " members and has %" PRId64
                    ". Start %s's arbitrator",
                    plan->members, size, ls_migrate_name(plan->target));
    }
    ls_ctl_print_json(json_pack(
        "{s:s, s:I, s:I, s:f, s:b, s:o, s:b, s:s*, s:b}", "to", ls_migrate_word(plan->target),
        "nodes", (json_int_t)c->count, "members", (json_int_t)size, "pause_seconds",
        (double)plan->pause_ms / 1000, "pause_is_upper_bound", plan->pause_is_bound, "sst", copied,
        "rows_compared", false, "writer", writer, "backups_ended", plan->ends_backups));
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO_BY(ls_migrate_plan_free) struct ls_migrate_plan plan = {};
    struct ls_error err = {};
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};

    if (ls_migrate_plan_load(&plan, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_USAGE, "%s", err.text);
    }
    if (plan.position.seqno < 0) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "The fence was interrupted. Repeat `lockstepctl migrate "
                           "fence --to %s` first",
                           ls_migrate_word(plan.target));
    }
    ls_migrate_plan_open(&plan, &c);
    const char *writer = NULL;
    enum ls_ctl_exit code = await_cluster(&c, &plan, &writer);
    if (code == LS_CTL_OK) {
        report(&c, &plan, writer);
    }
    return code;
}

const struct ls_ctl_command ls_ctl_migrate_verify_command = {
    .name = "migrate verify",
    .summary = "Wait for the switched cluster, check it, and report the length of the outage",
    .description =
        "The command waits until every node that `migrate fence` has stopped runs the new "
        "provider, is `Synced`, and continues from the position at which it was stopped. Each must "
        "also apply a `DROP DATABASE IF EXISTS` of a random name, for which the account needs "
        "`DROP`. After a switch to Galera, the command also waits until the nodes' health "
        "endpoints answer, and name one writer. It names the nodes that have received an SST. It "
        "compares no rows.\n\n"
        "If you start it right after `migrate fence`, it measures the time from that command to "
        "the first commit. If you start it later, it gives an upper bound. You can repeat it.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
