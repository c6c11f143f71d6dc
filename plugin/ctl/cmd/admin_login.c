/* lockstepctl admin-login: creates the admin login, and tries it on every node. */
#include "plugin/ctl/cluster/admin_login.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/needed_accounts.h"
#include "wsrep/base/text.h"
#include "wsrep/os/address.h"

#include <string.h>

constexpr int64_t DDL_TIMEOUT_US = 60'000'000;
constexpr int64_t RETRY_US = 500'000;

static struct ls_ctl_admin_request request;
static const char *file;

static const struct ls_ctl_option options[] = {
    {"from", "PATTERN",
     "Accept the login only from these hosts, such as `10.0.0.%`, which must include all nodes, "
     "and from `localhost`. "
     "Default: as before, or all hosts.",
     .list = &request.from},
    {"rotate", NULL, "Choose a new password.", .flag = &request.rotate},
    {"file", "FILE",
     "Also write the login to this file, which another machine can use as `" LS_CTL_ADMIN_FILE "`.",
     .text = &file},
    {0}};

/* Adds a row for each missing node, and returns their number. */
static size_t add_absent(json_t *rows, const struct ls_ctl_cluster *c)
{
    json_auto_t *absent = ls_ctl_absent(c, false);
    size_t count = json_array_size(absent);

    LS_EACH_JSON (node, absent) {
        ls_ctl_warn("%s: %s. It gets the login when it rejoins", ls_ctl_json_get(node, "name"),
                    ls_ctl_json_get(node, "problem"));
        json_array_append_new(rows, json_pack("{s:O,s:O}", "node", json_object_get(node, "name"),
                                              "problem", json_object_get(node, "problem")));
    }
    return count;
}

static enum ls_ctl_exit try_nodes(void)
{
    json_t *rows = json_array();
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};
    size_t failed = 0;

    ls_ctl_login.accounts = LS_CTL_ADMIN_OVER_TCP;
    ls_ctl_cluster_open(&c);
    struct ls_wait wait = ls_wait_begin(ls_ctl_common.timeout_us, RETRY_US);
    LS_EACH_NODE (n, &c) {
        /* Another node refuses the login until it has applied the statements. */
        while (n->mysql == NULL && ls_ctl_login_refused(n) && ls_wait_again(&wait)) {
            ls_ctl_connect(n);
        }
        json_array_append_new(rows,
                              json_pack("{s:o,s:o}", "node", ls_ctl_json_text(n->name), "problem",
                                        ls_ctl_json_text(n->mysql == NULL ? n->error : NULL)));
    }
    failed = ls_ctl_cluster_warn(&c);
    failed += add_absent(rows, &c);
    ls_ctl_say(failed == 0 ? LS_CTL_GOOD : LS_CTL_WARN,
               "The admin login works on %zu of %zu nodes.%s", json_array_size(rows) - failed,
               json_array_size(rows),
               failed == 0 ? " As root on any node, lockstepctl needs no options." : "");
    ls_ctl_print_json(
        json_pack("{s:b,s:s,s:o}", "ok", failed == 0, "user", LS_CTL_ADMIN_USER, "nodes", rows));
    return failed == 0 ? LS_CTL_OK : LS_CTL_PROBLEM;
}

/* A missing node may have another certificate. */
static bool all_have_node_certificates(void)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};

    if (!ls_ctl_cluster_open(&c)) {
        return false;
    }
    json_auto_t *absent = ls_ctl_absent(&c, false);
    bool all = json_array_size(absent) == 0;
    LS_EACH_NODE (n, &c) {
        all = all && n->mysql != NULL && ls_ctl_admin_has_node_certificate(n);
    }
    return all;
}

/* As the server matches an account's host. True also where only its name lookup could tell. */
static bool may_match(struct ls_ctl_node *n, const char *pattern, const char *host)
{
    const char *mask = strchr(pattern, '/');
    const bool is_name = strchr(pattern, ':') == NULL && pattern[strspn(pattern, "0123456789.%_/")];

    if (is_name || !ls_address_is_numeric(host)) {
        return !is_name || strcmp(ls_ctl_variable(n, "skip_name_resolve"), "ON") != 0;
    }
    LS_AUTO char *network = ls_ctl_format("%.*s", (int)strcspn(pattern, "/"), pattern);
    LS_AUTO char *matches =
        mask != NULL
            ? ls_ctl_value(n, "SELECT INET_ATON('%s') & INET_ATON('%s') <=> INET_ATON('%s')", host,
                           mask + 1, network)
            : ls_ctl_value(n, "SELECT '%s' LIKE '%s'", host, pattern);
    return matches == NULL || strcmp(matches, "0") != 0;
}

/* Warns of each node that --from leaves out, and returns whether there is one. */
static bool warn_of_excluded(struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS nodes = ls_ctl_expected(n);
    bool found = false;

    LS_EACH_MEMBER (m, &nodes) {
        struct ls_address at;
        bool included =
            request.from.count == 0 || m->arbitrator ||
            ls_address_parse_setting(m->group_address[0] ? m->group_address : m->address, 1, &at,
                                     NULL) != LS_OK ||
            ls_address_is_loopback(at.host) || ls_address_is_any(at.host);

        for (size_t i = 0; !included && i < request.from.count; i++) {
            included = may_match(n, request.from.items[i], at.host);
        }
        if (!included) {
            ls_ctl_warn("--from leaves out %s, the address of %s. Its scrub, and lockstepctl on "
                        "it, could no longer log in to the other nodes",
                        at.host, m->name[0] != '\0' ? m->name : "a node");
            found = true;
        }
    }
    return found;
}

/* These are an operator's own choice, so they are not taken back. ssl_type 1 is REQUIRE SSL. */
static void explain_restrictions(struct ls_ctl_node *n)
{
    json_auto_t *accounts = ls_ctl_rows(
        n,
        "SELECT QUOTE(Host) AS host, JSON_VALUE(Priv, '$.ssl_type') > 1 AS needs_certificate, "
        "JSON_CONTAINS(Priv, 'true', '$.account_locked') AS is_locked FROM mysql.global_priv WHERE "
        "User = '%s'",
        LS_CTL_ADMIN_USER);

    LS_EACH_JSON (row, accounts) {
        LS_AUTO char *account =
            ls_ctl_format(LS_CTL_ADMIN_USER "@%s", ls_ctl_json_get(row, "host"));

        if (ls_ctl_json_number(row, "needs_certificate", 0) != 0) {
            ls_ctl_warn("%s requires a client certificate, which the admin login lacks. Run: ALTER "
                        "USER %s REQUIRE NONE",
                        account, account);
        }
        if (ls_ctl_json_number(row, "is_locked", 0) != 0) {
            ls_ctl_warn("%s is locked. Run: ALTER USER %s ACCOUNT UNLOCK", account, account);
        }
    }
}

static enum ls_ctl_exit create(struct ls_ctl_node *n)
{
    struct ls_ctl_admin admin, filed;
    struct ls_error err;
    enum ls_rc rc;

    if (!ls_ctl_is_local(n) || ls_ctl_login.nodes.count > 1) {
        return ls_ctl_fail(LS_CTL_USAGE, "Run admin-login as root on a node, through its socket");
    }
    if (!ls_ctl_is_synced(n)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "%s is not a Synced node, so the other nodes would not get the login",
                           n->name);
    }
    enum ls_ctl_exit code = LS_CTL_OK;
    if (warn_of_excluded(n) && !ls_ctl_common.dry_run &&
        !ls_ctl_confirm(&code, "Restrict the login all the same?")) {
        return code;
    }
    if (ls_ctl_common.dry_run) {
        ls_ctl_say(LS_CTL_PLAIN, "Would give the account " LS_CTL_ADMIN_USER " all privileges%s.",
                   request.rotate ? " and a new password" : "");
        ls_ctl_print_json(json_pack("{s:b,s:s}", "dry_run", true, "user", LS_CTL_ADMIN_USER));
        return LS_CTL_OK;
    }
    n->timeout_us = DDL_TIMEOUT_US;
    /* This machine's file is kept current, if it has this cluster's login. */
    if (file == NULL && ls_ctl_admin_read_file(&filed) &&
        ls_ctl_admin_read_datadir(ls_ctl_variable(n, "datadir"), &admin, NULL) == LS_OK &&
        strcmp(filed.password, admin.password) == 0) {
        file = LS_CTL_ADMIN_FILE;
    }
    rc = ls_needed_accounts_restore(n, &err);
    rc = rc != LS_OK ? rc : ls_ctl_admin_create(n, &request, &admin, &err);
    if (rc == LS_OK && !admin.verify_by_ca && ls_ctl_admin_has_node_certificate(n) &&
        all_have_node_certificates()) {
        rc = ls_ctl_admin_create(
            n, &(struct ls_ctl_admin_request){.all_have_node_certificates = true}, &admin, &err);
    }
    if (rc == LS_OK && file != NULL) {
        rc = ls_ctl_admin_write_file(file, &admin, &err);
    }
    if (rc != LS_OK) {
        return ls_ctl_fail(rc == LS_E_EXISTS ? LS_CTL_REFUSED : LS_CTL_FAILED, "%s", err.text);
    }
    code = try_nodes();
    if (code != LS_CTL_OK) {
        explain_restrictions(n);
    }
    return code;
}

/* The server takes any text for a host. An empty one means all hosts, and a list or a prefix length
 * matches none. */
static bool is_host_pattern(const char *text)
{
    const char *mask = strchr(text, '/');

    for (const char *c = text; *c != '\0'; c++) {
        if (!ls_text_is_word(*c, ".:-_%/")) {
            return false;
        }
    }
    return text[0] != '\0' && (mask == NULL || strchr(mask, '.') != NULL);
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct ls_error err;

    for (size_t i = 0; i < request.from.count; i++) {
        if (!is_host_pattern(request.from.items[i])) {
            return ls_ctl_fail(LS_CTL_USAGE,
                               "--from takes one host, such as 10.0.0.1, 10.0.0.%% or "
                               "10.0.0.0/255.255.255.0, not '%s'",
                               request.from.items[i]);
        }
    }
    if (file != NULL && ls_ctl_admin_check_file(file, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_REFUSED, "--file: %s", err.text);
    }
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_open_first();

    return n != NULL ? create(n) : LS_CTL_FAILED;
}

const struct ls_ctl_command ls_ctl_admin_login_command = {
    .name = "admin-login",
    .summary = "Let root on every node use all commands without options",
    .description =
        "Run it once, as root on any `Synced` node of a Lockstep or Galera cluster. It creates the "
        "account `" LS_CTL_ADMIN_USER
        "`, with all privileges and a random password. The password is replicated into each node's "
        "data directory, where root can read it and no SQL account can. You can repeat the "
        "command. It asks a question only if `--from` leaves a node out.\n\n"
        "If a dump has replaced the accounts, the command runs `FLUSH PRIVILEGES`, and restores "
        "both this account and the one for SST, `mysql@localhost`.\n\n"
        "It exits with 1 if a node is missing, or does not accept the new login.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
