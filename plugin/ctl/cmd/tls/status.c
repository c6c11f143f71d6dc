/* lockstepctl tls status: TLS on the running nodes, or the certificates in a directory. Each row
 * of the result is a JSON object with "days_left" and "problem". */
#include "plugin/ctl/cli/login_options.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/host/arbitrator.h"
#include "plugin/ctl/host/option_edits.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/host/tls_trust.h"
#include "plugin/ctl/os/x509.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

static const char *dir;
static int64_t warn_days = LS_CTL_TLS_WARN_DAYS;

static const struct ls_ctl_option options[] = {
    {"dir", "DIR",
     "A CA's directory with its nodes, or the directory of one node. No server is needed.",
     .text = &dir},
    {"warn-days", "N", "A certificate with fewer days left is a problem. Default: 30.",
     .number = &warn_days},
    {0}};

/* Keeps the first problem of a row. */
static void set_problem(json_t *row, const char *text)
{
    if (!json_is_string(json_object_get(row, "problem"))) {
        json_object_set_new(row, "problem", ls_ctl_json_text(text));
    }
}

static void set_days(json_t *row, int64_t days)
{
    json_object_set_new(row, "days_left", json_integer(days));
    if (days < 0) {
        set_problem(row, "the certificate or its CA has expired. Renew it");
    } else if (days < warn_days) {
        set_problem(row, "the certificate or its CA expires soon. Renew it");
    }
}

static json_t *add_row(json_t *rows)
{
    json_t *row = json_pack("{s:n,s:n}", "days_left", "problem");

    json_array_append_new(rows, row);
    return row;
}

/* Prints the rows with two columns of their own first. Takes the reference. */
static enum ls_ctl_exit print(json_t *rows, const char *list, const char *headings,
                              const char *first, const char *second)
{
    struct ls_ctl_table *table = ls_ctl_table_new(headings);
    bool ok = true;

    LS_EACH_JSON (row, rows) {
        const json_t *days = json_object_get(row, "days_left");
        const char *problem = ls_ctl_json_get(row, "problem");
        ls_ctl_cell(table, LS_CTL_PLAIN, "%s", ls_ctl_json_get(row, first));
        ls_ctl_cell(table, LS_CTL_PLAIN, "%s", ls_ctl_json_get(row, second));
        if (json_is_integer(days)) {
            ls_ctl_cell(table, LS_CTL_PLAIN, "%lld", (long long)json_integer_value(days));
        } else {
            ls_ctl_cell(table, LS_CTL_DIM, "-");
        }
        ls_ctl_cell(table, problem[0] != '\0' ? LS_CTL_BAD : LS_CTL_GOOD, "%s",
                    problem[0] != '\0' ? problem : "ok");
        ok = ok && problem[0] == '\0';
    }
    ls_ctl_table_print(table);
    ls_ctl_print_json(json_pack("{s:b,s:o}", "ok", ok, list, rows));
    return ok ? LS_CTL_OK : LS_CTL_PROBLEM;
}

/* ---- files ---- */

static void check_key(json_t *row, const char *in, const char *name, const char *cert)
{
    LS_AUTO char *path = ls_ctl_format("%s/%s", in, name);
    struct ls_error err;
    LS_AUTO char *key = ls_ctl_tls_read(NULL, path, &err);
    enum ls_rc rc =
        key == NULL ? err.code : (cert != NULL ? ls_x509_check_key(cert, key, &err) : 0);

    if (key == NULL || (rc != LS_OK && rc != LS_E_UNKNOWN)) {
        set_problem(row, err.text);
    } else if (ls_file_is_public(path)) {
        set_problem(row, "every user can read the key. Run chmod o= on it");
    }
}

/* A node's certificate, or the CA's. That file may also hold other CAs, so its key is not matched.
 */
static void check_certificate(json_t *rows, const char *in, bool is_ca)
{
    json_t *row = add_row(rows);
    LS_AUTO char *path = ls_ctl_format("%s/%s", in, is_ca ? LS_TLS_CA : LS_TLS_CERT);
    struct ls_x509_info info;
    struct ls_error err;
    LS_AUTO char *cert = ls_ctl_tls_read(NULL, path, &err), *ca = NULL;

    json_object_set_new(row, "file", ls_ctl_json_text(path));
    if (cert == NULL || ls_x509_describe(cert, &info, &err) != LS_OK) {
        set_problem(row, err.text);
    } else {
        if (!is_ca && ((ca = ls_ctl_tls_read(in, LS_TLS_CA, &err)) == NULL ||
                       ls_x509_check_node(cert, ca, &info.not_after_s, &err) != LS_OK)) {
            set_problem(row, err.text);
        }
        check_key(row, in, is_ca ? LS_TLS_CA_KEY : LS_TLS_KEY, is_ca ? NULL : cert);
        if (info.not_before_s > ls_clock_wall_ms() / 1000) {
            set_problem(row, "the certificate is not valid yet. Check the clock");
        }
        json_object_set_new(row, "name", ls_ctl_json_text(info.name));
        json_object_set_new(row, "hosts", ls_ctl_json_text(info.hosts));
        json_object_set_new(row, "expires", json_integer(info.not_after_s));
        set_days(row, ls_ctl_tls_days_until(info.not_after_s));
    }
}

static void check_node_dir(json_t *rows, const char *in)
{
    if (ls_ctl_tls_exists(in, LS_TLS_CERT) || ls_ctl_tls_exists(in, LS_TLS_KEY)) {
        check_certificate(rows, in, false);
    }
}

static enum ls_ctl_exit check_files(void)
{
    struct ls_file_list list;
    struct ls_error err;

    if (ls_file_list_dir(dir, "", "", &list, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    json_t *rows = json_array();
    if (ls_ctl_tls_exists(dir, LS_TLS_CA_KEY)) {
        check_certificate(rows, dir, true);
    }
    check_node_dir(rows, dir);
    for (size_t i = 0; i < list.count; i++) {
        LS_AUTO char *below = ls_ctl_format("%s/%s", dir, list.names[i]);
        if (list.names[i][0] != '.') {
            check_node_dir(rows, below);
        }
    }
    ls_file_list_free(&list);
    if (json_array_size(rows) == 0) {
        json_decref(rows);
        return ls_ctl_fail(LS_CTL_FAILED, "%s has neither " LS_TLS_CA_KEY " nor " LS_TLS_CERT, dir);
    }
    return print(rows, "certificates", "FILE|NAME|>DAYS LEFT|STATUS", "file", "name");
}

/* ---- nodes ---- */

static void check_node(json_t *row, const struct ls_ctl_node *n)
{
    json_object_set_new(row, "node", ls_ctl_json_text(n->name));
    json_object_set_new(row, "address", ls_ctl_json_text(n->address));
    if (n->mysql == NULL) {
        json_object_set_new(row, "tls", json_string("unknown"));
        set_problem(row, n->error);
        return;
    }
    struct ls_ctl_node_tls tls = ls_ctl_node_tls(n);
    json_object_set_new(row, "tls", json_string(!tls.on ? "off" : tls.dynamic ? "dynamic" : "on"));
    if (tls.days_known) {
        set_days(row, tls.days);
    }
    if (!tls.on) {
        set_problem(row, "replication is not encrypted. See `lockstepctl adopt`");
    } else if (tls.transition) {
        set_problem(row,
                    "plain connections are still admitted. Run `lockstepctl adopt` on all members");
    } else if (tls.dynamic) {
        set_problem(row, "plain connections are still admitted. Remove socket.dynamic");
    } else if (!tls.days_known) {
        set_problem(row, "the expiry is unknown without the status plugin. Use --dir on that node");
    }
}

/* An expired certificate may be why a node is missing. */
static void add_absent(json_t *rows, const struct ls_ctl_cluster *c)
{
    json_auto_t *absent = ls_ctl_absent(c, true);

    LS_EACH_JSON (node, absent) {
        json_t *row = add_row(rows);

        json_object_set(row, "node", json_object_get(node, "name"));
        json_object_set_new(row, "address", json_string(""));
        json_object_set_new(row, "tls", json_string("unknown"));
        set_problem(row, ls_ctl_json_get(node, "problem"));
    }
}

/* It takes no SQL and has no login for the other nodes, so it shows itself alone. */
static enum ls_ctl_exit check_arbitrator(void)
{
    struct ls_arbitrator_keys keys;
    json_t *rows = json_array();

    check_certificate(rows, LS_SETUP_GARB_TLS_DIR, false);
    json_t *row = json_array_get(rows, 0);
    json_object_set_new(row, "node", ls_ctl_json_text(ls_ctl_json_get(row, "name")));
    json_object_set_new(row, "address", json_string(""));
    json_object_set_new(row, "tls", json_string("on"));
    if (!ls_local_arbitrator_keys(&keys)) {
        set_problem(row, "the arbitrator does not run, or has not restarted since the upgrade");
    } else if (!keys.member) {
        set_problem(row, "the arbitrator is no member of a cluster with quorum. See its log");
    }
    return print(rows, "nodes", "NODE|TLS|>DAYS LEFT|STATUS", "node", "tls");
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct ls_ctl_cluster c;
    enum ls_ctl_exit code = LS_CTL_FAILED;

    if (dir == NULL && ls_setup_is_arbitrator() && ls_ctl_login.nodes.count == 0 &&
        ls_ctl_login.host == NULL && !ls_file_exists(ls_setup_settings_path())) {
        return check_arbitrator();
    }
    if (dir != NULL) {
        return check_files();
    }
    if (ls_ctl_cluster_open(&c)) {
        json_t *rows = json_array();
        LS_EACH_NODE (n, &c) {
            check_node(add_row(rows), n);
        }
        add_absent(rows, &c);
        code = print(rows, "nodes", "NODE|TLS|>DAYS LEFT|STATUS", "node", "tls");
    } else {
        ls_ctl_cluster_warn(&c);
    }
    ls_ctl_cluster_close(&c);
    return code;
}

const struct ls_ctl_command ls_ctl_tls_status_command = {
    .name = "tls status",
    .summary = "Show which nodes use TLS, and when their certificates expire",
    .description = "The command asks every node whether its replication uses TLS, and which "
                   "certificate it has loaded. A missing node counts as a problem. To see an "
                   "arbitrator that `join` has set up, run the command on that machine.\n\n"
                   "With `--dir`, the command checks files instead. It checks the certificate's "
                   "dates, that the key belongs to the certificate and is not public, and that "
                   "`ca.pem` has signed the certificate for both ends of a connection.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
