/* lockstepctl join: redeems an invitation, and makes the local server a node of that cluster.
 *
 * Nothing changes before the inviter has accepted the invitation and the user the loss of local
 * databases. Until the option file is written, the server's data is untouched and a repeated
 * command begins again; afterwards it only starts the server, and needs no valid invitation. */
#include "plugin/ctl/archive/store/handover.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/server_version.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/cmd/join/arbitrator.h"
#include "plugin/ctl/host/causal_reads.h"
#include "plugin/ctl/host/drain.h"
#include "plugin/ctl/host/enrol.h"
#include "plugin/ctl/host/former_cluster.h"
#include "plugin/ctl/host/join_requirements.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/node_options.h"
#include "plugin/ctl/host/option_effect.h"
#include "plugin/ctl/host/page_token.h"
#include "plugin/ctl/host/server.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/host/supervisor.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/host/tls_renewal.h"
#include "plugin/ctl/host/unpatched_settings.h"
#include "plugin/ctl/os/child.h"
#include "plugin/ctl/os/host.h"
#include "plugin/ctl/os/input.h"
#include "plugin/ctl/os/terminal.h"
#include "plugin/records/job.h"
#include "sst/state/upgrade_record.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/error.h"
#include "wsrep/os/file.h"
#include "wsrep/os/spawn.h"

#include <stdlib.h>
#include <string.h>

constexpr size_t INPUT_MAX_BYTES = 65'536;
#define DATABASES_SHOWN 10

/* ---- the cluster's backups ---- */

/* Gives a joiner the cluster's backups and archiver. Neither step fails the join: the cluster
 * reports a node that lacks them. Between the two steps, the arguments of `backup setup` wait in a
 * file. That command then runs as a process of its own, with all its checks. */

#define DIRECTORY "/etc/lockstep"
#define PENDING DIRECTORY "/join-backups.json"
constexpr int64_t JOB_US = 30'000'000;
constexpr int64_t POLL_US = 200'000;

/* A machine that has an archive in its option files keeps those. */
static enum ls_rc keep(const json_t *handover, struct ls_error *err)
{
    LS_AUTO char *user = ls_local_server_user(), *own = ls_store_configured();
    json_auto_t *arguments = json_array();

    LS_TRY(own == NULL ? ls_handover_accept(handover, DIRECTORY, user, arguments, err) : LS_OK);
    LS_AUTO char *text = json_dumps(arguments, 0);
    return ls_host_put_file(PENDING, 0600, NULL, text, err);
}

/* Asks the inviter for the set-up of its backups, and keeps that in a file. Call it right after the
 * invitation is redeemed, since that may expire during the SST. */
static void backups_fetch(const struct ls_invitation *in, const struct ls_setup_ca *ca,
                          struct ls_setup_member *m)
{
    LS_AUTO struct ls_enrol_answer *answer = ls_alloc(sizeof(*answer));
    struct ls_error err;
    enum ls_rc rc = ls_setup_enrol(in, LS_ENROL_ASK_FOR_BACKUPS, ca, m, answer, &err);
    json_auto_t *handover = rc == LS_OK ? json_loads(answer->chain, 0, NULL) : NULL;

    (void)ls_file_unlink(PENDING, NULL);
    if (rc != LS_OK || (handover != NULL && keep(handover, &err) != LS_OK)) {
        ls_ctl_warn("Cannot get the set-up of the backups: %s", err.text);
    }
}

/* Whether a set-up was fetched, and an interruption has kept it from being carried out. */
static bool backups_are_pending(void)
{
    return ls_file_exists(PENDING);
}

/* A new node learns the status of jobs within seconds. Without it, `backup setup` would take the
 * empty mount point of a missing disk for a new archive. */
static bool cluster_has_backups(struct ls_ctl_node *n, bool patiently)
{
    struct ls_wait wait = ls_wait_begin(JOB_US, POLL_US);

    while ((ls_ctl_refresh(n) || ls_ctl_connect(n)) &&
           ls_ctl_job_number(n, LS_JOB_BACKUP, "every") == 0 && patiently && ls_wait_again(&wait)) {
    }
    return ls_ctl_job_number(n, LS_JOB_BACKUP, "every") > 0;
}

static bool run_setup(const json_t *arguments)
{
    LS_AUTO char *program = ls_host_own_program(), *output = NULL;
    LS_AUTO const char **argv = ls_alloc((json_array_size(arguments) + 5) * sizeof(*argv));
    size_t count = 0;

    argv[count++] = program;
    argv[count++] = "backup";
    argv[count++] = "setup";
    argv[count++] = "--yes";
    LS_EACH_JSON (word, arguments) {
        argv[count++] = json_string_value(word);
    }
    return program != NULL && ls_capture(argv, &output, NULL) == LS_OK;
}

static void report_lack(struct ls_ctl_node *n, const json_t *arguments, bool was_tried)
{
    LS_AUTO_BUF struct ls_ctl_buf command = {};

    (void)ls_ctl_job_set_listed(n, LS_JOB_BACKUP, LS_JOB_LACKING, n->name, true);
    ls_ctl_buf_add(&command, "lockstepctl backup setup");
    LS_EACH_JSON (word, arguments) {
        ls_ctl_buf_add(&command, " ");
        ls_ctl_buf_shell(&command, json_is_string(word) ? json_string_value(word) : "");
    }
    ls_ctl_warn("This node has no archiver and takes no backups yet. %s: %s",
                was_tried ? "Once the cause above is gone, run"
                          : "With the options and files of the other nodes, run",
                command.text);
}

/* Runs `backup setup` on the joiner n, which is Synced, if the cluster has backups. */
static void backups_set_up(struct ls_ctl_node *n)
{
    json_auto_t *arguments = json_load_file(PENDING, 0, NULL);
    LS_AUTO char *own = ls_store_configured();
    bool is_known = json_array_size(arguments) > 0 || own != NULL;

    if (cluster_has_backups(n, arguments != NULL)) {
        if (is_known && run_setup(arguments)) {
            ls_ctl_say(LS_CTL_PLAIN, "It has the cluster's backups. %s",
                       ls_supervisor() != NULL
                           ? "Its archiver and its timer run."
                           : "Keep 'lockstepctl archive' running here, and run 'lockstepctl backup "
                             "run' every five minutes.");
        } else {
            report_lack(n, arguments, is_known);
        }
    }
    if (!ls_ctl_interrupted()) {
        (void)ls_file_unlink(PENDING, NULL);
    }
}

/* ---- the system tables ---- */

/* Upgrades the system tables that an SST from an older series has brought. The files decide whether
 * an upgrade is due, because the donor may be any node, and the command may be a repeated one. */

#define LOG_FILE "/var/log/lockstep-upgrade.log"
#define QUIET_POLLS 5
#define DEBIAN_SCRIPT "debian-start"

static const char *const records[] = {LS_UPGRADE_RECORD, LS_UPGRADE_RECORD_10};

/* Removes the record of the last upgrade from the data directory of the stopped server. An SST by
 * rsync would leave it there, and mariadb-upgrade would then do nothing. */
static enum ls_rc upgrade_forget(struct ls_error *err)
{
    LS_AUTO char *datadir = ls_ctl_default_datadir();
    enum ls_rc rc = LS_OK;

    for (size_t i = 0; i < sizeof(records) / sizeof(records[0]) && rc == LS_OK; i++) {
        LS_AUTO char *path = ls_ctl_format("%s/%s", datadir, records[i]);

        rc = ls_file_unlink(path, err);
        rc = rc == LS_E_NOTFOUND ? LS_OK : rc;
    }
    return rc != LS_OK ? rc : ls_file_sync_dir(datadir, err);
}

static bool is_recorded(const char *datadir, long series)
{
    bool recorded = false;

    for (size_t i = 0; i < sizeof(records) / sizeof(records[0]); i++) {
        LS_AUTO char *text = ls_ctl_tls_read(datadir, records[i], NULL);

        recorded = recorded || (text != NULL && ls_server_series_number(text) >= series);
    }
    return recorded;
}

/* An older series has written system tables of the local server, and no upgrade has finished. */
static bool upgrade_is_due(const struct ls_ctl_node *n)
{
    const char *datadir = ls_ctl_variable(n, "datadir");
    long series = ls_server_series_number(ls_server_series());

    return !is_recorded(datadir, series) && !ls_system_tables_are_current(datadir, series);
}

/* Waits until Debian's start script has ended, and with it any mariadb-upgrade that it runs.
 * systemd takes the server for started while the script goes on in the background. */
static enum ls_rc upgrade_await(struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    for (unsigned polls = 0; rc == LS_OK && ls_host_find_process(DEBIAN_SCRIPT, NULL) != 0;
         polls++) {
        if (polls == QUIET_POLLS) {
            ls_ctl_say(LS_CTL_PLAIN, "Waiting for /etc/mysql/" DEBIAN_SCRIPT ", which runs "
                                     "mariadb-upgrade. Change no account meanwhile");
        }
        rc = ls_wait_pause(POLL_US, err);
    }
    return rc;
}

/* Runs mariadb-upgrade with n's account. It changes this node alone. Debian may have started the
 * program too. The second one waits for the first, and finds nothing to do. */
static enum ls_rc upgrade_run(struct ls_ctl_node *n, struct ls_error *err)
{
    LS_AUTO char *user =
        ls_ctl_value(n, "SELECT CONCAT('--user=', REGEXP_REPLACE(USER(), '@[^@]*$', ''))");

    if (user == NULL) {
        return ls_error_set(err, LS_E_IO, "%.400s", n->error);
    }
    LS_AUTO char *socket = ls_ctl_format("--socket=%s", n->address);
    LS_AUTO char *password =
        ls_ctl_format("MYSQL_PWD=%s", n->mysql->passwd != NULL ? n->mysql->passwd : "");
    const char *const argv[] = {"mariadb-upgrade",
                                "--no-defaults",
                                "--skip-write-binlog",
                                "--host=localhost",
                                socket,
                                user,
                                NULL};
    bool succeeded = false;
    int pid = 0;

    ls_ctl_say(LS_CTL_PLAIN, "Upgrading the system tables");
    enum ls_rc rc =
        ls_child_start(&(struct ls_child_plan){argv, LOG_FILE, password, NULL}, &pid, err);
    while (rc == LS_OK && !ls_child_has_ended(pid, &succeeded)) {
        if ((rc = ls_wait_pause(POLL_US, err)) != LS_OK) {
            ls_child_kill(pid);
        }
    }
    if (rc == LS_OK && (!succeeded || upgrade_is_due(n))) {
        rc = ls_error_set(err, LS_E_IO,
                          "The node has joined, but mariadb-upgrade has failed. Read " LOG_FILE
                          ", and fix the cause");
    }
    return rc;
}

/* ---- the local data ---- */

struct databases {
    const char *datadir;
    struct ls_ctl_buf names;
    size_t count;
};

/* mariadb-install-db may have made an empty `test`. */
static bool is_empty_test(const char *datadir, const char *name)
{
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};
    LS_AUTO char *dir = ls_ctl_format("%s/%s", datadir, name);

    return strcmp(name, "test") == 0 && ls_file_list_dir(dir, "", ".frm", &list, NULL) == LS_OK &&
           list.count == 0;
}

static void note_database(const char *name, void *ctx)
{
    static const char *const system[] = {"mysql", "performance_schema", "sys", "lost+found"};
    struct databases *d = ctx;

    for (size_t i = 0; i < sizeof(system) / sizeof(system[0]); i++) {
        if (strcmp(name, system[i]) == 0) {
            return;
        }
    }
    /* The server encodes these characters in the directory of a database. */
    if (name[0] != '.' && name[0] != '#' && !is_empty_test(d->datadir, name) &&
        d->count++ < DATABASES_SHOWN) {
        ls_ctl_buf_add(&d->names, "%s%s", d->names.size > 0 ? ", " : "", name);
    }
}

static char *saved_state_path(void)
{
    LS_AUTO char *datadir = ls_ctl_default_datadir(), *dir = ls_ctl_state_dir(datadir);

    return ls_ctl_format("%s/grastate.dat", dir);
}

/* The data may have changed since a former cluster left its position there. */
static enum ls_rc forget_position(struct ls_error *err)
{
    LS_AUTO char *path = saved_state_path();
    enum ls_rc rc = upgrade_forget(err);

    rc = rc != LS_OK ? rc : ls_file_unlink(path, err);
    if (rc == LS_OK) {
        *strrchr(path, '/') = '\0';
        rc = ls_file_sync_dir(path, err);
    }
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

/* False: return *code. */
static bool confirm_loss(const struct ls_setup_member *m, enum ls_ctl_exit *code)
{
    LS_AUTO char *datadir = ls_ctl_default_datadir();
    struct databases d = {.datadir = datadir};
    struct ls_error err;
    bool go = false;

    if (ls_host_each_dir(datadir, note_database, &d, &err) != LS_OK) {
        *code = ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    } else if (d.count == 0) {
        go = ls_setup_go_ahead(code);
    } else {
        if (d.count > DATABASES_SHOWN) {
            ls_ctl_buf_add(&d.names, " and %zu more", d.count - DATABASES_SHOWN);
        }
        ls_ctl_warn("This server's own databases will be lost: %s. To keep them, dump them first",
                    d.names.text);
        go = ls_ctl_confirm(code, "Replace them with the data of cluster %s?", m->cluster);
    }
    ls_ctl_buf_free(&d.names);
    return go;
}

/* ---- the steps ---- */

static enum ls_rc list_members(const struct ls_ctl_node *n, bool *changed, struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf peers = {};

    ls_setup_peers_add_members(&peers, n);
    return ls_setup_settings_add_peers(ls_ctl_buf_text(&peers), changed, err);
}

static enum ls_ctl_exit finish(struct ls_ctl_node *n, const struct ls_setup_member *m)
{
    struct ls_error err;
    enum ls_rc rc = ls_local_server_start(n, &err);

    rc = rc != LS_OK ? rc : ls_unpatched_settle(n, &err);
    rc = rc != LS_OK ? rc : ls_local_server_verify(n, m, &err);
    rc = rc != LS_OK ? rc : ls_setup_causal_reads_settle(n, &err);
    rc = rc != LS_OK ? rc : upgrade_await(&err);
    if (rc == LS_OK && upgrade_is_due(n)) {
        rc = upgrade_run(n, &err);
    }
    rc = rc != LS_OK ? rc : ls_setup_secrecy_admit_server(n, &err);
    if (rc != LS_OK) {
        return ls_setup_failed(&err);
    }
    ls_ctl_say(LS_CTL_GOOD, "%s has joined cluster %s, which has %s members.", m->name, m->cluster,
               ls_ctl_status(n, "wsrep_cluster_size"));
    ls_local_server_show_page(n, m);
    ls_setup_start_scrub();
    ls_setup_start_upkeep();
    ls_proxy_advise_addition(n, m->address.host);
    backups_set_up(n);
    ls_setup_print_result(m, ls_setup_settings_path(), true);
    return LS_CTL_OK;
}

/* If the inviter has none, this node gets one of its own. */
static void fetch_token(const struct ls_invitation *in, const struct ls_setup_ca *ca,
                        struct ls_setup_member *m)
{
    LS_AUTO struct ls_enrol_answer *answer = ls_alloc(sizeof(*answer));
    struct ls_error err;

    if (ls_setup_enrol(in, LS_ENROL_ASK_FOR_TOKEN, ca, m, answer, &err) != LS_OK ||
        (ls_health_token_is_valid(answer->chain) &&
         ls_page_token_store(LS_HEALTH_TOKEN_FILE, answer->chain, &err) != LS_OK)) {
        ls_ctl_warn("Cannot get the token of the live page: %s. Give the output of 'lockstepctl "
                    "page' on another node to 'lockstepctl page --set-token' here",
                    err.text);
    }
}

static enum ls_rc redeem(const struct ls_invitation *in, struct ls_setup_ca *ca,
                         struct ls_setup_member *m, struct ls_enrol_answer *answer,
                         struct ls_error *err)
{
    LS_TRY(ls_setup_enrol_redeem(in, ca, m, answer, err));
    backups_fetch(in, ca, m);
    fetch_token(in, ca, m);
    return LS_OK;
}

static char *settings_for(const struct ls_setup_member *m, const char *peers)
{
    LS_AUTO_BUF struct ls_ctl_buf all = {};

    ls_ctl_buf_add(&all, "%s", peers);
    ls_setup_peers_add(&all, ls_setup_address(&m->address).text);
    return ls_setup_settings_text(m, all.text, false);
}

static enum ls_ctl_exit check(struct ls_ctl_node *n, const struct ls_invitation *in,
                              const struct ls_setup_ca *ca, struct ls_setup_member *m,
                              struct ls_enrol_answer *answer)
{
    enum ls_ctl_exit code = ls_setup_choose(m);

    code = code != LS_CTL_OK ? code : ls_setup_effect_check_others(false);
    code = code != LS_CTL_OK ? code : ls_local_server_check(n, m);
    ls_ctl_disconnect(n);
    code = code != LS_CTL_OK ? code : ls_setup_enrol_check(in, ca, m, answer);
    return code != LS_CTL_OK ? code : ls_setup_needs_check(answer, m);
}

static enum ls_ctl_exit begin(struct ls_ctl_node *n, const struct ls_invitation *in,
                              struct ls_setup_ca *ca, struct ls_enrol_answer *answer)
{
    struct ls_setup_member m = {};
    struct ls_error err;
    enum ls_ctl_exit code = check(n, in, ca, &m, answer);

    if (code != LS_CTL_OK) {
        return code;
    }
    LS_AUTO char *settings = settings_for(&m, answer->peers);
    code = ls_setup_effect_prove(settings);
    if (code == LS_CTL_OK) {
        ls_ctl_say(LS_CTL_BOLD, "Joining cluster %s as %s at %s:", m.cluster, m.name,
                   ls_setup_address(&m.address).text);
        ls_local_server_show_plan(settings);
        ls_ctl_say(LS_CTL_PLAIN, "  - Start the server, whose databases and accounts an SST "
                                 "replaces with the cluster's");
        ls_setup_needs_show_plan(answer);
    }
    if (code == LS_CTL_OK && confirm_loss(&m, &code)) {
        enum ls_rc rc = redeem(in, ca, &m, answer, &err);

        rc = rc != LS_OK ? rc : ls_local_server_configure(ca, &m, settings, forget_position, &err);
        code = rc == LS_OK                     ? finish(n, &m)
               : answer->result != LS_ENROL_OK ? ls_ctl_fail(LS_CTL_REFUSED, "%s", err.text)
                                               : ls_setup_failed(&err);
    } else if (code == LS_CTL_OK) {
        ls_setup_print_result(&m, ls_setup_settings_path(), true);
    }
    return code;
}

static enum ls_ctl_exit report_member(const struct ls_ctl_node *n, const struct ls_setup_member *m)
{
    struct ls_error err;
    bool changed = false;

    if (ls_local_server_verify(n, m, &err) != LS_OK || list_members(n, &changed, &err) != LS_OK) {
        return ls_setup_failed(&err);
    }
    ls_ctl_say(LS_CTL_GOOD, "%s is a node of cluster %s already. %s", m->name, m->cluster,
               !changed                ? "Nothing was changed."
               : ls_ctl_common.dry_run ? "Newer members would be added to wsrep_cluster_address."
                                       : "Newer members were added to wsrep_cluster_address.");
    ls_setup_print_result(m, ls_setup_settings_path(), changed);
    return LS_CTL_OK;
}

/* It keeps its option file. The certificate is written last, so a repeated command comes here again
 * until then. */
static enum ls_ctl_exit come_back(struct ls_ctl_node *n, const struct ls_invitation *in,
                                  struct ls_setup_ca *ca, struct ls_setup_member *m,
                                  struct ls_enrol_answer *answer)
{
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err;
    bool changed;

    ls_ctl_say(LS_CTL_BOLD, "%s was removed from cluster %s, and joins as a new node.", m->name,
               m->cluster);
    if (!confirm_loss(m, &code)) {
        if (code == LS_CTL_OK) {
            ls_setup_print_result(m, ls_setup_settings_path(), true);
        }
        return code;
    }
    LS_AUTO char *user = ls_local_server_user();
    enum ls_rc rc = redeem(in, ca, m, answer, &err);

    rc = rc != LS_OK ? rc : ls_local_server_stop(&err);
    rc = rc != LS_OK ? rc : forget_position(&err);
    rc = rc != LS_OK ? rc : ls_setup_settings_add_peers(answer->peers, &changed, &err);
    if (rc == LS_OK) {
        rc = ls_setup_tls_create(ca, LS_SETUP_NODE_TLS_DIR, user, m->name, m->address.host, &err);
    }
    return rc != LS_OK ? ls_setup_failed(&err) : finish(n, m);
}

/* A valid invitation tells a node without a log where the cluster is, and which CAs it has. */
static enum ls_ctl_exit repeat(struct ls_ctl_node *n, const struct ls_invitation *in,
                               struct ls_setup_ca *ca, struct ls_setup_member *m,
                               struct ls_enrol_answer *answer)
{
    enum ls_ctl_exit code = ls_setup_check_same(m, ls_setup_settings_path());
    struct ls_error err;
    bool changed = false;

    if (code != LS_CTL_OK) {
        return code;
    }
    enum ls_enrol_status enrolment =
        in != NULL ? ls_setup_enrol_status(in, ca, LS_SETUP_NODE_TLS_DIR, m) : LS_ENROL_KNOWN;
    bool synced = ls_ctl_connect(n) && n->provider == LS_CTL_LOCKSTEP && ls_ctl_is_synced(n);
    if (enrolment != LS_ENROL_KNOWN) { /* a copy of a cluster can remove the original's nodes */
        return enrolment == LS_ENROL_REVOKED && !synced
                   ? come_back(n, in, ca, m, answer)
                   : ls_setup_enrol_refuse_stranger(ls_setup_settings_path());
    }
    if (synced) {
        bool upgrades = upgrade_is_due(n);

        if (!upgrades && !backups_are_pending()) {
            return report_member(n, m);
        }
        ls_ctl_say(LS_CTL_PLAIN, "%s still %s.", m->name,
                   upgrades ? "has the system tables of an older series" : "lacks the backups");
        return ls_setup_go_ahead(&code) ? finish(n, m) : code;
    }
    ls_ctl_say(LS_CTL_PLAIN, "%s is set up as a node of cluster %s, and is not Synced.", m->name,
               m->cluster);
    if (in != NULL && ls_setup_enrol(in, LS_ENROL_ASK, ca, m, answer, NULL) == LS_OK &&
        (ls_setup_settings_add_peers(answer->peers, &changed, &err) != LS_OK ||
         ls_setup_enrol_learn_keys(answer, LS_SETUP_NODE_TLS_DIR, &changed, &err) != LS_OK)) {
        return ls_setup_failed(&err);
    }
    if (!changed && n->mysql != NULL && n->provider == LS_CTL_LOCKSTEP &&
        ls_ctl_status_is(n, "wsrep_cluster_status", "Disconnected")) {
        return ls_ctl_fail(
            LS_CTL_PROBLEM,
            "Its server has left the cluster, and the error log says why. Restart "
            "it. If the node was removed, run a new invitation; if that ends here too, "
            "first stop the server and remove %s",
            ls_setup_settings_path());
    }
    if (!ls_setup_go_ahead(&code)) {
        ls_setup_print_result(m, ls_setup_settings_path(), true);
        return code;
    }
    if (changed && !ls_ctl_has_quorum(n) && ls_local_server_stop(&err) != LS_OK) {
        return ls_setup_failed(&err);
    }
    return finish(n, m);
}

/* The option files are those of another cluster's node, whose data this machine does not have. */
static bool has_lost_cluster(const struct ls_invitation *in, struct ls_setup_ca *ca,
                             struct ls_setup_settings *s)
{
    LS_AUTO char *datadir = ls_ctl_default_datadir(), *state = saved_state_path();
    struct databases d = {.datadir = datadir};
    struct ls_error ignored;
    bool is_empty = ls_host_each_dir(datadir, note_database, &d, &ignored) == LS_OK && d.count == 0;

    ls_ctl_buf_free(&d.names);
    if (in == NULL || !is_empty || ls_file_exists(state) || ls_local_server_runs()) {
        return false;
    }
    if (!s->exists || !ls_file_exists(LS_SETUP_NODE_TLS_DIR "/cert.pem")) {
        return ls_setup_effect_is_node();
    }
    return ls_setup_enrol_status(in, ca, LS_SETUP_NODE_TLS_DIR, &s->member) == LS_ENROL_STRANGER;
}

static enum ls_ctl_exit join_node(const struct ls_invitation *in, struct ls_setup_ca *ca,
                                  struct ls_setup_settings *s)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();

    if (ls_local_server_need_local(n) != LS_CTL_OK) {
        return LS_CTL_USAGE;
    }
    if (has_lost_cluster(in, ca, s)) {
        enum ls_ctl_exit code;

        if (!ls_former_retire("join", &code)) {
            return code;
        }
        s->exists = false;
    }
    LS_AUTO struct ls_enrol_answer *answer = ls_alloc(sizeof(*answer));
    return s->exists ? repeat(n, in, ca, &s->member, answer) : begin(n, in, ca, answer);
}

static enum ls_ctl_exit join(const struct ls_invitation *in, struct ls_setup_ca *ca,
                             struct ls_setup_settings *s)
{
    bool arbitrates = ls_setup_is_arbitrator(), set_up = s->exists || arbitrates;

    if (in == NULL && !set_up) {
        return ls_ctl_fail(LS_CTL_USAGE, "This machine needs an invitation. Run 'lockstepctl "
                                         "invite' on a node, and here the line that it prints");
    }
    if (s->bootstraps) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "'lockstepctl init %s' has not finished on this machine, and nothing "
                           "was changed. Repeat that, or remove %s to abandon that cluster",
                           s->member.cluster, ls_setup_settings_path());
    }
    if (in != NULL && set_up && in->arbitrator != arbitrates) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "The invitation is for %s, but this machine is set up as %s. "
                           "Nothing was changed",
                           arbitrates ? "a data node" : "an arbitrator",
                           arbitrates ? "an arbitrator" : "a data node");
    }
    return (in != NULL ? in->arbitrator : arbitrates) ? ls_setup_join_arbitrator(in, ca)
                                                      : join_node(in, ca, s);
}

/* Several words are one invitation that a mail or a terminal has wrapped. */
static enum ls_rc read_invitation(const struct ls_ctl_list *arguments, struct ls_invitation *out,
                                  struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};
    enum ls_rc rc = LS_OK;

    if (arguments->count == 1 && strcmp(arguments->items[0], "-") == 0) {
        rc = ls_service_read_input("/dev/stdin", INPUT_MAX_BYTES, &text.text, &text.size, err);
        ls_terminal_take_input();
    } else {
        for (size_t i = 0; i < arguments->count; i++) {
            ls_ctl_buf_add(&text, "%s ", arguments->items[i]);
        }
    }
    return rc != LS_OK ? rc : ls_invitation_decode(ls_ctl_buf_text(&text), out, err);
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct ls_invitation in;
    struct ls_setup_settings s;
    LS_AUTO_BY(ls_setup_ca_free) struct ls_setup_ca ca = {};
    struct ls_error err;

    if (ls_setup_options.transparent) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "A node that joins follows its cluster. Omit --transparent, and run "
                           "'lockstepctl set cluster.transparent=yes' if it is off there");
    }
    if (ls_setup_options.other_engines != NULL) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "A node that joins follows its cluster. Omit --other-engines, and use "
                           "'lockstepctl set cluster.other_engines=VALUE' there");
    }
    if (arguments->count > 0 && read_invitation(arguments, &in, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_USAGE, "%s", err.text);
    }

    LS_TRY(ls_setup_begin());
    if (ls_setup_settings_read(&s, &err) != LS_OK || ls_setup_ca_read(&ca, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    return join(arguments->count > 0 ? &in : NULL, &ca, &s);
}

const struct ls_ctl_command ls_ctl_join_command = {
    .name = "join",
    .arguments = "[INVITATION]",
    .max_arguments = SIZE_MAX,
    .summary = "Make this machine a node or the arbitrator of the cluster that has invited it",
    .description =
        "Run it as root, with the line that `invite` has printed. If INVITATION is `-`, the "
        "command reads it from standard input, where other users cannot see it.\n\n"
        "The command checks that the inviting node has the CA which the invitation names, and gets "
        "a certificate from it. The private key stays on this machine. It then writes "
        "`62-lockstep-node.cnf`, restarts the server, and waits until the node is `Synced` and its "
        "start script has ended. For an arbitrator it writes `/etc/default/garb` instead.\n\n"
        "The node receives an SST, which replaces its databases and accounts. If it has any of its "
        "own, the command names them and asks first. `--dry-run` does not use the invitation "
        "up.\n\n"
        "If the cluster has backups, the command copies their options, key and credentials, and "
        "runs `backup setup`. `status` warns if that has failed. If the server is of a newer "
        "MariaDB series than the cluster, the command runs `mariadb-upgrade`. If the server is "
        "stopped, has no data, and has another cluster's settings in its option files, the command "
        "offers to take those out.\n\n"
        "It refuses a server of an older series, a server that lacks the cluster's encryption "
        "keys, and an invitation that has expired, was used, or is for another cluster. It exits "
        "with 2 if the invitation is incomplete.\n\n"
        "If the command is interrupted, repeat it. On a machine that has already joined, it needs "
        "no invitation. It then starts the server if that is stopped, and otherwise adds the "
        "current members to `wsrep_cluster_address`.",
    .options = ls_setup_option_table,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
