/* lockstepctl standalone: turns the local node into a server without replication. */
#include "gcomm/log/identity.h"
#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/admin_login.h"
#include "plugin/ctl/cluster/check.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/cluster/shared_settings.h"
#include "plugin/ctl/cluster/survivors.h"
#include "plugin/ctl/host/bootstrap.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/option_edits.h"
#include "plugin/ctl/host/provider_edits.h"
#include "plugin/ctl/host/restart.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/host/supervisor.h"
#include "plugin/ctl/os/admin.h"
#include "plugin/ctl/os/host.h"
#include "plugin/settings/rules.h"
#include "wsrep/base/error.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ---- catching up ---- */

/* Brings every acknowledged commit into the local database. Only a primary component knows which
 * those are, so the node joins or forms one, and then stops in order. */

struct catch_up {
    const char *datadir;
    bool alone; /* without quorum, go on from this node's own log */
    const char *bootstrap_command;
};

#define REPEAT "The server is still a node. Repeat the command"

/* The other members that have a database, with commas; for free(). */
static char *catch_up_others(const struct ls_ctl_node *n)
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

/* For a node without quorum that is to go on alone: refuses data that must not. */
static enum ls_ctl_exit catch_up_check(const struct catch_up *c, const struct ls_ctl_node *n)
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
static char *bootstrap_command(const struct catch_up *c)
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
static enum ls_ctl_exit go_on_alone(const struct catch_up *c, struct ls_ctl_node *n)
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

static enum ls_ctl_exit become_synced(const struct catch_up *c, struct ls_ctl_node *n)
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
static enum ls_ctl_exit check_stop(const struct catch_up *c, int64_t *seqno)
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
                           "The server has not shut down cleanly, so its database may lack commits "
                           "up to seqno %" PRId64 ". " REPEAT,
                           *seqno);
    }
    *seqno = saved;
    return LS_CTL_OK;
}

/* After LS_CTL_OK the server is stopped, and its database has everything up to *seqno. *others
 * names the members that stay, for free(). Anything else has been printed. */
static enum ls_ctl_exit catch_up_and_stop(const struct catch_up *c, struct ls_ctl_node *n,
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
    *others = catch_up_others(n);
    ls_ctl_disconnect(n);
    return ls_local_server_stop(&err) == LS_OK ? check_stop(c, seqno) : fail_step(&err);
}

/* ---- the node's files ---- */

/* Makes a stopped node's files those of a stand-alone server. Every step can be repeated. */

#define RECORD "lockstep-standalone.dat"
constexpr size_t FILE_MAX_BYTES = 1 << 20;
#define OWN_ENDING "lockstep-node.cnf"
#define FORMER_ENDING "former-node.cnf" /* sorts just before the file of a later init or join */
#define DISABLE_UNITS                                                                              \
    "systemctl list-unit-files --no-legend 'lockstep-*' | while read -r unit state rest; do "      \
    "if [ \"$state\" = enabled ]; then systemctl --quiet disable \"$unit\" || exit 1; fi; done "   \
    "&& "                                                                                          \
    "systemctl stop 'lockstep-*'"

static char *state_file(const char *datadir, const char *name)
{
    LS_AUTO char *dir = ls_ctl_state_dir(datadir);

    return ls_ctl_format("%s/%s", dir, name);
}

/* In the data directory itself: the option that names another place for grastate.dat goes away. So
 * the record has that file's path after the seqno. */
static char *record_file(const char *datadir)
{
    return ls_ctl_format("%s/" RECORD, datadir);
}

/* Records that the stopped database is complete at this seqno. */
static enum ls_rc convert_begin(const char *datadir, int64_t seqno, struct ls_error *err)
{
    LS_AUTO char *path = record_file(datadir), *grastate = state_file(datadir, "grastate.dat");
    LS_AUTO char *text = ls_ctl_format("%" PRId64 " %s", seqno, grastate);

    return ls_file_replace(path, text, strlen(text), err);
}

/* The path of grastate.dat, for free(); NULL without a valid record. */
static char *read_record(const char *datadir, int64_t *seqno)
{
    LS_AUTO char *path = record_file(datadir), *text = NULL;
    char *end = NULL, *grastate = NULL;
    size_t size;

    if (ls_file_read_small(path, FILE_MAX_BYTES, &text, &size, NULL) == LS_OK) {
        *seqno = strtoll(text, &end, 10);
        const char *name = strrchr(end, '/');
        if (end != text && *end == ' ' && name != NULL && strcmp(name, "/grastate.dat") == 0) {
            grastate = ls_ctl_format("%s", end + 1);
        }
    }
    return grastate;
}

/* That record is there, and the server has not been a node since. A node that has run since has a
 * later seqno, or -1. */
static bool convert_has_begun(const char *datadir, bool configured_as_node, int64_t *seqno)
{
    LS_AUTO char *grastate = read_record(datadir, seqno), *text = NULL;
    size_t size;
    enum ls_rc rc = grastate != NULL
                        ? ls_file_read_small(grastate, FILE_MAX_BYTES, &text, &size, NULL)
                        : LS_E_INVAL;
    const char *line = rc == LS_OK ? strstr(text, "\nseqno:") : NULL;

    return rc == LS_E_NOTFOUND
               ? !configured_as_node
               : line != NULL && strtoll(line + strlen("\nseqno:"), NULL, 10) == *seqno;
}

/* Prints the lines of the option files that will change. */
static void convert_show_edits(void)
{
    LS_AUTO_BY(ls_option_edits_free) struct ls_option_edits edits = {.command = "standalone"};

    ls_provider_edits_find_replication(&edits);
    ls_provider_edits_find_durable(&edits);
    for (size_t i = 0, first; i < edits.count; i++) {
        for (first = 0; strcmp(edits.items[first].path, edits.items[i].path) != 0; first++) {
        }
        if (first == i) {
            ls_ctl_say(LS_CTL_PLAIN, "     %s", edits.items[i].path);
        }
    }
}

static enum ls_rc edit(void (*find)(struct ls_option_edits *), struct ls_error *err)
{
    LS_AUTO_BY(ls_option_edits_free) struct ls_option_edits edits = {.command = "standalone"};

    find(&edits);
    return ls_option_edits_apply(&edits, err);
}

/* Replaces the comments at the top of the file. ctx points to the heading, until that is written.
 */
static char *replace_heading(const struct ls_option_line *l, void *ctx)
{
    const char **pending = ctx, *heading = *pending;

    if (heading == NULL) {
        return NULL;
    }
    if (l->text[0] == '#' || l->text[0] == '\0') {
        return ls_ctl_format("%s", "");
    }
    *pending = NULL;
    return ls_ctl_format("%s\n%s%s", heading, l->text, l->ending);
}

/* To init and join, their file means that this is a node. Its other settings, such as bind_address
 * and server_id, stay in force. */
static enum ls_rc rename_own_file(const char *path, struct ls_error *err)
{
    LS_AUTO char *former =
        ls_ctl_format("%.*s" FORMER_ENDING, (int)(strlen(path) - strlen(OWN_ENDING)), path);
    LS_AUTO char *earlier = NULL;
    size_t size;
    enum ls_rc rc = ls_file_exists(former)
                        ? ls_file_read_small(former, FILE_MAX_BYTES, &earlier, &size, err)
                        : LS_OK;
    const char *heading = earlier != NULL ? earlier
                                          : "# The settings that this stand-alone server has kept "
                                            "from its time as a Lockstep node.";

    rc = rc != LS_OK ? rc : ls_option_file_rewrite(path, replace_heading, &heading, err);
    return rc != LS_OK ? rc : ls_file_rename(path, former, err);
}

static void note_own_file(const struct ls_ctl_setting *s, void *is_read)
{
    *(bool *)is_read |= ls_file_is_same(s->path, ls_setup_settings_path());
}

/* With a position, the server could later rejoin by IST, with writes that no other node has. */
static enum ls_rc remove_position(const char *datadir, struct ls_error *err)
{
    int64_t seqno;
    LS_AUTO char *path = read_record(datadir, &seqno);
    enum ls_rc rc = path != NULL ? ls_service_act_as_owner(datadir, err)
                                 : ls_error_set(err, LS_E_IO, "Cannot read " RECORD);

    rc = rc != LS_OK ? rc : ls_file_unlink(path, err);
    if (rc == LS_OK && path != NULL) {
        *strrchr(path, '/') = '\0';
        rc = ls_file_sync_dir(path, err);
    }
    ls_service_act_as_self();
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

/* Changes the option files, and removes grastate.dat. */
static enum ls_rc convert_files(const char *datadir, struct ls_error *err)
{
    bool own_is_read = false;
    /* Durability first, since several files are not changed at once. */
    enum ls_rc rc = edit(ls_provider_edits_find_durable, err);

    rc = rc != LS_OK ? rc : edit(ls_provider_edits_find_replication, err);
    rc = rc != LS_OK ? rc : remove_position(datadir, err);
    rc = rc != LS_OK ? rc : ls_ctl_option_files_read(note_own_file, &own_is_read, err);
    return rc == LS_OK && own_is_read ? rename_own_file(ls_setup_settings_path(), err) : rc;
}

/* Stops and disables Lockstep's units and timers, or says what to stop. */
static void convert_units(void)
{
    struct ls_error err;

    if (ls_setup_options.start_command != NULL || ls_supervisor() == NULL) {
        ls_ctl_say(LS_CTL_PLAIN, "Stop what runs 'lockstepctl scrub', 'archive' or 'backup', and "
                                 "lockstep-health, on this machine.");
    } else if (ls_service_run_shell(DISABLE_UNITS, &err) != LS_OK) {
        ls_ctl_warn("Cannot disable Lockstep's units: %s. See \"systemctl list-unit-files "
                    "'lockstep-*'\"",
                    err.text);
    }
}

/* ---- the command ---- */

static struct catch_up wanted;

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
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "This server is not a Lockstep node. Nothing was changed");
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
    LS_AUTO char *others = catch_up_others(n);

    ls_ctl_say(LS_CTL_PLAIN, "Plan:");
    ls_ctl_say(LS_CTL_PLAIN, "  1. %s, and stop the server.",
               quorum         ? "Apply all commits of the cluster"
               : wanted.alone ? "Apply this node's own write-set log"
                              : "Start the node if need be, wait for a quorum, apply all commits");
    ls_ctl_say(LS_CTL_PLAIN, "  2. Turn replication off, and make InnoDB and the binary log sync "
                             "each commit, in:");
    convert_show_edits();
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
    enum ls_ctl_exit code = wanted.alone && !quorum ? catch_up_check(&wanted, n) : LS_CTL_OK;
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
    code = catch_up_and_stop(&wanted, n, seqno, others);
    if (code == LS_CTL_OK && convert_begin(wanted.datadir, *seqno, &err) != LS_OK) {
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
    enum ls_rc rc = convert_files(wanted.datadir, &err);

    if (rc == LS_OK) {
        convert_units();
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
    bool left = !runs_node && convert_has_begun(wanted.datadir, node, &seqno);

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
    .description = "Run it as root on the node, even if that is stopped or has crashed. The "
                   "command first waits until the node is `Synced` in a primary component, so that "
                   "it has every acknowledged commit. If there is no quorum within a minute, the "
                   "command refuses, unless you give `--alone`.\n\n"
                   "It then stops the server, makes these changes, and starts the server again:\n\n"
                   "- It comments out the `wsrep` settings and the status plugin in all option "
                   "files, and renames the file of `init` and `join` to `62-former-node.cnf`.\n"
                   "- It sets `innodb_flush_log_at_trx_commit=1`, and with a binary log also "
                   "`sync_binlog=1`.\n"
                   "- It removes `grastate.dat`, so that the server could rejoin only by SST.\n"
                   "- It disables the units and timers named `lockstep-*`.\n\n"
                   "The command exits with 1 unless the new settings are then in effect. If it is "
                   "interrupted, repeat it. The other nodes go on as a cluster.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
