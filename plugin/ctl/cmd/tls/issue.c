/* Creates a CA and node certificates. Everything is checked and signed in memory before the first
 * file is written, and a key file is never replaced. */
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/os/secret.h"
#include "plugin/ctl/os/x509.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/address.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <stdlib.h>
#include <string.h>

#define DAYS_MAX 36500

static const char *dir = "lockstep-tls";
static const char *install_dir = "/etc/mysql/tls";
static const char *ca_name, *password_file;
static int64_t days = 825, ca_days = 3650;
static bool renew;

#define NODE_OPTIONS                                                                               \
    {"dir", "DIR", "The CA's directory. Default: `lockstep-tls`.", .text = &dir},                  \
        {"days", "N", "How long a node's certificate is valid. Default: 825.", .number = &days},   \
    {                                                                                              \
        "install-dir", "DIR",                                                                      \
            "The nodes' directory in the printed configuration. Default: `/etc/mysql/tls`.",       \
            .text = &install_dir                                                                   \
    }

static const struct ls_ctl_option init_options[] = {
    NODE_OPTIONS,
    {"ca-name", "NAME", "The CA's common name. Default: `Lockstep CA` and a random number.",
     .text = &ca_name},
    {"ca-days", "N", "How long the CA is valid. Default: 3650.", .number = &ca_days},
    {0}};

static const struct ls_ctl_option issue_options[] = {
    NODE_OPTIONS,
    {"renew", NULL,
     "Replace existing certificates. Their keys stay, and by default their addresses.",
     .flag = &renew},
    {"ca-password-file", "FILE", "Its first line decrypts an encrypted key of the CA.",
     .text = &password_file},
    {0}};

struct node {
    char *name, *dir;
    struct ls_ctl_buf hosts;
    bool has_addresses;
    char *key, *cert;
};

struct batch {
    char *ca, *ca_key, *password_text;
    const char *password;
    struct node *nodes;
    size_t count;
};

static void free_batch(struct batch *b)
{
    for (size_t i = 0; i < b->count; i++) {
        free(b->nodes[i].name);
        free(b->nodes[i].dir);
        free(b->nodes[i].key);
        free(b->nodes[i].cert);
        ls_ctl_buf_free(&b->nodes[i].hosts);
    }
    free(b->nodes);
    free(b->ca);
    free(b->ca_key);
    free(b->password_text);
}

/* ---- arguments ---- */

static bool is_host(const char *text)
{
    bool valid = text[0] != '\0' && strlen(text) < LS_HOST_SIZE;

    for (const char *at = text; valid && *at != '\0'; at++) {
        valid = ls_text_is_word(*at, "-._*");
    }
    return valid || ls_address_is_numeric(text);
}

/* Printable UTF-8 that fits a common name. */
static bool is_name(const char *text)
{
    LS_AUTO_BUF struct ls_ctl_buf safe = {};

    ls_ctl_buf_safe(&safe, text, strlen(text));
    return safe.size > 0 && safe.size <= LS_X509_NAME_MAX &&
           strcmp(ls_ctl_buf_text(&safe), text) == 0;
}

static enum ls_ctl_exit parse_node(const char *argument, struct node *n)
{
    size_t size = strcspn(argument, "=");

    n->name = ls_ctl_format("%.*s", (int)size, argument);
    n->dir = ls_ctl_format("%s/%s", dir, n->name);
    if (!is_name(n->name) || n->name[0] == '.' || strpbrk(n->name, "/,") != NULL ||
        strcmp(n->name, LS_TLS_CA) == 0 || strcmp(n->name, LS_TLS_CA_KEY) == 0) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "'%s' is invalid as a node's name, which is also that of its "
                           "directory. Use up to %d bytes of UTF-8, without '/', ',' or a leading "
                           "dot",
                           n->name, LS_X509_NAME_MAX);
    }
    if (is_host(n->name)) {
        ls_ctl_buf_add(&n->hosts, "%s", n->name);
    }
    for (const char *at = argument + size; *at != '\0'; at += size) {
        size = strcspn(++at, ",");
        bool bracketed = size > 2 && at[0] == '[' && at[size - 1] == ']';
        LS_AUTO char *host = ls_ctl_format("%.*s", (int)size - 2 * bracketed, at + bracketed);
        bool valid = is_host(host);
        ls_ctl_buf_add(&n->hosts, "%s%s", n->hosts.size > 0 ? "," : "", host);
        if (!valid) {
            return ls_ctl_fail(LS_CTL_USAGE,
                               "'%.*s' in '%s' is not a host name or an IP address without a port",
                               (int)size, at, argument);
        }
        n->has_addresses = true;
    }
    return LS_CTL_OK;
}

static enum ls_ctl_exit parse(const struct ls_ctl_list *arguments, struct batch *b)
{
    b->nodes = ls_alloc((arguments->count + 1) * sizeof(*b->nodes));
    if (days < 1 || days > DAYS_MAX || ca_days < 1 || ca_days > DAYS_MAX) {
        return ls_ctl_fail(LS_CTL_USAGE, "a certificate must be valid for 1 to %d days", DAYS_MAX);
    }
    if (dir[0] == '\0') {
        return ls_ctl_fail(LS_CTL_USAGE, "--dir is empty");
    }
    if (install_dir[0] != '/' || strpbrk(install_dir, ";=\"\\\n\r") != NULL) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "--install-dir must be an absolute path without ; = \" or \\, which "
                           "wsrep_provider_options would misread");
    }
    if (ca_name != NULL && !is_name(ca_name)) {
        return ls_ctl_fail(LS_CTL_USAGE, "--ca-name must be 1 to %d bytes of UTF-8",
                           LS_X509_NAME_MAX);
    }
    for (size_t i = 0; i < arguments->count; i++) {
        enum ls_ctl_exit code = parse_node(arguments->items[i], &b->nodes[b->count++]);
        for (size_t j = 0; j < i && code == LS_CTL_OK; j++) {
            if (strcmp(b->nodes[j].name, b->nodes[i].name) == 0) {
                code = ls_ctl_fail(LS_CTL_USAGE, "'%s' is named twice", b->nodes[i].name);
            }
        }
        if (code != LS_CTL_OK) {
            return code;
        }
    }
    return LS_CTL_OK;
}

/* ---- signing ---- */

static enum ls_ctl_exit new_ca(struct batch *b)
{
    struct ls_error err;

    if (ls_ctl_tls_exists(dir, LS_TLS_CA_KEY) || ls_ctl_tls_exists(dir, LS_TLS_CA)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "%s already has a CA, and nothing was changed. Add nodes with "
                           "`lockstepctl tls issue`, or choose another --dir",
                           dir);
    }
    LS_AUTO char *name = ca_name != NULL
                             ? ls_ctl_format("%s", ca_name)
                             : ls_ctl_format("Lockstep CA %08x", (unsigned)ls_os_random());
    enum ls_rc rc = ls_x509_new_key(&b->ca_key, &err);
    if (rc == LS_OK) {
        rc = ls_x509_sign(
            &(struct ls_x509_request){.name = name, .hosts = "", .days = ca_days, .key = b->ca_key},
            &b->ca, &err);
    }
    return rc == LS_OK ? LS_CTL_OK : ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
}

static enum ls_ctl_exit read_ca(struct batch *b)
{
    struct ls_error err;

    if ((b->ca = ls_ctl_tls_read(dir, LS_TLS_CA, &err)) == NULL ||
        (b->ca_key = ls_ctl_tls_read(dir, LS_TLS_CA_KEY, &err)) == NULL) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "%s. Name the CA's directory with --dir, or create a CA with "
                           "`lockstepctl tls init`",
                           err.text);
    }
    if (strstr(b->ca, "PRIVATE KEY-----") != NULL) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "%s/" LS_TLS_CA " contains a private key, and every node would get a "
                           "copy. Leave only certificates in it",
                           dir);
    }
    if (password_file != NULL) {
        char *cursor = b->password_text = ls_ctl_tls_read(NULL, password_file, &err);
        if (cursor == NULL) {
            return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
        }
        b->password = ls_text_next_line(&cursor);
    }
    return LS_CTL_OK;
}

/* For --renew. A missing or corrupt certificate only has no addresses to keep. */
static void keep_hosts(struct node *n)
{
    LS_AUTO char *old = ls_ctl_tls_read(n->dir, LS_TLS_CERT, NULL);
    struct ls_x509_info info;

    if (old != NULL && ls_x509_describe(old, &info, NULL) == LS_OK && info.hosts[0] != '\0') {
        ls_ctl_buf_free(&n->hosts);
        ls_ctl_buf_add(&n->hosts, "%s", info.hosts);
    }
}

static enum ls_ctl_exit sign_node(const struct batch *b, struct node *n)
{
    struct ls_error err;

    if (!renew &&
        (ls_ctl_tls_exists(n->dir, LS_TLS_KEY) || ls_ctl_tls_exists(n->dir, LS_TLS_CERT))) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "%s already has a key or certificate, and nothing was changed. Use "
                           "`lockstepctl tls issue --renew`, or move that directory away to get "
                           "a new key",
                           n->dir);
    }
    if (renew && (n->key = ls_ctl_tls_read(n->dir, LS_TLS_KEY, &err)) == NULL) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s. Omit --renew for a new node", err.text);
    }
    if (renew && !n->has_addresses) {
        keep_hosts(n);
    }
    enum ls_rc rc = renew ? LS_OK : ls_x509_new_key(&n->key, &err);
    if (rc == LS_OK) {
        rc = ls_x509_sign(&(struct ls_x509_request){n->name, ls_ctl_buf_text(&n->hosts), days,
                                                    n->key, b->ca, b->ca_key, b->password, NULL},
                          &n->cert, &err);
    }
    if (rc != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "cannot issue %s/" LS_TLS_CERT ": %s%s", n->dir, err.text,
                           rc == LS_E_UNKNOWN && strncmp(err.text, "the CA", 6) == 0
                               ? ". See --ca-password-file"
                               : "");
    }
    return LS_CTL_OK;
}

/* ---- writing ---- */

/* Only a certificate may replace a file. */
static enum ls_rc put_file(const char *in, const char *name, const char *text, bool is_key,
                           struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s/%s", in, name);

    return !is_key && ls_file_exists(path)
               ? ls_file_replace(path, text, strlen(text), err)
               : ls_secret_create(path, is_key ? 0600 : 0644, text, err);
}

static enum ls_rc write_ca(const struct batch *b, struct ls_error *err)
{
    enum ls_rc rc = ls_tree_make_dir(dir, LS_TREE_PRIVATE, err);

    rc = rc == LS_E_EXISTS ? LS_OK : rc;
    rc = rc == LS_OK ? put_file(dir, LS_TLS_CA_KEY, b->ca_key, true, err) : rc;
    return rc == LS_OK ? put_file(dir, LS_TLS_CA, b->ca, false, err) : rc;
}

static enum ls_rc write_node(const struct batch *b, const struct node *n, struct ls_error *err)
{
    enum ls_rc rc = ls_tree_make_dir(n->dir, LS_TREE_PRIVATE, err);

    rc = rc == LS_E_EXISTS ? LS_OK : rc;
    rc = rc == LS_OK && !renew ? put_file(n->dir, LS_TLS_KEY, n->key, true, err) : rc;
    rc = rc == LS_OK ? put_file(n->dir, LS_TLS_CERT, n->cert, false, err) : rc;
    rc = rc == LS_OK ? put_file(n->dir, LS_TLS_CA, b->ca, false, err) : rc;
    return rc == LS_OK ? ls_file_sync_dir(n->dir, err) : rc;
}

static json_t *report_node(const struct node *n)
{
    struct ls_x509_info info = {};

    (void)ls_x509_describe(n->cert, &info, NULL);
    int64_t left = ls_ctl_tls_days_until(info.not_after_s + 60); /* it was signed a moment ago */
    ls_ctl_say(LS_CTL_PLAIN, "%s %s%s%s%s, valid for %lld days%s.", renew ? "Renewed" : "Issued",
               n->dir, info.hosts[0] != '\0' ? " (" : "", info.hosts,
               info.hosts[0] != '\0' ? ")" : "", (long long)left,
               left < days - 1 ? ", until the CA expires" : "");
    return json_pack("{s:o,s:o,s:o,s:I}", "name", ls_ctl_json_text(n->name), "dir",
                     ls_ctl_json_text(n->dir), "hosts", ls_ctl_json_text(info.hosts), "expires",
                     (json_int_t)info.not_after_s);
}

static void say_next_steps(const char *provider_options)
{
    LS_AUTO_BUF struct ls_ctl_buf target = {};

    ls_ctl_buf_shell(&target, install_dir);
    ls_ctl_blank_line();
    ls_ctl_say(LS_CTL_PLAIN, "Copy each node's directory to that node, and run in it:");
    ls_ctl_say(LS_CTL_BOLD,
               "    install -D -o mysql -m 400 -t %s " LS_TLS_KEY " " LS_TLS_CERT " " LS_TLS_CA,
               target.text);
    if (renew) {
        ls_ctl_say(LS_CTL_BOLD, "    mariadb -e 'FLUSH SSL'");
    } else {
        ls_ctl_say(LS_CTL_PLAIN, "Add to the server's configuration. If it has this line already, "
                                 "append the options to it:");
        ls_ctl_say(LS_CTL_BOLD, "    wsrep_provider_options = \"%s\"", provider_options);
        ls_ctl_say(LS_CTL_PLAIN, "If the cluster runs without TLS, add socket.dynamic=yes for a "
                                 "first rolling restart, and remove it for a second.");
    }
}

static enum ls_ctl_exit write_all(const struct batch *b, bool with_ca)
{
    struct ls_error err;
    json_t *nodes = json_array();
    enum ls_rc rc = with_ca ? write_ca(b, &err) : LS_OK;

    if (with_ca && rc == LS_OK) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "Created a CA in %s, valid for %lld days. Keep " LS_TLS_CA_KEY
                   " off the nodes: it admits any host to the cluster.",
                   dir, (long long)ca_days);
    }
    for (size_t i = 0; i < b->count && rc == LS_OK; i++) {
        if ((rc = write_node(b, &b->nodes[i], &err)) == LS_OK) {
            json_array_append_new(nodes, report_node(&b->nodes[i]));
        }
    }
    if (rc != LS_OK || ls_file_sync_dir(dir, &err) != LS_OK) {
        json_decref(nodes);
        return ls_ctl_fail(rc == LS_E_EXISTS ? LS_CTL_REFUSED : LS_CTL_FAILED, "%s", err.text);
    }
    LS_AUTO char *options =
        ls_ctl_format("socket.ssl_key=%s/" LS_TLS_KEY ";socket.ssl_cert=%s/" LS_TLS_CERT
                      ";socket.ssl_ca=%s/" LS_TLS_CA,
                      install_dir, install_dir, install_dir);
    if (b->count > 0) {
        say_next_steps(options);
    }
    ls_ctl_print_json(json_pack("{s:o,s:o,s:o}", "dir", ls_ctl_json_text(dir), "nodes", nodes,
                                "provider_options", ls_ctl_json_text(options)));
    return LS_CTL_OK;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments, bool with_ca)
{
    struct batch b = {};
    enum ls_ctl_exit code = parse(arguments, &b);

    if (code == LS_CTL_OK) {
        code = with_ca ? new_ca(&b) : read_ca(&b);
    }
    for (size_t i = 0; i < b.count && code == LS_CTL_OK; i++) {
        code = sign_node(&b, &b.nodes[i]);
    }
    if (code == LS_CTL_OK) {
        code = write_all(&b, with_ca);
    }
    free_batch(&b);
    return code;
}

static enum ls_ctl_exit run_init(const struct ls_ctl_list *arguments)
{
    return run(arguments, true);
}

static enum ls_ctl_exit run_issue(const struct ls_ctl_list *arguments)
{
    return run(arguments, false);
}

const struct ls_ctl_command ls_ctl_tls_init_command = {
    .name = "tls init",
    .arguments = "[NODE[=ADDRESS,...]...]",
    .max_arguments = SIZE_MAX,
    .summary = "Create a CA for the cluster, and certificates for its nodes",
    .description = "The command writes `ca.pem` and `ca-key.pem` into a directory that only you "
                   "can read. It then runs `tls issue` for the nodes that you name. It needs no "
                   "server, and refuses a directory that already has a CA.",
    .options = init_options,
    .run = run_init,
};

const struct ls_ctl_command ls_ctl_tls_issue_command = {
    .name = "tls issue",
    .arguments = "NODE[=ADDRESS,...]...",
    .min_arguments = 1,
    .max_arguments = SIZE_MAX,
    .summary = "Issue or renew the certificates of nodes and arbitrators",
    .description =
        "For each node, the command makes a directory inside that of the CA, and writes `key.pem` "
        "(ECDSA P-256, mode 0600), `cert.pem` and `ca.pem` there. It prints how to install and "
        "configure these files.\n\n"
        "Replication does not check the names in a certificate. If SQL clients or SST scripts will "
        "check them, add the node's addresses, as in `db1=10.0.0.1,db1.example.com`.\n\n"
        "Without `--renew`, the command refuses a node that already has a key.",
    .options = issue_options,
    .run = run_issue,
};
