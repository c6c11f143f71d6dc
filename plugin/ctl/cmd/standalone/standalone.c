/* lockstepctl standalone: turns the local node into a server without replication. */
#include "gcomm/log/identity.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/admin_login.h"
#include "plugin/ctl/cluster/check.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/shared_settings.h"
#include "plugin/ctl/cmd/standalone/catch_up.h"
#include "plugin/ctl/cmd/standalone/convert.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/restart.h"
#include "plugin/ctl/host/service.h"
#include "plugin/settings/rules.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

static struct ls_catch_up wanted;

static const struct ls_ctl_option options[] = {
    {"alone", NULL,
     "Without a quorum, go on from this node's write-set log. The commits that only other nodes or "
     "an arbitrator have are lost.",
     .flag = &wanted.alone},
    LS_SETUP_START_OPTION,
    LS_SETUP_STOP_OPTION,
    {"bootstrap-command", "COMMAND",
     "For `--alone`: starts the server with `--wsrep-new-cluster`. Default: `galera_new_cluster`; "
     "without systemd, `mariadbd` in the background.",
     .text = &wanted.bootstrap_command},
    {0}};

/* Galera's library has other names on other systems, so every provider counts here. */
static bool is_configured_as_node(void)
{
    LS_AUTO char *provider = ls_ctl_server_setting("wsrep-provider");
    LS_AUTO char *address = ls_ctl_server_setting("wsrep-cluster-address");

    return provider != NULL && strcasecmp(provider, "none") != 0 && address != NULL;
}

static enum ls_ctl_exit refuse_other_server(const struct ls_ctl_node *n)
{
    LS_AUTO char *grastate = ls_ctl_format("%s/grastate.dat", wanted.datadir);
    /* By the files' names: an encrypted log cannot be read without its option. */
    bool was_node = ls_file_exists(grastate) && ls_identity_is_in(wanted.datadir);

    if (n->provider == LS_CTL_GALERA || !was_node) {
        return ls_ctl_fail(LS_CTL_REFUSED, "This server is no Lockstep node. Nothing was changed");
    }
    return ls_ctl_fail(LS_CTL_REFUSED,
                       "This server is not set up as a node, but %s has a write-set log, whose "
                       "last commits the database may lack. If it has taken no writes since, stop "
                       "it, put its option file back, and repeat the command. Otherwise see "
                       "'lockstepctl log'",
                       wanted.datadir);
}

static void show_plan(const struct ls_ctl_node *n)
{
    bool quorum = ls_ctl_has_quorum(n);
    LS_AUTO char *others = ls_catch_up_others(n);

    ls_ctl_say(LS_CTL_PLAIN, "Plan:");
    ls_ctl_say(LS_CTL_PLAIN, "  1. %s, and stop the server.",
               quorum         ? "Apply all commits of the cluster"
               : wanted.alone ? "Apply this node's own write-set log"
                              : "Start the node if need be, wait for a quorum, apply all commits");
    ls_ctl_say(LS_CTL_PLAIN, "  2. Turn replication off, and make InnoDB and the binary log sync "
                             "each commit, in:");
    ls_convert_show_edits();
    ls_ctl_say(LS_CTL_PLAIN, "  3. Remove grastate.dat, and disable Lockstep's units and timers. "
                             "Its backups and health checks end here.");
    ls_ctl_say(LS_CTL_PLAIN, "  4. Start the server.");
    if (quorum && others[0] != '\0') {
        ls_ctl_say(LS_CTL_WARN,
                   "The cluster goes on with %s. What clients write there afterwards does not "
                   "reach this server: stop them first.",
                   others);
    } else if (!quorum && !wanted.alone) {
        ls_ctl_say(LS_CTL_WARN,
                   "A quorum makes the other nodes take writes again, and they go on without this "
                   "one. What clients write there afterwards does not reach this server: stop them "
                   "first.");
    } else if (!quorum) {
        ls_ctl_say(LS_CTL_WARN, "Any later commits that only other nodes have will be lost. To "
                                "compare the nodes first, see 'lockstepctl recover --help'.");
    }
    json_auto_t *differences = ls_ctl_job(n, "differences");
    if (ls_ctl_json_number(differences, "count", 0) > 0) {
        ls_ctl_say(LS_CTL_WARN, "The nodes are known to differ. Run 'lockstepctl repair' first.");
    }
}

static enum ls_ctl_exit leave(struct ls_ctl_node *n, int64_t *seqno, char **others, bool *left)
{
    bool quorum = ls_ctl_has_quorum(n);
    enum ls_ctl_exit code = wanted.alone && !quorum ? ls_catch_up_check(&wanted, n) : LS_CTL_OK;
    struct ls_error err;

    if (code != LS_CTL_OK) {
        return code;
    }
    if (!wanted.alone && ls_ctl_has_left(n)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "%s has left the cluster, and gets none of its later commits. To go on "
                           "with what it has, add --alone. It has left because: %s",
                           n->name, ls_ctl_status(n, "lockstep_left_because"));
    }
    show_plan(n);
    if (!ls_ctl_confirm(&code, "Make this node a stand-alone server?")) {
        return code;
    }
    (void)ls_ctl_connect(n); /* the question may have stood for long */
    code = ls_catch_up_and_stop(&wanted, n, seqno, others);
    if (code == LS_CTL_OK && ls_convert_begin(wanted.datadir, *seqno, &err) != LS_OK) {
        code = ls_ctl_fail(LS_CTL_FAILED, "%s. The server is still a node, and stopped", err.text);
    }
    *left = code == LS_CTL_OK;
    return code;
}

/* The server's command line overrides the option files. */
static enum ls_ctl_exit check_result(const struct ls_ctl_node *n)
{
    const char *wrong =
        n->provider != LS_CTL_NO_PROVIDER ? "wsrep_on=OFF"
        : !ls_doctor_variable_is(n, "innodb_flush_log_at_trx_commit", "1") &&
                !ls_doctor_variable_is(n, "innodb_flush_log_at_trx_commit", "3")
            ? "innodb_flush_log_at_trx_commit=1"
        : ls_doctor_variable_is(n, "log_bin", "ON") && !ls_doctor_variable_is(n, "sync_binlog", "1")
            ? "sync_binlog=1"
            : NULL;

    return wrong == NULL ? LS_CTL_OK
                         : ls_ctl_fail(LS_CTL_PROBLEM,
                                       "The server runs, but not with %s, so it is not safe. Look "
                                       "for that option on its command line, and restart it",
                                       wrong);
}

/* A plugin that INSTALL SONAME has loaded would be missed once the package is gone. */
static void tidy_database(struct ls_ctl_node *n)
{
    LS_AUTO char *plugin =
        ls_ctl_value(n, "SELECT dl FROM mysql.plugin WHERE dl LIKE 'lockstep\\_%%'");
    LS_AUTO char *events =
        ls_ctl_value(n, "SELECT GROUP_CONCAT(EVENT_SCHEMA, '.', EVENT_NAME SEPARATOR "
                        "', ') FROM information_schema.EVENTS "
                        "WHERE STATUS = 'SLAVESIDE_DISABLED'");

    LS_AUTO char *admin =
        ls_ctl_value(n, "SELECT GROUP_CONCAT(QUOTE(User), '@', QUOTE(Host)) "
                        "FROM mysql.global_priv WHERE User = '" LS_CTL_ADMIN_USER "'");

    if (admin != NULL) {
        ls_ctl_warn("The cluster's admin login still works here, with the password that the other "
                    "nodes have. To end that, run DROP USER %s",
                    admin);
    }
    if (plugin != NULL && !ls_ctl_exec(n, "UNINSTALL SONAME IF EXISTS '%s'", plugin)) {
        ls_ctl_warn("Cannot uninstall the status plugin: %s", n->error);
    }
    if (events != NULL) {
        ls_ctl_warn("These events ran on other nodes, and do not run here until you ALTER EVENT "
                    "... ENABLE them: %s",
                    events);
    }
}

static enum ls_ctl_exit finish(struct ls_ctl_node *n)
{
    struct ls_error err;
    enum ls_rc rc = ls_convert_files(wanted.datadir, &err);

    if (rc == LS_OK) {
        ls_convert_units();
        rc = ls_local_server_start_plain(n, &err);
    }
    if (rc != LS_OK) {
        return ls_ctl_fail(ls_ctl_interrupted() ? LS_CTL_STOPPED : LS_CTL_FAILED,
                           "%s. Repeat the command to finish", err.text);
    }
    enum ls_ctl_exit code = check_result(n);
    if (code == LS_CTL_OK) {
        tidy_database(n);
    }
    return code;
}

static void report(const char *name, int64_t seqno, const char *others)
{
    ls_ctl_say(LS_CTL_GOOD,
               "This is a stand-alone server, with every commit up to seqno %" PRId64 ".", seqno);
    ls_ctl_say(LS_CTL_PLAIN, "Set up other backups for it. The write-set log (lockstep-*.sst and "
                             "lockstep-*.log) is no longer needed.");
    if (others != NULL && others[0] != '\0') {
        ls_ctl_say(
            LS_CTL_WARN,
            "Still in the cluster: %s. What clients have written there since is not here: "
            "'lockstepctl log --rows --seqno %" PRId64
            "-' on one of them lists it. Stop those servers, or run 'lockstepctl remove %s' on "
            "one of them.",
            others, seqno + 1, name);
    }
}

/* Only the provider follows their table. */
static void report_shared_settings(struct ls_ctl_node *n)
{
    json_auto_t *rows = n->mysql != NULL ? ls_ctl_shared_rows(n) : NULL;

    LS_EACH_JSON (row, rows) {
        const char *name = ls_ctl_json_get(row, "name");

        if (ls_shared_is_allowed(name) && !ls_shared_is_option(name)) {
            ls_ctl_warn("The cluster's setting %s=%s is no longer in force. To keep it, add it to "
                        "the server's option file, and restart",
                        name, ls_ctl_json_get(row, "value"));
        }
    }
}

static enum ls_ctl_exit convert(struct ls_ctl_node *n)
{
    bool node = is_configured_as_node(), runs_node = n->provider != LS_CTL_NO_PROVIDER;
    enum ls_ctl_exit code = LS_CTL_OK;
    LS_AUTO char *others = NULL, *name = NULL;
    int64_t seqno = -1;
    bool left = !runs_node && ls_convert_has_begun(wanted.datadir, node, &seqno);

    if (left && ls_ctl_common.dry_run) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "The node has left its cluster. Would finish the remaining steps.");
        left = false;
    } else if (!left && (!node || (n->mysql != NULL && n->provider != LS_CTL_LOCKSTEP))) {
        code = refuse_other_server(n);
    } else if (!left) {
        code = leave(n, &seqno, &others, &left);
    }
    name = ls_ctl_format("%s", n->name);
    code = left ? finish(n) : code;
    if (code == LS_CTL_OK && left) {
        report(name, seqno, others);
        report_shared_settings(n);
    }
    if (code == LS_CTL_OK) {
        ls_ctl_print_json(json_pack("{s:b, s:o*}", "standalone", left, "seqno",
                                    left ? json_integer(seqno) : NULL));
    }
    return code;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_TRY(ls_supervisor_need_machine());
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();
    LS_AUTO char *datadir = ls_ctl_default_datadir();
    enum ls_ctl_exit code = !ls_ctl_connect(n) && ls_ctl_login_refused(n)
                                ? ls_ctl_fail(LS_CTL_FAILED, "%s", n->error)
                                : ls_restart_check_control(n);

    wanted.datadir = datadir;
    return code != LS_CTL_OK ? code : convert(n);
}

const struct ls_ctl_command ls_ctl_standalone_command = {
    .name = "standalone",
    .summary = "Turn this node into a stand-alone server",
    .description =
        "Run it as root on the node, even a stopped or crashed one. The node first becomes "
        "`Synced` in a primary component, which gives it every acknowledged commit. Without a "
        "quorum or `--alone`, the command refuses after a minute.\n\n"
        "It then stops the server, and comments out the `wsrep` settings and the status plugin in "
        "all option files. It sets `innodb_flush_log_at_trx_commit=1` and, with a binary log, "
        "`sync_binlog=1`. The file of `init` and `join` becomes `62-former-node.cnf`. It removes "
        "`grastate.dat`, so that the server could rejoin only by SST, disables the units and "
        "timers named `lockstep-*`, and starts the server. It exits with 1 unless those settings "
        "are then in effect.\n\n"
        "After an interruption, repeat it. The other nodes go on as a cluster.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
