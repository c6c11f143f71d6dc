/* See server.h. */
#include "plugin/ctl/host/server.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/node_options.h"
#include "plugin/ctl/host/option_edits.h"
#include "plugin/ctl/host/page_token.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/host/tls_trust.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <string.h>
#include <strings.h>

enum ls_ctl_exit ls_local_server_need_local(const struct ls_ctl_node *n)
{
    return ls_ctl_is_local(n)
               ? LS_CTL_OK
               : ls_ctl_fail(LS_CTL_USAGE,
                             "This command works on the server of this machine, not on %s. Give "
                             "--host=localhost, and no --node",
                             n->address);
}

static enum ls_ctl_exit need_program(const char *name, const char *package)
{
    LS_AUTO char *path = ls_host_find_program(name);
    bool found = path != NULL;

    return found ? LS_CTL_OK
                 : ls_ctl_fail(LS_CTL_FAILED, "A node needs %s. Install the package %s", name,
                               package);
}

enum ls_ctl_exit ls_local_server_check_sst(const char *method)
{
    LS_AUTO char *script = ls_ctl_format("wsrep_sst_%s", method);
    enum ls_ctl_exit code = need_program(script, "mariadb-server-galera");

    if (strcmp(method, "mariabackup") != 0) {
        return code != LS_CTL_OK ? code : need_program("rsync", "rsync");
    }
    code = code != LS_CTL_OK ? code : need_program("mariadb-backup", "mariadb-backup");
    return code != LS_CTL_OK ? code : need_program("socat", "socat");
}

static enum ls_ctl_exit check_installed(void)
{
    const char *provider = ls_setup_options.provider;

    if (need_program("mariadbd", "mariadb-server") != LS_CTL_OK) {
        return LS_CTL_FAILED;
    }
    for (const char *at = provider; *at != '\0'; at++) {
        if (provider[0] != '/' || !ls_text_is_word(*at, "/._+-")) {
            return ls_ctl_fail(LS_CTL_USAGE, "--provider must be an absolute path of letters, "
                                             "digits and / . _ + -");
        }
    }
    return ls_file_exists(provider)
               ? LS_CTL_OK
               : ls_ctl_fail(LS_CTL_FAILED, "There is no provider %s. Give --provider", provider);
}

/* A server that was started with other options may have data that the option files do not show. */
static enum ls_ctl_exit check_running(struct ls_ctl_node *n)
{
    LS_AUTO char *datadir = ls_ctl_default_datadir();
    enum ls_ctl_exit code = LS_CTL_OK;

    if (ls_ctl_connect(n) && !ls_file_is_same(ls_ctl_variable(n, "datadir"), datadir)) {
        code = ls_ctl_fail(LS_CTL_REFUSED,
                           "The running server has its data in %s, and nothing was changed. Set "
                           "datadir to that in the option files, which lead to %s",
                           ls_ctl_variable(n, "datadir"), datadir);
    } else if (ls_ctl_has_status(n) && n->provider != LS_CTL_NO_PROVIDER) {
        code = ls_ctl_fail(LS_CTL_REFUSED,
                           "The running server is a cluster node, and nothing was changed");
    } else if (!ls_file_exists(datadir)) {
        code = ls_ctl_fail(LS_CTL_FAILED,
                           "There is no data directory %s. Create it with mariadb-install-db, or "
                           "set datadir in the option files",
                           datadir);
    }
    return code;
}

enum ls_ctl_exit ls_local_server_check(struct ls_ctl_node *n, const struct ls_setup_member *m)
{
    LS_TRY(check_installed());
    LS_TRY(check_running(n));
    LS_TRY(ls_setup_check_port(m->address.port, "Give --address with another port"));
    return ls_local_server_check_health_ports();
}

enum ls_ctl_exit ls_local_server_check_health_ports(void)
{
    uint16_t health = (uint16_t)ls_setup_options.health_port;
    enum ls_ctl_exit code = LS_CTL_OK;

    for (uint16_t i = 0; health > 0 && i < 2 && code == LS_CTL_OK; i++) {
        code = ls_setup_check_port((uint16_t)(health + i),
                                   "Give --health-port with another one, or with 0 if "
                                   "lockstep-health runs here");
    }
    return code;
}

void ls_local_server_show_plan(const char *settings)
{
    ls_ctl_say(LS_CTL_PLAIN, "  - Create keys and certificates in " LS_SETUP_CA_DIR
                             " and " LS_SETUP_NODE_TLS_DIR);
    if (ls_local_server_runs()) {
        ls_ctl_say(LS_CTL_PLAIN, "  - Stop the server");
    }
    ls_ctl_say(LS_CTL_PLAIN, "  - Write %s", ls_setup_settings_path());
    ls_setup_show_file(settings);
    if (strstr(settings, LS_SETUP_BINLOG_COMMENT) != NULL) {
        ls_ctl_say(LS_CTL_PLAIN, "  - Set log_slave_updates=ON, so that the binary log also gets "
                                 "the commits of the other nodes");
    }
    ls_local_server_show_exposure(settings);
}

void ls_local_server_show_exposure(const char *settings)
{
    LS_AUTO char *port = ls_ctl_server_setting("port");

    if (strstr(settings, "\nbind_address ") != NULL) {
        ls_ctl_say(LS_CTL_WARN,
                   "  - Open the SQL port %s on all addresses, in place of loopback alone. To "
                   "choose one, set bind_address first",
                   port != NULL ? port : "3306");
    }
}

enum ls_rc ls_local_server_configure(const struct ls_setup_ca *ca, const struct ls_setup_member *m,
                                     const char *settings,
                                     enum ls_rc (*stopped)(struct ls_error *err),
                                     struct ls_error *err)
{
    LS_AUTO char *user = ls_local_server_user();
    enum ls_rc rc = ls_host_make_dir("/etc/mysql", 0755, NULL, err);

    if (rc == LS_OK) {
        rc = ls_setup_tls_create(ca, LS_SETUP_NODE_TLS_DIR, user, m->name, m->address.host, err);
    }
    if (rc == LS_OK && strstr(settings, LS_SETUP_LOG_KEYS) != NULL) {
        rc = ls_setup_secrecy_make_log_key(LS_SETUP_LOG_KEYS, user, err);
    }
    rc = rc != LS_OK ? rc : ls_local_server_stop(err);
    rc = rc != LS_OK || stopped == NULL ? rc : stopped(err);
    return rc != LS_OK ? rc : ls_host_put_file(ls_setup_settings_path(), 0644, NULL, settings, err);
}

/* Once a node is a member, the cluster's record of its role prevails over its file. */
static enum ls_rc verify_place(const struct ls_ctl_node *n, struct ls_error *err)
{
    const char *site = ls_ctl_status(n, "lockstep_site");

    if (ls_setup_options.replica && !ls_ctl_status_is(n, "lockstep_role", "replica")) {
        return ls_error_set(err, LS_E_INVAL,
                            "This node is a voter. Change that with 'lockstepctl role'");
    }
    if (ls_setup_options.site != NULL && strcasecmp(site, ls_setup_options.site) != 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "This node is in site '%s'. Check node.site in %s, and stop the server",
                            site, ls_setup_settings_path());
    }
    return LS_OK;
}

enum ls_rc ls_local_server_verify(const struct ls_ctl_node *n, const struct ls_setup_member *m,
                                  struct ls_error *err)
{
    const char *lacks = strcmp(ls_ctl_variable(n, "wsrep_cluster_name"), m->cluster) != 0
                            ? "the cluster's name"
                        : !ls_ctl_node_tls(n).on ? "TLS"
                        : !n->has_plugin         ? "the status plugin"
                                                 : NULL;

    if (lacks == NULL) {
        return verify_place(n, err);
    }
    LS_AUTO char *advice = ls_setup_log_advice("mariadb");
    return ls_error_set(
        err, LS_E_INVAL,
        "The server runs without %s, although %s sets that. %s, fix the cause and stop "
        "the server",
        lacks, ls_setup_settings_path(), advice);
}

void ls_local_server_show_page(const struct ls_ctl_node *n, const struct ls_setup_member *m)
{
    struct ls_address page = m->address;
    const char *path = ls_page_token_path(n);
    char token[LS_HEALTH_TOKEN_SIZE] = "";
    struct ls_error err;

    if (!ls_ctl_common.dry_run &&
        ((!ls_file_exists(path) && ls_page_token_store(path, NULL, &err) != LS_OK) ||
         ls_health_token_read(path, token, &err) != LS_OK)) {
        ls_ctl_warn("The health endpoint hides all names: %s. Run 'lockstepctl page'", err.text);
    }
    page.port = (uint16_t)ls_ctl_json_number(n->variables, "lockstep_health_port", 0);
    if (page.port != 0) {
        LS_AUTO char *link = ls_page_token_link(&page, token);

        ls_ctl_say(LS_CTL_PLAIN, "Live page: %s", link);
    }
}
