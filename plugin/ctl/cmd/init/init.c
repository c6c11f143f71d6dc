/* lockstepctl init: makes the local server the first node of a new cluster.
 *
 * The option file bootstraps until the last step has removed that line, and `invite` refuses until
 * then. So a repeated command bootstraps only a cluster that has never had a second member. */
#include "gcomm/core/engine_policy.h"
#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/admin_login.h"
#include "plugin/ctl/cluster/check.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/host/arbitrator.h"
#include "plugin/ctl/host/causal_reads.h"
#include "plugin/ctl/host/former_cluster.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/needed_accounts.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/node_options.h"
#include "plugin/ctl/host/option_effect.h"
#include "plugin/ctl/host/server.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/host/tls_renewal.h"
#include "plugin/ctl/host/unpatched_settings.h"
#include "plugin/ctl/os/terminal.h"
#include "plugin/ctl/schema/move_in.h"
#include "plugin/ctl/schema/other_engines.h"
#include "sst/state/grastate.h"
#include "wsrep/base/options.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"
#include "wsrep/os/listen.h"

#include <string.h>

constexpr int DIALLED_MS = 2000; /* nodes dial an absent one each second */

/* ---- the existing schema ---- */

/* What `init` does about the existing schema, before it stops the server. */

#define NO_NODE "The server has not joined a cluster"

static bool is_set_to_no(const char *name)
{
    LS_AUTO char *value = ls_ctl_provider_setting(name);
    bool on = true;

    return value != NULL && ls_option_parse_bool(value, &on) && !on;
}

/* Only the started server knows all that keeps the switch off. init then refers to doctor. */
static bool expects_switch(void)
{
    return ls_setup_options.transparent ||
           !(is_set_to_no("cluster.transparent") || is_set_to_no("server.patches"));
}

/* The server's tables outside InnoDB, and the findings. */
struct schema {
    json_t *tables, *findings;
};

static void schema_free(struct schema *s)
{
    json_decref(s->tables);
    json_decref(s->findings);
}

static enum ls_ctl_exit examine(struct ls_ctl_node *n, bool with_rows, struct schema *s)
{
    schema_free(s);
    *s = (struct schema){.tables = ls_other_engines_find(n)};
    if (s->tables == NULL) {
        return ls_ctl_fail(LS_CTL_FAILED, "Cannot list the tables: %s. " NO_NODE, n->error);
    }
    s->findings = ls_move_in_findings(&(struct ls_move_in){.way = LS_MOVE_BY_INIT,
                                                           .trial = {n, n, with_rows},
                                                           .is_transparent = expects_switch()},
                                      s->tables);
    return ls_ctl_interrupted() ? ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. " NO_NODE) : LS_CTL_OK;
}

static size_t count_findings(const struct schema *s, const char *check)
{
    size_t count = 0;

    LS_EACH_JSON (f, s->findings) {
        count += ls_ctl_json_is(f, "check", check);
    }
    return count;
}

static void report(const struct schema *s)
{
    LS_EACH_JSON (f, s->findings) {
        ls_doctor_print_finding(f);
    }
    if (json_array_size(s->findings) > 0) {
        ls_ctl_blank_line();
    }
}

static enum ls_ctl_exit fix_sequences(struct ls_ctl_node *n, const json_t *findings)
{
    n->timeout_us = 0;
    LS_EACH_JSON (f, findings) {
        const json_t *sql =
            ls_ctl_json_is(f, "check", "sequences") ? json_object_get(f, "sql") : NULL;

        LS_EACH_JSON (item, sql) {
            const char *statement = json_string_value(item);

            ls_ctl_say(LS_CTL_PLAIN, "%s;", statement);
            if (!ls_ctl_exec(n, "%s", statement)) {
                return ls_ctl_fail(LS_CTL_FAILED, "%s failed: %s. " NO_NODE, statement, n->error);
            }
        }
    }
    return LS_CTL_OK;
}

/* Prints the findings and refuses, if one of them is in the way. */
static enum ls_ctl_exit check_obstacles(const struct schema *s, bool converts)
{
    if (count_findings(s, LS_MOVE_CHECK_START) == 0 &&
        (!converts || count_findings(s, LS_MOVE_CHECK_CONVERSION) == 0)) {
        return LS_CTL_OK;
    }
    report(s);
    return ls_ctl_fail(LS_CTL_REFUSED, "Nothing was changed, and no table was converted. Fix the "
                                       "errors above, and repeat the command");
}

/* A dry run ends after the trial. */
static enum ls_ctl_exit convert(struct ls_ctl_node *n, struct schema *s)
{
    LS_TRY(examine(n, true, s));
    LS_TRY(check_obstacles(s, true));
    if (ls_ctl_common.dry_run) {
        return LS_CTL_OK;
    }
    LS_TRY(ls_conversion_run(n, s->tables, NO_NODE));
    LS_TRY(ls_setup_options.fix_schema ? fix_sequences(n, s->findings) : LS_CTL_OK);
    return examine(n, false, s);
}

static enum ls_ctl_exit confirm(const json_t *findings)
{
    enum ls_ctl_exit code = LS_CTL_OK;
    bool harmful = false;

    LS_EACH_JSON (f, findings) {
        harmful = harmful || !ls_ctl_json_is(f, "severity", "note");
    }
    if (harmful && !ls_ctl_common.dry_run && ls_terminal_is(stdin)) {
        ls_ctl_confirm(&code, "Create the cluster with this schema as it is?");
    }
    return code;
}

static bool has_engine_choice(void)
{
    LS_AUTO char *value = ls_ctl_provider_setting(LS_OTHER_ENGINES_OPTION);

    return value != NULL || ls_setup_options.other_engines != NULL;
}

/* Prints what `migrate check` would find, and with --fix-schema converts the tables and the
 * sequences. If errors or warnings remain, it asks whether to go on, but only on a terminal. Any
 * code but LS_CTL_OK has been explained. */
static enum ls_ctl_exit schema_check(struct ls_ctl_node *n)
{
    if (n->mysql == NULL) {
        if (ls_setup_options.fix_schema) {
            return ls_ctl_fail(LS_CTL_REFUSED, "--fix-schema needs the server: start it first. "
                                               "Nothing was changed");
        }
        ls_ctl_say(LS_CTL_WARN, "The server does not answer, so its schema was not checked. Run "
                                "'lockstepctl doctor' before you add a node.");
        return LS_CTL_OK;
    }
    LS_AUTO_BY(schema_free) struct schema s = {};
    enum ls_ctl_exit code = LS_CTL_OK;

    if (!ls_conversion_lock(n)) {
        return ls_ctl_fail(LS_CTL_FAILED, "Nothing was changed: %s", n->error);
    }
    LS_TRY(ls_setup_options.fix_schema ? convert(n, &s) : examine(n, false, &s));
    LS_TRY(check_obstacles(&s, false));
    report(&s);
    const size_t count = json_array_size(s.tables);
    if (count > 0 && ls_setup_options.fix_schema) {
        ls_ctl_say(LS_CTL_PLAIN, "The trial has passed: --fix-schema will convert %zu table%s.",
                   count, count == 1 ? "" : "s");
    } else if (count > 0 && !has_engine_choice() && ls_other_engines_ask(s.tables, &code)) {
        code = convert(n, &s);
    }
    ls_setup_add_findings(json_incref(s.findings));
    return code != LS_CTL_OK ? code : confirm(s.findings);
}

/* ---- the command ---- */

/* What would make the bootstrap fail, after the server has been stopped for it. */
static enum ls_ctl_exit check_data(void)
{
    LS_AUTO char *datadir = ls_ctl_default_datadir(), *state = ls_ctl_state_dir(datadir);
    LS_AUTO char *system = ls_ctl_format("%s/mysql", datadir);
    struct ls_saved_state *saved = NULL;
    struct ls_saved_state_found found;
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err;

    if (!ls_file_exists(system)) {
        code = ls_ctl_fail(LS_CTL_FAILED, "%s has no system tables. Run mariadb-install-db first",
                           datadir);
    } else if (ls_saved_state_open(state, &saved, &found, &err) != LS_OK) {
        code = ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    } else if (ls_grastate_sst_interrupted(datadir)) {
        code = ls_ctl_fail(LS_CTL_REFUSED,
                           "%s holds an interrupted SST, so its data is incomplete. Nothing was "
                           "changed",
                           datadir);
    } else if (!found.missing && !found.state.safe_to_bootstrap) {
        code = ls_ctl_fail(LS_CTL_REFUSED,
                           "This data was a node's, whose cluster may have newer data, and nothing "
                           "was changed. To start a new cluster from it, remove %s/grastate.dat",
                           state);
    }
    ls_saved_state_close(saved);
    return code;
}

/* A rebuilt machine knows nothing of its cluster, but that cluster still dials it. */
static enum ls_ctl_exit check_not_dialled(const struct ls_setup_member *m)
{
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err;
    int listener = -1;
    uint16_t port;

    if (ls_listen_open("", m->address.port, 1, &listener, &port, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    int caller = ls_listen_accept(listener, DIALLED_MS);
    ls_listen_close(caller);
    ls_listen_close(listener);
    if (caller < 0) {
        return LS_CTL_OK;
    }
    ls_ctl_warn("Another machine dials port %u here, as a cluster does with a former node. To "
                "return to that cluster, run 'lockstepctl invite' on one of its nodes instead",
                port);
    if (ls_setup_options.separate) {
        return LS_CTL_OK;
    }
    if (ls_ctl_common.yes || !ls_terminal_is(stdin)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "A second cluster %s would take writes beside that one, and nothing was "
                           "changed. If you do want one, give --separate",
                           m->cluster);
    }
    if (!ls_ctl_common.dry_run) {
        ls_ctl_confirm(&code, "Create a separate cluster %s?", m->cluster);
    }
    return code;
}

static bool lacks_transparent(const struct ls_ctl_node *n)
{
    return ls_setup_options.transparent && !ls_ctl_status_is(n, "lockstep_transparent", "ON");
}

/* For --transparent: asks for the switch where the bootstrap has left it off. A server that lacks
 * its patches refuses. */
static enum ls_rc make_transparent(struct ls_ctl_node *n, struct ls_error *err)
{
    return ls_check_query(!lacks_transparent(n) ||
                              ls_ctl_set_provider_option(n, "cluster.transparent", "yes"),
                          n, err);
}

static enum ls_rc choose_other_engines(struct ls_ctl_node *n, struct ls_error *err)
{
    const char *value = ls_setup_options.other_engines;

    return ls_check_query(
        value == NULL || ls_ctl_set_provider_option(n, LS_OTHER_ENGINES_OPTION, value), n, err);
}

static enum ls_ctl_exit finish(struct ls_ctl_node *n, const struct ls_setup_member *m)
{
    struct ls_ctl_admin admin;
    struct ls_error err, refusal;
    enum ls_rc rc = ls_local_server_start(n, &err);

    n->timeout_us = 0;
    rc = rc != LS_OK ? rc : ls_unpatched_settle(n, &err);
    rc = rc != LS_OK ? rc : ls_local_server_verify(n, m, &err);
    rc = rc != LS_OK ? rc : choose_other_engines(n, &err);
    const bool is_refused = rc == LS_OK && make_transparent(n, &refusal) != LS_OK;
    rc = rc != LS_OK ? rc : ls_setup_causal_reads_settle(n, &err);
    rc = rc != LS_OK ? rc : ls_needed_accounts_add_donor(n, &err);
    rc = rc != LS_OK ? rc : ls_ctl_admin_create(n, NULL, &admin, &err);
    rc = rc != LS_OK ? rc : ls_setup_settings_end_bootstrap(&err);
    if (rc != LS_OK) {
        return ls_setup_failed(&err);
    }
    ls_ctl_say(LS_CTL_GOOD, "Cluster %s is running, with %s as its first node.", m->cluster,
               m->name);
    ls_local_server_show_page(n, m);
    ls_setup_start_scrub();
    ls_setup_start_upkeep();
    ls_ctl_say(LS_CTL_PLAIN, "To add a node, run 'lockstepctl invite' here.");
    if (is_refused) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "%s. Then run 'lockstepctl set cluster.transparent=yes'. 'lockstepctl "
                           "doctor' says what the schema needs without it",
                           refusal.text);
    }
    if (!ls_setup_options.transparent && !ls_ctl_status_is(n, "lockstep_transparent", "ON")) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "cluster.transparent is off, %s. 'lockstepctl doctor' says what the schema "
                   "needs without it.",
                   !ls_ctl_status_is(n, "lockstep_server_mode", "patched")
                       ? "because this server runs without its patches"
                       : "as the options, the restored data or this server require");
    }
    ls_setup_print_result(m, ls_setup_settings_path(), true);
    return LS_CTL_OK;
}

/* Prints the rest of the plan. False: return *code. */
static bool plan_bootstrap(const struct ls_setup_member *m, enum ls_ctl_exit *code)
{
    ls_ctl_say(LS_CTL_PLAIN, "  - Bootstrap the cluster with this server's data");
    ls_ctl_say(LS_CTL_PLAIN, "  - Create the admin login, " LS_CTL_ADMIN_USER);
    if (ls_ctl_common.dry_run) {
        ls_setup_print_result(m, ls_setup_settings_path(), true);
    }
    return ls_setup_go_ahead(code);
}

static enum ls_ctl_exit begin(struct ls_ctl_node *n, struct ls_setup_member *m)
{
    LS_AUTO_BY(ls_setup_ca_free) struct ls_setup_ca ca = {};
    struct ls_error err;
    enum ls_ctl_exit code = ls_setup_choose(m);

    code = code != LS_CTL_OK ? code : ls_setup_find_host(m);
    if (code != LS_CTL_OK) {
        return code;
    }
    LS_AUTO char *settings = ls_setup_settings_text(m, ls_setup_address(&m->address).text, true);
    code = ls_setup_effect_check_others(false);
    code = code != LS_CTL_OK ? code : ls_local_server_check(n, m);
    code = code != LS_CTL_OK ? code : ls_local_server_check_sst(ls_setup_sst_method(m));
    code = code != LS_CTL_OK ? code : ls_setup_effect_prove(settings);
    code = code != LS_CTL_OK ? code : check_data();
    if (code == LS_CTL_OK && ls_ctl_login_refused(n)) {
        code = ls_ctl_fail(LS_CTL_FAILED, "%s", n->error);
    }
    code = code != LS_CTL_OK ? code : check_not_dialled(m);
    code = code != LS_CTL_OK ? code : schema_check(n);
    if (code == LS_CTL_OK) {
        ls_ctl_disconnect(n);
        ls_ctl_say(LS_CTL_BOLD, "New cluster %s, with %s at %s:", m->cluster, m->name,
                   ls_setup_address(&m->address).text);
        ls_local_server_show_plan(settings);
    }
    if (code == LS_CTL_OK && plan_bootstrap(m, &code)) {
        /* A CA that is left over may be that of another cluster, whose nodes it would admit. */
        enum ls_rc rc = ls_setup_ca_read(&ca, &err);

        rc = rc != LS_OK ? rc : ls_setup_ca_new_root(&ca, &err);
        rc = rc != LS_OK ? rc : ls_local_server_configure(&ca, m, settings, NULL, &err);
        code = rc != LS_OK ? ls_setup_failed(&err) : finish(n, m);
    }
    return code;
}

static enum ls_ctl_exit repeat(struct ls_ctl_node *n, const struct ls_setup_settings *s,
                               const char *cluster)
{
    const struct ls_setup_member *m = &s->member;

    if (strcmp(m->cluster, cluster) != 0) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "This machine is a node of cluster %s (%s). Nothing was changed",
                           m->cluster, ls_setup_settings_path());
    }
    enum ls_ctl_exit code = ls_setup_check_same(m, ls_setup_settings_path());
    if (code != LS_CTL_OK) {
        return code;
    }
    if (s->bootstraps) {
        ls_ctl_say(LS_CTL_BOLD, "Finishing the new cluster %s:", cluster);
        return plan_bootstrap(m, &code) ? finish(n, m) : code;
    }
    if (!ls_ctl_connect(n) || !ls_ctl_is_synced(n)) {
        return ls_ctl_fail(LS_CTL_PROBLEM,
                           "%s is a node of cluster %s already, but is not Synced. Nothing was "
                           "changed: start the server as usual, or see 'lockstepctl status'",
                           m->name, cluster);
    }
    if (lacks_transparent(n)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "Cluster %s exists, with cluster.transparent off. Nothing was changed: "
                           "run 'lockstepctl set cluster.transparent=yes'",
                           cluster);
    }
    const char *wanted = ls_setup_options.other_engines;
    const char *in_force = ls_ctl_status(n, "lockstep_other_engines");
    if (wanted != NULL && ls_engine_policy_parse(wanted) != ls_engine_policy_parse(in_force)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "Cluster %s exists, with cluster.other_engines=%s. Nothing was changed: "
                           "run 'lockstepctl set cluster.other_engines=%s'",
                           cluster, in_force, wanted);
    }
    ls_ctl_say(LS_CTL_GOOD, "%s is a node of cluster %s already. Nothing was changed.", m->name,
               cluster);
    ls_setup_print_result(m, ls_setup_settings_path(), false);
    return LS_CTL_OK;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    const char *cluster = arguments->items[0];
    struct ls_setup_settings s;
    struct ls_error err;

    if (!ls_setup_is_name(cluster)) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "'%s' is invalid as a cluster's name. Use up to %d letters, digits, "
                           "'.', '_' and '-'",
                           cluster, LS_SETUP_NAME_SIZE - 1);
    }

    LS_TRY(ls_other_engines_check_option(ls_setup_options.other_engines));
    LS_TRY(ls_setup_need_voter("The first node"));
    LS_TRY(ls_setup_begin());
    if (ls_setup_settings_read(&s, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    if (!s.exists && ls_setup_is_arbitrator()) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "This machine is an arbitrator, whose CA a new cluster would replace. "
                           "Nothing was changed: stop it and remove " LS_SETUP_GARB_FILE " first");
    }
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();
    if (ls_local_server_need_local(n) != LS_CTL_OK) {
        return LS_CTL_USAGE;
    }
    if (!s.bootstraps && ls_former_data_is_restored() && !ls_local_server_runs()) {
        enum ls_ctl_exit code;

        if (!ls_former_retire("init", &code)) {
            return code;
        }
        s = (struct ls_setup_settings){};
    }
    if (!s.exists) {
        ls_text_copy(s.member.cluster, sizeof(s.member.cluster), cluster);
    }
    return s.exists ? repeat(n, &s, cluster) : begin(n, &s.member);
}

const struct ls_ctl_command ls_ctl_init_command = {
    .name = "init",
    .arguments = "CLUSTER",
    .min_arguments = 1,
    .max_arguments = 1,
    .summary = "Make this machine's server the first node of a new cluster",
    .description =
        "Run it as root. The command creates a CA and this node's certificate, and writes "
        "`62-lockstep-node.cnf` beside MariaDB's other option files. It then restarts the server "
        "as a cluster of one node, and creates the admin login. The server keeps its databases. "
        "Add further nodes with `invite`.\n\n"
        "Before that, it checks that `mariadbd` reads the new file, and that no other file "
        "overrides it. It prints what `migrate check` would find, and on a terminal it asks "
        "whether to go on. If the server has `log_bin`, the command also sets `log_slave_updates`. "
        "After a `restore`, it takes the former cluster's settings out of the option files.\n\n"
        "If the command is interrupted, repeat it. On a node that is already in this cluster, it "
        "changes nothing, and exits with 1 unless the node is `Synced`. It refuses a server of "
        "another cluster, and a machine to which another cluster still tries to connect.",
    .options = ls_setup_option_table,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
