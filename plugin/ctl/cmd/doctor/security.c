/* Checks of TLS, certificates, and what leaves a node or reaches its disk in clear text. */
#include "plugin/ctl/cmd/doctor/checks.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/host/supervisor.h"
#include "plugin/ctl/host/tls_trust.h"
#include "sst/transport/script.h"

#include <string.h>

#define URGENT_DAYS 7

static void check_tls(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    struct ls_ctl_node_tls tls = ls_ctl_node_tls(n);

    if (!tls.on) {
        ls_doctor_report(
            d, n, LS_DOCTOR_WARNING,
            ls_supervisor_is_container()
                ? "Move the volumes to the Helm chart, which sets TLS up. If a network policy "
                  "admits only the members to the replication port, use --ignore tls instead."
                : "Run `lockstepctl adopt` on each member. Or by hand: create certificates with "
                  "`lockstepctl tls init`. Set socket.ssl_key, socket.ssl_cert, "
                  "socket.ssl_ca and socket.dynamic=yes on all members, in a rolling restart. If a "
                  "firewall admits only the members to the replication port, use --ignore tls "
                  "instead.",
            "Replication does not use TLS. A host that reaches its port needs only "
            "the cluster's name, which the health port shows, to join, and then to "
            "read and change all data. Write-sets and SSTs travel in clear text.");
    } else if (tls.transition) {
        ls_doctor_report(
            d, n, LS_DOCTOR_WARNING,
            "Run `lockstepctl adopt` on the other members, and start or remove a missing one.",
            "Not all members are connected with TLS yet, so hosts without a certificate can still "
            "join.");
    } else if (tls.dynamic) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING,
                         "Once all members use TLS, remove socket.dynamic and restart.",
                         "socket.dynamic is on, so hosts without a certificate can still join.");
    }
}

static void check_certificate(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    const char *fix = ls_supervisor_is_container()
                          ? "Put a new certificate into the Secret or the files that the container "
                            "mounts, and run FLUSH SSL."
                          : "Run `lockstepctl tls renew` on a node that init or join has set up. "
                            "Otherwise renew it "
                            "(`lockstepctl tls issue --renew`), install it, and run FLUSH SSL.";
    struct ls_ctl_node_tls tls = ls_ctl_node_tls(n);

    if (tls.on && !tls.days_known) {
        ls_doctor_report(d, n, LS_DOCTOR_NOTE, "Run doctor on that node, through its socket.",
                         "The certificate's expiry cannot be read from here.");
    } else if (tls.on && tls.days < 0) {
        ls_doctor_report(d, n, LS_DOCTOR_ERROR, fix,
                         "The certificate or its CA has expired. After the next restart or "
                         "network fault, the node cannot rejoin.");
    } else if (tls.on && tls.days < LS_CTL_TLS_WARN_DAYS) {
        ls_doctor_report(d, n, tls.days < URGENT_DAYS ? LS_DOCTOR_ERROR : LS_DOCTOR_WARNING, fix,
                         "The certificate or its CA expires in %lld days. After that, the node "
                         "cannot rejoin.",
                         (long long)tls.days);
    }
}

/* The groups of the option files that the SST scripts read, as my_print_defaults prints them. */
enum { SERVER, SST, XTRABACKUP, MARIABACKUP, GROUPS };
struct groups {
    struct ls_ctl_buf at[GROUPS];
    bool has_provider;
};

static void collect(const struct ls_ctl_setting *s, void *ctx)
{
    static const char *const names[GROUPS] = {NULL, "sst", "xtrabackup", "mariabackup"};
    struct groups *g = ctx;

    for (int i = 0; i < GROUPS; i++) {
        if (i == SERVER ? ls_ctl_is_server_group(s->group) : strcmp(s->group, names[i]) == 0) {
            g->has_provider |= i == SERVER && strcmp(s->name, "wsrep-provider") == 0;
            ls_ctl_buf_add(&g->at[i], "--%s%s%s\n", s->name, s->value != NULL ? "=" : "",
                           s->value != NULL ? s->value : "");
        }
    }
}

/* False: the node's option files are not at hand. */
static bool read_script_tls(const struct ls_ctl_node *n, enum ls_script_method method,
                            enum ls_script_tls *out)
{
    struct groups g = {};
    bool known = n->address[0] == '/' && ls_ctl_option_files_read(collect, &g, NULL) == LS_OK &&
                 g.has_provider;

    *out = ls_script_tls(
        &(struct ls_script_options){ls_ctl_buf_text(&g.at[SERVER]), ls_ctl_buf_text(&g.at[SST]),
                                    ls_ctl_buf_text(&g.at[XTRABACKUP]),
                                    ls_ctl_buf_text(&g.at[MARIABACKUP]), ls_script_finds_stunnel()},
        method);
    for (int i = 0; i < GROUPS; i++) {
        ls_ctl_buf_free(&g.at[i]);
    }
    return known;
}

static void report_incomplete(struct ls_doctor *d, const struct ls_ctl_node *n, const char *name,
                              bool lacks_stunnel, bool tunnels)
{
    ls_doctor_report(d, n, LS_DOCTOR_WARNING,
                     tunnels ? "Set ssl-mode=DISABLED and no encrypt in [sst], on all nodes. The "
                               "replication port then encrypts the SST."
                     : lacks_stunnel ? "Install stunnel."
                                     : "Set tkey and tcert in [sst].",
                     "The options ask the %s script for TLS, but %s. An SST fails%s.", name,
                     lacks_stunnel ? "stunnel is not installed" : "it has no key and certificate",
                     tunnels ? " with the scripts of MariaDB 10.11.19 and later"
                             : ", or sends all data in clear text");
}

/* Without TLS for replication, the check "tls" has said all. */
static void check_sst_encryption(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    const char *name = ls_ctl_variable(n, "wsrep_sst_method");
    enum ls_script_method method = ls_script_method_of(name);
    bool by_script = ls_doctor_option_is(n, "sst.transport", "script");
    /* A release that shows this variable carries an unencrypted SST inside its own TLS. */
    bool tunnels = json_object_get(n->status, "lockstep_transfer") != NULL && !by_script;
    enum ls_script_tls tls;

    if (!ls_ctl_node_tls(n).on || strcmp(name, "skip") == 0) {
        return;
    }
    if (method == LS_SCRIPT_OTHER && tunnels) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING,
                         "Use wsrep_sst_method=mariabackup, or permit the method with "
                         "sst.transport=script on all nodes.",
                         "Replication uses TLS, but an SST by %s cannot use its port. A donor "
                         "refuses it.",
                         name);
        return;
    }
    bool known = method != LS_SCRIPT_OTHER && read_script_tls(n, method, &tls);
    if (known && (tls == LS_SCRIPT_LACKS_KEY || tls == LS_SCRIPT_LACKS_STUNNEL)) {
        report_incomplete(d, n, name, tls == LS_SCRIPT_LACKS_STUNNEL, tunnels);
        return;
    }
    if (tunnels || (known && tls == LS_SCRIPT_ENCRYPTS)) {
        return;
    }
    if (known && tls == LS_SCRIPT_OLD_IS_PLAIN) {
        ls_doctor_report(d, n, LS_DOCTOR_NOTE, "Also set tkey and tcert in [sst].",
                         "The TLS of an SST by %s rests on ssl-server-*. The scripts of MariaDB "
                         "10.11.18 and before ignore these, and may send all data in clear text.",
                         name);
        return;
    }
    const char *fix = method == LS_SCRIPT_OTHER ? "Use wsrep_sst_method=mariabackup."
                      : by_script ? "Remove sst.transport=script, or configure TLS in [sst]."
                                  : "Set ssl-mode=VERIFY_CA, tkey, tcert and tca in [sst], and "
                                    "no transferfmt=nc.";
    /* Without the plugin, Lockstep's release is unknown. */
    if (!known || (n->provider == LS_CTL_LOCKSTEP && !n->has_plugin && !by_script)) {
        ls_doctor_report(d, n, LS_DOCTOR_NOTE, fix,
                         "Replication uses TLS, but whether an SST by %s is encrypted cannot be "
                         "told from here.",
                         name);
    } else {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING, fix,
                         "Replication uses TLS, but an SST by %s sends all data in clear text.",
                         name);
    }
}

static bool encrypts_data(const struct ls_ctl_node *n)
{
    return ls_doctor_variable_is_not(n, "innodb_encrypt_tables", "OFF") ||
           ls_doctor_variable_is(n, "innodb_encrypt_log", "ON") ||
           ls_doctor_variable_is(n, "encrypt_binlog", "ON");
}

/* A node of Galera gets that TLS when it starts with Lockstep. */
static void check_sql_encryption(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    if (n->provider == LS_CTL_LOCKSTEP && ls_ctl_node_tls(n).on &&
        strcmp(ls_ctl_variable(n, "have_ssl"), "YES") != 0) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING,
                         "Set ssl_cert and ssl_key in the option file, remove any skip-ssl, and "
                         "restart. The files of socket.ssl_cert and socket.ssl_key will do, unless "
                         "the key has a passphrase.",
                         "Replication uses TLS, but the server offers none to its clients. The "
                         "scrub leaves it out, and other commands reach it in clear text.");
    }
}

static void check_log_encryption(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    if (encrypts_data(n) && !ls_doctor_encrypts_log(n)) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING, ls_doctor_log_encryption_fix(n->provider),
                         "The server encrypts its data at rest, but the write-set log has recent "
                         "rows in clear text.");
    }
}

const struct ls_doctor_check ls_doctor_security_checks[] = {
    {"tls", .node = check_tls},
    {"certificate", .node = check_certificate},
    {"sst-encryption", .node = check_sst_encryption},
    {"sql-encryption", .node = check_sql_encryption},
    {"log-encryption", .node = check_log_encryption},
    {0},
};
