/* lockstepctl adopt: gives a member of a running cluster what `init` and `join` give.
 *
 * It keeps no record of its progress. The option file, the running server's options and the
 * certificate each show whether their step is done, so a repeated command goes on from there. */
#include "gcomm/options/cluster_url.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/admin_login.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/cluster/restart_turn.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/cmd/adopt/arbitrator.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/needed_accounts.h"
#include "plugin/ctl/host/node_options.h"
#include "plugin/ctl/host/option_edits.h"
#include "plugin/ctl/host/option_effect.h"
#include "plugin/ctl/host/restart.h"
#include "plugin/ctl/host/server.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/host/tls_adoption.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/host/tls_new_ca.h"
#include "plugin/ctl/host/tls_renewal.h"
#include "plugin/ctl/host/tls_trust.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

#define KEY_FILE LS_SETUP_NODE_TLS_DIR "/" LS_TLS_KEY
constexpr int64_t POLL_US = 200'000;
constexpr int64_t SETTLE_US = 60'000'000;

/* ---- the node's option file ---- */

/* The option file of a node that `adopt` takes over. It has the node's names, TLS, the status
 * plugin and the health endpoint. All other settings stay in the operator's files. */

struct adopt_file {
    char *text;
    struct ls_option_edits overrides; /* lines that the server reads later, to be commented out */
};

/* A function that returns an exit code has printed why it is not LS_CTL_OK. */

/* Donor and joiner must agree on these, and an invited node has the defaults. */
static const char *const script_defaults[][2] = {
    {"ssl-mode", "DISABLED"}, {"encrypt", "0"},          {"compressor", ""},
    {"decompressor", ""},     {"streamfmt", "mbstream"}, {"transferfmt", "socat"}};
#define SCRIPT_SETTINGS (sizeof(script_defaults) / sizeof(script_defaults[0]))

/* The node's SST method can travel over the replication port, and so can stay. */
static bool keeps_sst_method(const struct ls_ctl_node *n)
{
    const char *method = ls_ctl_variable(n, "wsrep_sst_method");

    return strcmp(method, "mariabackup") == 0 || strcmp(method, "rsync") == 0 ||
           strcmp(method, "rsync_wan") == 0;
}

static void note_script_setting(const struct ls_ctl_setting *s, void *ctx)
{
    bool *differs = ctx;

    for (size_t i = 0; i < SCRIPT_SETTINGS && ls_ctl_group_is(s->group, "sst"); i++) {
        if (strcmp(s->name, script_defaults[i][0]) == 0) {
            differs[i] = strcmp(s->value != NULL ? s->value : "", script_defaults[i][1]) != 0;
        }
    }
}

/* The first is not the scripts' own default. */
static void add_script_group(struct ls_ctl_buf *b)
{
    bool differs[SCRIPT_SETTINGS] = {};

    (void)ls_ctl_option_files_read(note_script_setting, differs, NULL);
    differs[0] = true;
    ls_ctl_buf_add(b, LS_SETUP_SCRIPT_GROUP);
    for (size_t i = 0; i < SCRIPT_SETTINGS; i++) {
        if (differs[i]) {
            ls_setup_settings_add(b, script_defaults[i][0], script_defaults[i][1]);
        }
    }
    ls_setup_secrecy_add_sockopt(b);
}

/* An empty list would bootstrap at each start. For free(). */
static char *cluster_address(const struct ls_ctl_node *n)
{
    char *text = ls_ctl_server_setting("wsrep-cluster-address");
    LS_AUTO struct ls_cluster_url *url = ls_alloc(sizeof(*url));
    LS_AUTO_BUF struct ls_ctl_buf peers = {};

    if (text == NULL || ls_cluster_url_parse(text, url, NULL) != LS_OK || url->count == 0) {
        ls_setup_peers_add_members(&peers, n);
        free(text);
        text = ls_ctl_format("gcomm://%s", ls_ctl_buf_text(&peers));
    }
    return text;
}

static bool has_endpoint(const struct ls_ctl_node *n)
{
    return ls_ctl_json_number(n->variables, "lockstep_health_port", 0) > 0 ||
           ls_host_find_process("lockstep-health", NULL) != 0;
}

static char *compose_text(const struct ls_ctl_node *n, const struct ls_setup_member *m,
                          const char *tls_options)
{
    LS_AUTO char *address = cluster_address(n);
    struct ls_ctl_buf b = {};

    ls_setup_settings_add_heading(&b);
    add_script_group(&b);
    ls_ctl_buf_add(&b, "\n[mysqld]\n");
    ls_setup_settings_add_cluster(&b, m, address, ls_ctl_variable(n, "wsrep_provider"),
                                  tls_options);
    if (!keeps_sst_method(n)) {
        ls_setup_settings_add_sst(&b, m);
    }
    ls_setup_secrecy_add_receiver(&b);
    if (strstr(tls_options, LS_ADOPT_PASSWORD) == NULL) { /* the server could not open the key */
        ls_setup_secrecy_add_certificate(&b);
    }
    ls_setup_settings_add_access(&b, m, !n->has_plugin);
    return b.text;
}

/* MariaDB 11 has a variable for each provider option. */
static void note_tls_variable(const struct ls_ctl_setting *s, void *ctx)
{
    static const char prefix[] = "wsrep-provider-socket-ssl";

    if (ls_ctl_is_server_group(s->group) && strncmp(s->name, prefix, strlen(prefix)) == 0) {
        ls_option_edits_set(ctx, s, NULL);
    }
}

/* A line that loads plugins may load that of the encryption keys, so it is left to the operator. */
static enum ls_ctl_exit find_overrides(struct adopt_file *f)
{
    json_auto_t *lines = json_array();
    enum ls_ctl_exit code = ls_setup_effect_find_overrides(f->text, lines);

    ls_option_edits_free(&f->overrides);
    f->overrides.command = "adopt";
    LS_EACH_JSON (line, lines) {
        struct ls_ctl_setting s = {.path = ls_ctl_json_get(line, "path"),
                                   .line = (int)ls_ctl_json_number(line, "line", 0),
                                   .name = ls_ctl_json_get(line, "name")};

        if (code == LS_CTL_OK && strcmp(s.name, "plugin-load") == 0) {
            code = ls_setup_effect_refuse(line);
        }
        ls_option_edits_set(&f->overrides, &s, NULL);
    }
    (void)ls_ctl_option_files_read(note_tls_variable, &f->overrides, NULL);
    return code;
}

/* Composes the file for the running node, chooses its name, and proves that it takes effect.
 * tls_options: see ls_adopt_tls_options(). */
static enum ls_ctl_exit compose_file(struct adopt_file *f, const struct ls_ctl_node *n,
                                     const struct ls_setup_member *m, const char *tls_options)
{
    if (has_endpoint(n)) {
        ls_setup_options.health_port = 0;
    }
    enum ls_ctl_exit code = ls_local_server_check_health_ports();
    if (code != LS_CTL_OK) {
        return code;
    }
    f->text = compose_text(n, m, tls_options);
    json_auto_t *lines = json_array();
    code = ls_setup_effect_find_overrides(f->text, lines);
    if (json_array_size(lines) > 0) {
        ls_setup_place_last();
    }
    return code != LS_CTL_OK ? code : find_overrides(f);
}

/* The same for the file that an interrupted command has written. */
static enum ls_ctl_exit reread_file(struct adopt_file *f)
{
    struct ls_error err;

    f->text = ls_ctl_tls_read(NULL, ls_setup_settings_path(), &err);
    return f->text != NULL ? find_overrides(f) : ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
}

static void show_file_plan(const struct adopt_file *f, const struct ls_ctl_node *n)
{
    if (!ls_file_exists(ls_setup_settings_path())) {
        ls_ctl_say(LS_CTL_PLAIN, "  - Write %s, the place for wsrep_provider_options from then on",
                   ls_setup_settings_path());
        ls_setup_show_file(f->text);
    }
    for (size_t i = 0; i < f->overrides.count; i++) {
        const struct ls_option_edit *e = &f->overrides.items[i];

        ls_ctl_say(LS_CTL_PLAIN, "  - Comment out %s in %s, line %d", e->name, e->path, e->line);
    }
    if (!keeps_sst_method(n)) {
        ls_ctl_say(LS_CTL_WARN,
                   "  - Replace the SST method %s, which TLS does not cover, with mariabackup",
                   ls_ctl_variable(n, "wsrep_sst_method"));
    }
    ls_ctl_say(LS_CTL_PLAIN,
               "  - Leave encryption and compression of an SST to the replication port");
    ls_local_server_show_exposure(f->text);
}

/* The file comes first: it has all that the overriding lines said. */
static enum ls_rc write_file(const struct adopt_file *f, struct ls_error *err)
{
    const char *path = ls_setup_settings_path();

    LS_TRY(ls_file_exists(path) ? LS_OK : ls_host_put_file(path, 0644, NULL, f->text, err));
    return ls_option_edits_apply(&f->overrides, err);
}

static void free_file(struct adopt_file *f)
{
    ls_option_edits_free(&f->overrides);
    free(f->text);
    f->text = NULL;
}

/* ---- the command ---- */

static bool force;

static const struct ls_ctl_option options[] = {
    {"name", "NAME", "Rename this node.", .text = &ls_setup_options.name},
    {"health-port", "PORT",
     "As for `init`. Default: 9200, unless the node has Lockstep's endpoint already.",
     .number = &ls_setup_options.health_port},
    {"force", NULL, "Restart although the cluster cannot do without the node.", .flag = &force},
    LS_SETUP_START_OPTION,
    LS_SETUP_STOP_OPTION,
    {0}};

struct adoption {
    struct ls_ctl_node *n;
    struct ls_setup_member member;
    struct ls_tls_trust trust;
    struct ls_adopt_tls tls;
    struct adopt_file file;
    bool changed;
};

static bool refresh(struct adoption *a)
{
    bool connected = (a->n->mysql != NULL && ls_ctl_refresh(a->n)) || ls_ctl_connect(a->n);

    ls_tls_trust_read(a->n, &a->trust);
    return connected;
}

/* ---- before any change ---- */

static enum ls_ctl_exit check_member(struct adoption *a)
{
    const struct ls_ctl_node *n = a->n;

    if (!refresh(a)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s. Start the node first", n->error);
    }
    if (n->provider != LS_CTL_LOCKSTEP) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "This server does not run Lockstep, and nothing was changed. %s",
                           n->provider == LS_CTL_GALERA ? "Begin with 'lockstepctl migrate check'"
                                                        : "Restart it, or see 'lockstepctl init'");
    }
    if (!ls_ctl_is_synced(n) || !a->trust.current) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "%s is not Synced, and nothing was changed. See 'lockstepctl status'",
                           n->name);
    }
    return LS_CTL_OK;
}

static enum ls_ctl_exit check_control(const struct ls_ctl_node *n)
{
    if (ls_setup_options.start_command == NULL && ls_supervisor() != NULL &&
        !ls_supervisor_says(LS_UNIT_IS_ACTIVE, "mariadb")) {
        return ls_ctl_fail(
            LS_CTL_REFUSED,
            "The server does not run as mariadb.service, and nothing was changed. Give "
            "--stop-command and --start-command");
    }
    return ls_restart_check_control(n);
}

static void find_address(const struct ls_ctl_node *n, struct ls_address *out)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);

    LS_EACH_MEMBER (member, &members) {
        if (member->self) {
            (void)ls_address_parse_setting(member->group_address, LS_SETUP_PORT, out, NULL);
        }
    }
}

/* The names go into certificates, invitations and the files of other machines. */
static enum ls_ctl_exit describe(const struct ls_ctl_node *n, struct ls_setup_member *m)
{
    const char *cluster = ls_ctl_variable(n, "wsrep_cluster_name");

    ls_setup_options.name = ls_setup_options.name != NULL ? ls_setup_options.name : n->name;

    LS_TRY(ls_setup_choose(m));
    if (!ls_setup_is_cluster_name(cluster)) {
        return ls_ctl_fail(
            LS_CTL_REFUSED,
            "An invitation cannot carry the cluster's name '%s', and nothing was "
            "changed. A name has up to %d letters, digits, blanks and . _ - + : @ ( )",
            cluster, LS_SETUP_NAME_SIZE - 1);
    }
    ls_text_copy(m->cluster, sizeof(m->cluster), cluster);
    find_address(n, &m->address);
    if (!ls_setup_is_host(m->address.host)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "The node announces no address, and nothing was changed. "
                           "Set wsrep_node_address, and restart it");
    }
    if (keeps_sst_method(n)) {
        ls_text_copy(m->sst_method, sizeof(m->sst_method), ls_ctl_variable(n, "wsrep_sst_method"));
    }
    return ls_local_server_check_sst(ls_setup_sst_method(m));
}

static enum ls_ctl_exit prepare(struct adoption *a)
{
    const struct ls_ctl_node *n = a->n;
    enum ls_ctl_exit code = ls_setup_effect_check_others(true);

    code = code != LS_CTL_OK ? code : check_member(a);
    code = code != LS_CTL_OK ? code : check_control(n);
    code = code != LS_CTL_OK ? code : describe(n, &a->member);
    if (code == LS_CTL_OK) {
        code = ls_adopt_tls_read(ls_ctl_variable(n, "wsrep_provider_options"), "",
                                 ls_ctl_variable(n, "datadir"), &a->tls);
    }
    if (code == LS_CTL_OK && a->tls.key != NULL && a->trust.missing > 0 &&
        ls_restart_turn(n, NULL) == LS_TURN_FREE) {
        code = ls_ctl_fail(LS_CTL_REFUSED,
                           "A missing node would not learn of this one's new CA, and nothing was "
                           "changed. Start or remove it first; see 'lockstepctl status'");
    }
    if (code != LS_CTL_OK) {
        return code;
    }
    bool alone = ls_ctl_status_number(n, "wsrep_cluster_size", 0) == 1 && a->trust.missing == 0;
    LS_AUTO char *tls_options = ls_adopt_tls_options(&a->tls, alone);
    return compose_file(&a->file, n, &a->member, tls_options);
}

/* ---- the steps ---- */

/* A statement on accounts can deadlock with mariadb-upgrade on a node that has just restarted, so
 * the later nodes run none. */
static enum ls_rc create_accounts(struct adoption *a, struct ls_error *err)
{
    struct ls_ctl_node *n = a->n;
    LS_AUTO char *granted =
        ls_ctl_value(n, "SELECT 1 FROM information_schema.USER_PRIVILEGES WHERE GRANTEE "
                        "LIKE \"'" LS_CTL_ADMIN_USER "'@%%\" AND PRIVILEGE_TYPE = 'SUPER'");
    int64_t timeout_us = n->timeout_us;
    struct ls_ctl_admin admin;
    enum ls_rc rc = LS_OK;

    n->timeout_us = 0;
    if (granted == NULL ||
        ls_ctl_admin_read_datadir(ls_ctl_variable(n, "datadir"), &admin, err) != LS_OK) {
        rc = ls_ctl_admin_create(n, NULL, &admin, err);
    }
    rc = rc != LS_OK ? rc : ls_needed_accounts_add_donor(n, err);
    n->timeout_us = timeout_us;
    return rc;
}

static enum ls_rc write_option_file(void *ctx, struct ls_error *err)
{
    return write_file(&((struct adoption *)ctx)->file, err);
}

static enum ls_ctl_exit restart(struct adoption *a, bool writes)
{
    a->changed = true;
    return ls_restart_node(
        a->n, &(struct ls_restart){
                  .force = force, .before_stop = writes ? write_option_file : NULL, .ctx = a});
}

/* False: return *code. The plan ends with whether the cluster can spare the node now. */
static bool go_ahead(struct adoption *a, enum ls_ctl_exit *code)
{
    LS_AUTO char *why = force || a->n->mysql == NULL ? NULL : ls_restart_obstacle(a->n);
    bool waits = why != NULL && !ls_ctl_common.dry_run &&
                 ls_ctl_status_number(a->n, "lockstep_expected_size", 0) > 1;

    if (why != NULL && !waits) {
        *code = ls_ctl_fail(LS_CTL_REFUSED,
                            "Not restarting %s: %s. To restart it all the same, add --force",
                            a->n->name, why);
    }
    a->changed = true;
    return *code == LS_CTL_OK && ls_setup_go_ahead(code);
}

static enum ls_ctl_exit begin(struct adoption *a)
{
    enum ls_ctl_exit code = prepare(a);
    const struct ls_setup_member *m = &a->member;
    struct ls_error err;

    if (code != LS_CTL_OK) {
        return code;
    }
    ls_ctl_say(LS_CTL_BOLD, "Adopting %s at %s, of cluster %s:", m->name,
               ls_setup_address(&m->address).text, m->cluster);
    ls_ctl_say(LS_CTL_PLAIN,
               "  - Create the admin login, " LS_CTL_ADMIN_USER ", unless the cluster has it");
    ls_adopt_tls_show_before(&a->tls, LS_SETUP_NODE_TLS_DIR);
    show_file_plan(&a->file, a->n);
    ls_ctl_say(LS_CTL_PLAIN, "  - Drain the node and restart it, once no other node is restarting");
    ls_adopt_tls_show_after(&a->tls);
    if (!go_ahead(a, &code)) {
        return code;
    }
    LS_AUTO char *user = ls_local_server_user();
    enum ls_rc rc = create_accounts(a, &err);
    rc = rc != LS_OK ? rc : ls_host_make_dir("/etc/mysql", 0755, NULL, &err);
    rc = rc != LS_OK ? rc : ls_adopt_tls_write(&a->tls, m, LS_SETUP_NODE_TLS_DIR, user, &err);
    return rc != LS_OK ? ls_setup_failed(&err) : restart(a, true);
}

static bool runs_with_file(const struct ls_ctl_node *n)
{
    LS_AUTO char *key = ls_ctl_provider_option(n, "socket.ssl_key");

    return key != NULL && strcmp(key, KEY_FILE) == 0;
}

/* The operator may have edited the file of `init` or `join`, for certificates of their own. */
static enum ls_ctl_exit check_own_file(const struct adoption *a)
{
    LS_AUTO char *text = ls_ctl_tls_read(NULL, ls_setup_settings_path(), NULL);
    bool ours = text == NULL || strstr(text, KEY_FILE) != NULL;

    return ours ? ls_setup_check_same(&a->member, ls_setup_settings_path())
                : ls_ctl_fail(LS_CTL_REFUSED,
                              "%s no longer names " KEY_FILE ", and nothing was changed. To adopt "
                              "the node, give that file another name that ends in .cnf",
                              ls_setup_settings_path());
}

static enum ls_ctl_exit resume(struct adoption *a)
{
    enum ls_ctl_exit code = check_own_file(a);
    bool restarted = code == LS_CTL_OK && refresh(a) && runs_with_file(a->n);

    if (code != LS_CTL_OK) {
        return code;
    }
    if (restarted && !ls_restart_is_unfinished(a->n)) {
        return check_member(a);
    }
    code = restarted ? code : reread_file(&a->file);
    if (code != LS_CTL_OK) {
        return code;
    }
    ls_ctl_say(LS_CTL_BOLD, "Finishing the adoption of %s:", a->member.name);
    if (a->n->mysql != NULL && !restarted) {
        show_file_plan(&a->file, a->n);
    }
    ls_ctl_say(LS_CTL_PLAIN, "  - Finish its restart");
    a->changed = true;
    return ls_setup_go_ahead(&code) ? restart(a, a->file.overrides.count > 0) : code;
}

/* A node that is away while another changes its CA would not know that CA. The turn keeps nodes
 * that are adopted at the same time from restarting meanwhile. */
static enum ls_ctl_exit await_all(struct adoption *a)
{
    struct ls_wait wait = ls_wait_begin(SETTLE_US, POLL_US);

    do {
        bool turns = refresh(a) && ls_restart_takes_turns(a->n);
        enum ls_restart_turn turn = turns ? ls_restart_turn(a->n, NULL) : LS_TURN_OURS;
        bool whole = a->trust.current && a->trust.missing == 0;

        if (whole && turn >= LS_TURN_OURS) {
            return LS_CTL_OK;
        }
        if (turns && whole && turn == LS_TURN_FREE) {
            (void)ls_restart_take_turn(a->n);
        } else if (turns && turn >= LS_TURN_OURS) {
            (void)ls_restart_end_turn(a->n);
        }
        ls_wait_renew_if(&wait, turn == LS_TURN_OTHERS);
    } while (ls_wait_again(&wait));
    if (wait.end == LS_E_INTERRUPTED) {
        return ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. Repeat the command to finish");
    }
    return ls_ctl_fail(
        LS_CTL_PROBLEM,
        "%s still has its former certificate, because a missing node would not learn "
        "of a new CA. Start or remove that node; then repeat this command",
        a->member.name);
}

static enum ls_ctl_exit change_ca(struct adoption *a)
{
    enum ls_ctl_exit code = LS_CTL_OK;

    if (!ls_adopt_tls_is_foreign(LS_SETUP_NODE_TLS_DIR)) {
        return LS_CTL_OK;
    }
    if (!a->changed) {
        ls_ctl_say(LS_CTL_PLAIN, "%s has no CA of its own yet.", a->member.name);
    }
    a->changed = true;
    if (!ls_setup_go_ahead(&code)) {
        return code;
    }
    code = await_all(a);
    code = code != LS_CTL_OK ? code : ls_setup_replace_ca(false);
    if (refresh(a) && ls_restart_takes_turns(a->n) && ls_restart_turn(a->n, NULL) >= LS_TURN_OURS &&
        !ls_restart_end_turn(a->n) && code == LS_CTL_OK) {
        code =
            ls_ctl_fail(LS_CTL_FAILED, "%s still holds the restart lock: %s. Repeat this command",
                        a->member.name, a->n->error);
    }
    return code;
}

/* The own key is on record, and with the last one the plain connections have ended. */
static bool has_settled(const struct adoption *a)
{
    LS_AUTO_BY(ls_setup_ca_free) struct ls_setup_ca ca = {};
    struct ls_error err;
    bool recorded =
        ls_setup_ca_read(&ca, &err) == LS_OK && ls_key_list_has(&a->trust.keys.trusted, &ca.id);

    return recorded &&
           (!a->trust.complete || a->trust.missing > 0 || !ls_ctl_node_tls(a->n).transition);
}

static enum ls_ctl_exit settle(struct adoption *a)
{
    struct ls_wait wait = ls_wait_begin(SETTLE_US, POLL_US);
    struct ls_error err;

    while (!refresh(a) || !has_settled(a)) {
        if (!ls_wait_again(&wait)) {
            LS_AUTO char *advice = ls_setup_log_advice("mariadb");

            (void)ls_error_set(
                &err, wait.end,
                "The node has not reached all others with its new certificate. %s, and "
                "compare the clocks of the machines",
                advice);
            return ls_setup_failed(&err);
        }
    }
    return ls_local_server_verify(a->n, &a->member, &err) == LS_OK ? LS_CTL_OK
                                                                   : ls_setup_failed(&err);
}

static void report(const struct adoption *a)
{
    LS_AUTO char *names = ls_adopt_tls_remaining(a->n);

    ls_ctl_say(LS_CTL_GOOD, "%s is adopted%s.", a->member.name, a->changed ? "" : " already");
    ls_local_server_show_page(a->n, &a->member);
    if (!ls_ctl_common.dry_run) {
        ls_setup_start_scrub();
        ls_setup_start_upkeep();
    }
    if (names[0] != '\0') {
        ls_ctl_say(LS_CTL_PLAIN, "Next, run 'lockstepctl adopt' on: %s.", names);
    } else {
        ls_ctl_say(
            LS_CTL_GOOD,
            "All members are adopted. To add a node, run 'lockstepctl invite' on any of them.");
    }
}

static enum ls_ctl_exit adopt_node(const struct ls_setup_settings *s)
{
    LS_AUTO struct adoption *a = ls_alloc(sizeof(*a));

    a->member = s->member;
    a->n = ls_ctl_first_node();
    enum ls_ctl_exit code = ls_local_server_need_local(a->n);
    if (code == LS_CTL_OK) {
        code = s->exists ? resume(a) : begin(a);
    }
    if (code == LS_CTL_OK && !(ls_ctl_common.dry_run && a->changed)) {
        code = change_ca(a);
    }
    if (code == LS_CTL_OK && !(ls_ctl_common.dry_run && a->changed) &&
        (code = settle(a)) == LS_CTL_OK) {
        report(a);
    }
    if (code == LS_CTL_OK) {
        ls_setup_print_result(&a->member, ls_setup_settings_path(), a->changed);
    }
    free_file(&a->file);
    ls_adopt_tls_free(&a->tls);
    ls_ctl_node_free(a->n);
    return code;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    enum ls_ctl_exit code = ls_setup_begin();
    struct ls_setup_settings s;
    struct ls_error err;

    if (code != LS_CTL_OK) {
        return code;
    }
    if (ls_setup_settings_read(&s, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    if (s.bootstraps) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "'lockstepctl init %s' has not finished. Repeat it first",
                           s.member.cluster);
    }
    if (s.exists || ls_setup_effect_is_node()) {
        return adopt_node(&s);
    }
    return ls_setup_has_arbitrator()
               ? ls_adopt_arbitrator()
               : ls_ctl_fail(LS_CTL_REFUSED,
                             "Neither the server's option files nor " LS_SETUP_GARB_FILE
                             " make this "
                             "machine a member of a cluster. See 'lockstepctl init' and 'join'");
}

const struct ls_ctl_command ls_ctl_adopt_command = {
    .name = "adopt",
    .summary = "Add TLS and the services of init to a node that was set up otherwise",
    .description =
        "Run it as root once on each node and arbitrator of a running Lockstep cluster, in any "
        "order. The member gets TLS and a CA of its own, and restarts once, as with `restart`. A "
        "data node also gets `62-lockstep-node.cnf`, the admin login, the status plugin with its "
        "health endpoint, and the scrub. Its other settings stay.\n\n"
        "When the last member is adopted, the cluster refuses connections without TLS, and "
        "certificates of the former CA. You can then run `invite` on every node.\n\n"
        "If the command is interrupted, repeat it. It refuses a node that is not `Synced`.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
