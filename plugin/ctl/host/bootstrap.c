/* Forces a primary component on a running node, or bootstraps a stopped one. In both cases the
 * provider asks the nodes that it can reach once more, and refuses if one has newer data. */
#include "plugin/ctl/host/bootstrap.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/os/admin.h"
#include "sst/state/grastate.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

constexpr int64_t POLL_US = 200'000;
constexpr int64_t FORCE_US = 30'000'000;
constexpr int64_t FORCE_AGAIN_US = 6'000'000;
/* A server recovers InnoDB before it opens its status socket. */
constexpr int64_t SILENCE_US = 120'000'000;

size_t ls_ctl_reached_arbitrators(const struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    size_t count = 0;

    LS_EACH_MEMBER (m, &members) {
        count += m->arbitrator && m->reachable;
    }
    return count;
}

/* The provider's refusal may pass, so it is no failure yet. */
static bool request_force(struct ls_ctl_node *n, const char *site)
{
    bool ok = site != NULL ? ls_ctl_request(n, "cluster.take_over", site, FORCE_US)
                           : ls_ctl_request(n, "pc.bootstrap", "1", FORCE_US);

    return ok || ls_ctl_provider_refused(n);
}

enum ls_ctl_exit ls_ctl_force_primary(struct ls_ctl_node *n, size_t arbitrators, const char *site)
{
    struct ls_wait wait = ls_wait_begin(FORCE_US, POLL_US);
    int64_t again = 0;
    bool set = false;

    /* For some seconds after the loss a node is still Primary, and Galera ignores the option then.
     * So may a node that it reaches be, which makes Lockstep refuse. */
    while (ls_ctl_refresh(n) && !ls_ctl_has_quorum(n)) {
        if (ls_ctl_has_left(n)) {
            return ls_ctl_fail(LS_CTL_REFUSED,
                               "%s has left the cluster meanwhile. Repeat the command", n->name);
        }
        if (ls_clock_us() >= again && !ls_ctl_status_is(n, "wsrep_cluster_status", "Primary")) {
            if (ls_ctl_reached_arbitrators(n) < arbitrators) {
                return ls_ctl_fail(LS_CTL_REFUSED,
                                   "%s no longer reaches the arbitrator, whose later commits would "
                                   "be lost. Start that, and repeat the command",
                                   n->name);
            }
            if (!request_force(n, site)) {
                break;
            }
            ls_wait_renew_if(&wait, !set);
            again = ls_clock_us() + FORCE_AGAIN_US;
            set = true;
        }
        if (!ls_wait_again(&wait) && wait.end == LS_E_TIMEOUT) {
            return ls_ctl_fail(LS_CTL_PROBLEM,
                               "%s has not formed a primary component. Its error log says why, "
                               "after 'cannot form', 'Not forming' or 'Failed to force'",
                               n->name);
        }
        if (wait.end != LS_OK) {
            return ls_ctl_fail(LS_CTL_STOPPED, "Interrupted%s",
                               set ? ". The request was made: check 'lockstepctl status'" : "");
        }
    }
    return n->error_number == 0 ? LS_CTL_OK
                                : ls_ctl_fail(LS_CTL_FAILED, "%s: %s", n->name, n->error);
}

/* A line for interrupted DDL stays. */
static enum ls_rc mark(const struct ls_ctl_bootstrap *b, struct ls_saved_state *saved,
                       const struct ls_grastate *found, struct ls_error *err)
{
    struct ls_grastate state = *found;
    enum ls_rc rc = LS_OK;

    state.safe_to_bootstrap = true;
    if (b->cluster_uuid != NULL && ls_uuid_parse(b->cluster_uuid, &state.position.uuid)) {
        state.position.seqno = LS_SEQNO_UNDEFINED;
    } else if (!ls_uuid_is_zero(&found->ddl.uuid)) {
        rc = ls_saved_state_mark_ddl(saved, &found->ddl, err);
    }
    return rc != LS_OK ? rc : ls_saved_state_set(saved, &state, err);
}

static enum ls_rc mark_log_end(enum ls_recovery_mark which, const json_t *log, const char *dir,
                               struct ls_error *err)
{
    struct ls_gtid end = {.seqno = ls_ctl_json_number(log, "seqno", 0)};

    return ls_uuid_parse(ls_ctl_json_get(log, "uuid"), &end.uuid)
               ? ls_recovery_mark_set(dir, which, &end, err)
               : ls_recovery_mark_clear(dir, which, err);
}

static enum ls_ctl_exit await_primary(struct ls_ctl_node *n)
{
    struct ls_wait wait = ls_wait_begin(SILENCE_US, POLL_US);

    while (!ls_ctl_connect(n) || !ls_ctl_has_quorum(n)) {
        if (ls_ctl_login_refused(n)) {
            return ls_ctl_fail(LS_CTL_FAILED, "The server has started, but %s", n->error);
        }
        ls_wait_renew_if(&wait, n->without_sql);
        if (!ls_wait_again(&wait) && wait.end == LS_E_TIMEOUT) {
            return ls_ctl_fail(LS_CTL_PROBLEM, "The node is not primary: %s. See its error log",
                               n->mysql == NULL ? n->error : "it has no quorum");
        }
        if (wait.end != LS_OK) {
            return ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. The server goes on starting");
        }
    }
    return LS_CTL_OK;
}

/* Only if the server has left the file as it was marked, and is not running. */
static void unmark(const struct ls_ctl_bootstrap *b, struct ls_saved_state *saved,
                   const json_t *marked)
{
    struct ls_error err;
    json_auto_t *now = ls_ctl_position_read(b->datadir, &err);

    if (now != NULL && !ls_ctl_json_true(now, "running") &&
        json_equal(json_object_get(now, "grastate"), json_object_get(marked, "grastate"))) {
        if (ls_service_act_as_owner(ls_saved_state_dir(saved), &err) != LS_OK ||
            ls_saved_state_restore(saved, &err) != LS_OK ||
            ls_recovery_mark_clear(ls_saved_state_dir(saved), LS_MARK_TAKE_OVER, &err) != LS_OK) {
            ls_ctl_warn("grastate.dat still has safe_to_bootstrap: 1. Set it to 0. Cause: %s",
                        err.text);
        }
        ls_service_act_as_self();
    }
}

static enum ls_ctl_exit start(const struct ls_ctl_bootstrap *b, struct ls_saved_state *saved,
                              struct ls_ctl_node *n)
{
    struct ls_error err;
    json_auto_t *marked = ls_ctl_position_read(b->datadir, &err);
    enum ls_rc rc;

    ls_ctl_say(LS_CTL_PLAIN, "Running %s", b->command);
    rc = ls_service_run_shell(b->command, &err);
    if (rc != LS_OK && !ls_ctl_interrupted()) {
        unmark(b, saved, marked);
    }
    if (rc != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "The bootstrap failed: %s. See the server's error log",
                           err.text);
    }
    return await_primary(n);
}

static void drop_line(enum ls_logger_level level, const char *text)
{
}

enum ls_ctl_exit ls_ctl_bootstrap(const struct ls_ctl_bootstrap *b, struct ls_ctl_node *n)
{
    LS_AUTO char *dir = ls_ctl_state_dir(b->datadir);
    struct ls_saved_state *saved = NULL;
    struct ls_saved_state_found found;
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err;
    enum ls_rc rc = ls_service_act_as_owner(dir, &err);

    ls_logger_set_sink(drop_line); /* its advice is for a server, and err has the cause */
    rc = rc != LS_OK ? rc : ls_saved_state_open(dir, &saved, &found, &err);
    rc = rc != LS_OK ? rc : mark_log_end(LS_MARK_NO_ARBITRATOR, b->arbitrator_gone_at, dir, &err);
    rc = rc != LS_OK ? rc
                     : mark_log_end(LS_MARK_WITH_ARBITRATOR, b->arbitrator_needed_at, dir, &err);
    rc = rc != LS_OK ? rc : mark_log_end(LS_MARK_TAKE_OVER, b->take_over_at, dir, &err);
    rc = rc != LS_OK ? rc : mark_log_end(LS_MARK_ALONE, b->alone_at, dir, &err);
    rc = rc != LS_OK ? rc : mark(b, saved, &found.state, &err);
    ls_service_act_as_self();
    if (rc != LS_OK) {
        code =
            ls_ctl_fail(LS_CTL_FAILED, "Cannot mark the node as safe to bootstrap: %s", err.text);
    } else if (b->command[0] != '\0') {
        code = start(b, saved, n);
    }
    ls_saved_state_close(saved);
    return code;
}
