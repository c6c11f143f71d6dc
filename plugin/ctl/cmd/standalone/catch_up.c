/* See catch_up.h. */
#include "plugin/ctl/cmd/standalone/catch_up.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/survivors.h"
#include "plugin/ctl/host/bootstrap.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/os/host.h"

#include <inttypes.h>
#include <stdlib.h>

#define REPEAT "The server is still a node. Repeat the command"

char *ls_catch_up_others(const struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    struct ls_ctl_buf names = {};

    ls_ctl_buf_add(&names, "%s", "");
    LS_EACH_MEMBER (m, &members) {
        if (!m->self && !m->arbitrator) {
            ls_ctl_buf_add(&names, "%s%s", names.size > 0 ? ", " : "", m->name);
        }
    }
    return names.text;
}

static enum ls_ctl_exit fail_step(const struct ls_error *err)
{
    return ls_ctl_interrupted() ? ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. " REPEAT)
                                : ls_ctl_fail(LS_CTL_FAILED, "%s. " REPEAT, err->text);
}

enum ls_ctl_exit ls_catch_up_check(const struct ls_catch_up *c, const struct ls_ctl_node *n)
{
    struct ls_error err;
    json_auto_t *position = ls_ctl_position_read(c->datadir, &err);
    const char *problem =
        json_string_value(json_array_get(json_object_get(position, "problems"), 0));
    enum ls_ctl_exit code = LS_CTL_OK;

    if (position == NULL) {
        code = ls_ctl_fail(LS_CTL_FAILED, "Cannot read the position: %s", err.text);
    } else if (ls_ctl_takes_over(position)) {
        code = ls_ctl_fail(LS_CTL_REFUSED,
                           "This node cannot go on alone: %s. If the voters are lost for good, run "
                           "'lockstepctl recover' first. Then repeat this command",
                           ls_ctl_json_true(position, "superseded") ? "another site has taken over"
                                                                    : "it has no vote");
    } else if (problem != NULL || ls_ctl_json_true(position, "may_differ")) {
        code = ls_ctl_fail(LS_CTL_REFUSED,
                           "Not going on from this node: %s. Choose another one, or see "
                           "'lockstepctl recover --help'",
                           problem != NULL ? problem : "it may differ after a DDL mismatch");
    } else if ((n->mysql == NULL || ls_ctl_has_left(n)) && c->bootstrap_command == NULL &&
               ls_setup_options.start_command != NULL) {
        code = ls_ctl_fail(LS_CTL_USAGE, "With --start-command, --alone needs --bootstrap-command");
    }
    return code;
}

/* For free(). Without systemd, nothing else makes the directory of Debian's socket. */
static char *bootstrap_command(const struct ls_catch_up *c)
{
    struct ls_ctl_buf b = {};

    if (c->bootstrap_command != NULL || ls_supervisor() != NULL) {
        return ls_ctl_format("%s", c->bootstrap_command != NULL
                                       ? c->bootstrap_command
                                       : ls_supervisor_bootstrap_command());
    }
    LS_AUTO char *user = ls_local_server_user();

    (void)ls_local_server_make_run_dirs(user, NULL);
    ls_ctl_buf_add(&b, "PATH=$PATH:/usr/sbin setsid -f mariadbd --wsrep-new-cluster --user=");
    ls_ctl_buf_shell(&b, user);
    ls_ctl_buf_add(&b, " </dev/null >>/var/log/lockstep-mariadb.log 2>&1");
    return b.text;
}

/* The provider still refuses if it reaches a primary component, or a node with newer data. */
static enum ls_ctl_exit go_on_alone(const struct ls_catch_up *c, struct ls_ctl_node *n)
{
    struct ls_error err;

    if (n->mysql != NULL && !ls_ctl_has_left(n)) {
        return ls_ctl_force_primary(n, 0, NULL);
    }
    ls_ctl_disconnect(n);
    json_auto_t *position =
        ls_local_server_stop(&err) == LS_OK ? ls_ctl_position_read(c->datadir, &err) : NULL;
    if (position == NULL) {
        return fail_step(&err);
    }
    LS_AUTO char *command = bootstrap_command(c);
    struct ls_ctl_bootstrap b = {.datadir = c->datadir,
                                 .command = command,
                                 .alone_at = json_object_get(position, "log"),
                                 .arbitrator_gone_at = json_object_get(position, "log")};

    return ls_ctl_bootstrap(&b, n);
}

static enum ls_ctl_exit become_synced(const struct ls_catch_up *c, struct ls_ctl_node *n)
{
    bool quorum = ls_ctl_has_quorum(n);
    enum ls_ctl_exit code = c->alone && !quorum ? go_on_alone(c, n) : LS_CTL_OK;
    struct ls_error err;
    enum ls_rc rc = code == LS_CTL_OK ? ls_local_server_start(n, &err) : LS_OK;

    if (rc == LS_E_TIMEOUT) {
        const char *why = ls_ctl_status(n, "lockstep_waiting_for");

        return ls_ctl_fail(LS_CTL_REFUSED,
                           "This node has no quorum, so it may lack acknowledged commits%s%s. "
                           "Start the other nodes, and repeat the command. If they are lost, add "
                           "--alone",
                           why[0] != '\0' ? ": " : "", why);
    }
    if (rc != LS_OK && !c->alone && !ls_ctl_interrupted()) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "%s. " REPEAT "; if the cluster has removed this node, with --alone",
                           err.text);
    }
    return rc == LS_OK ? code : fail_step(&err);
}

/* The causal read waits for all that any node has acknowledged. */
static bool read_position(struct ls_ctl_node *n, int64_t *seqno)
{
    int64_t timeout_us = n->timeout_us;

    n->timeout_us = 0;
    bool ok = ls_ctl_exec(n, "SET SESSION wsrep_sync_wait = 1") && ls_ctl_exec(n, "BEGIN") &&
              ls_ctl_exec(n, "COMMIT") && ls_ctl_refresh(n);
    n->timeout_us = timeout_us;
    *seqno = ls_ctl_status_number(n, "wsrep_last_committed", INT64_MAX);
    return ok;
}

/* A server that was killed, as at a service manager's time-out, has no seqno in grastate.dat. */
static enum ls_ctl_exit check_stop(const struct ls_catch_up *c, int64_t *seqno)
{
    struct ls_error err;
    json_auto_t *position = ls_ctl_position_read(c->datadir, &err);
    int64_t saved = ls_ctl_json_number(json_object_get(position, "grastate"), "seqno", -1);
    bool readable = position != NULL;

    if (!readable) {
        return fail_step(&err);
    }
    if (saved < *seqno) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "The server has not stopped in order, so its database may lack commits "
                           "up to seqno %" PRId64 ". " REPEAT,
                           *seqno);
    }
    *seqno = saved;
    return LS_CTL_OK;
}

enum ls_ctl_exit ls_catch_up_and_stop(const struct ls_catch_up *c, struct ls_ctl_node *n,
                                      int64_t *seqno, char **others)
{
    enum ls_ctl_exit code = become_synced(c, n);
    struct ls_error err;

    if (code != LS_CTL_OK) {
        return code;
    }
    if (!read_position(n, seqno)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s: %s. " REPEAT, n->name, n->error);
    }
    *others = ls_catch_up_others(n);
    ls_ctl_disconnect(n);
    return ls_local_server_stop(&err) == LS_OK ? check_stop(c, seqno) : fail_step(&err);
}
