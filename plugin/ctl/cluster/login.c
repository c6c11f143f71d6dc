/* Logs in to a server as the mariadb client does, with a limit on the whole attempt. */
#include "plugin/ctl/cluster/login.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/server_paths.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/cluster/admin_login.h"
#include "plugin/ctl/cluster/tls_places.h"
#include "plugin/ctl/os/cluster_login.h"
#include "plugin/ctl/os/terminal.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/address.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/machine.h"
#include "wsrep/os/thread.h"
#include "wsrep/service/service.h"
#include "wsrep/service/sql_login.h"

#include <errmsg.h>
#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

constexpr int64_t INTERRUPT_CHECK_US = 100'000;
#define MAX_ACCOUNTS 3
#define NOT_OF_CLUSTER CR_AUTH_PLUGIN_ERR /* the server lacks a certificate of this cluster */

#define L ls_ctl_login

/* ---- how a login is protected ---- */

/* Decides how a login is protected: its TLS, and the authentication plugins that it may use.
 * Applies the --ssl options to a connection. Members announce the addresses that we log in at, so
 * the password itself goes only to a server that a CA or a fingerprint has identified. */

struct login_account {
    const char *user, *password;      /* NULL: the login name; no password */
    const struct ls_ctl_admin *admin; /* NULL unless this is the admin login */
    bool by_cluster_ca;               /* the cluster's servers have their nodes' certificates */
};

/* From this version on, Connector/C verifies a self-signed certificate with the password. */
#define LIBRARY_WITH_PROOF 30400

static bool has_text(const char *text)
{
    return text != NULL && text[0] != '\0';
}

static void set_text(MYSQL *mysql, enum mysql_option option, const char *value)
{
    if (has_text(value)) {
        mysql_options(mysql, option, value);
    }
}

/* Before any login. */
static void login_tls_prepare(void)
{
    static const char override[] = "MARIADB_TLS_DISABLE_PEER_VERIFICATION";

    /* The library lets this variable override even a request to verify. */
    if (getenv(override) != NULL) {
        L.verify_given = true;
        unsetenv(override);
    }
}

/* The options are silent about verification, and the client library's default is to verify. */
static bool login_verifies_by_default(void)
{
    return !L.verify_given && (L.ssl || !L.ssl_given) &&
           mysql_get_client_version() >= LIBRARY_WITH_PROOF;
}

/* Without a CA, the password is the only proof. The admin login records whether its servers give
 * it, so that it keeps working during an upgrade from MariaDB 10.11. */
static bool must_verify(const char *host, const struct login_account *account, bool has_ca)
{
    bool provable = account->admin != NULL ? account->admin->verify : has_text(account->password);

    return L.verify ||
           (login_verifies_by_default() && (has_ca || (provable && !ls_address_is_loopback(host))));
}

/* The name under which the client library is to connect to host. Without a CA, newer libraries
 * accept any certificate at these names, even on a request to verify. They verify the same address
 * in another spelling. */
static const char *login_host_name(const char *host)
{
    if (!L.verify || has_text(L.ssl_ca) || has_text(L.ssl_capath) ||
        mysql_get_client_version() < LIBRARY_WITH_PROOF) {
        return host;
    }
    return strcmp(host, "127.0.0.1") == 0 || strcmp(host, "localhost") == 0 ? "127.1"
           : strcmp(host, "::1") == 0                                       ? "0::1"
                                                                            : host;
}

/* Returns the cluster's CA file if that verifies a server on another machine, or NULL. Options that
 * verify in another way count first, and so do those that forbid it. */
static const char *login_cluster_ca(const struct login_account *account)
{
    static const char node[] = LS_SETUP_NODE_TLS_DIR "/ca.pem",
                      arbitrator[] = LS_SETUP_GARB_TLS_DIR "/ca.pem";
    const bool has_own_way = (L.verify && (has_text(L.ssl_ca) || has_text(L.ssl_capath))) ||
                             has_text(L.ssl_fp) || has_text(L.ssl_fplist);
    const bool is_forbidden = !L.verify && (L.verify_given || (L.ssl_given && !L.ssl));

    if (!account->by_cluster_ca || has_own_way || is_forbidden) {
        return NULL;
    }
    return ls_file_exists(node) ? node : ls_file_exists(arbitrator) ? arbitrator : NULL;
}

/* Sets the options of a connection to host, which is NULL for a socket. Call ls_cluster_login_end()
 * after the attempt. A socket needs no verification. It gets TLS all the same, for an account with
 * REQUIRE SSL. */
static void login_secure(MYSQL *mysql, const char *host, const struct login_account *account,
                         bool may_use_tls)
{
    bool has_ca = has_text(L.ssl_ca) || has_text(L.ssl_capath);
    bool pinned = host != NULL && (has_text(L.ssl_fp) || has_text(L.ssl_fplist));
    my_bool verify = host != NULL && must_verify(host, account, has_ca);
    my_bool use = verify || pinned || (may_use_tls && (L.ssl || !L.ssl_given));

    if (use) {
        set_text(mysql, MYSQL_OPT_SSL_CERT, L.ssl_cert);
        set_text(mysql, MYSQL_OPT_SSL_KEY, L.ssl_key);
        set_text(mysql, MYSQL_OPT_SSL_CIPHER, L.ssl_cipher);
        set_text(mysql, MARIADB_OPT_TLS_VERSION, L.tls_version);
    }
    if (use && host != NULL) {
        set_text(mysql, MYSQL_OPT_SSL_CA, L.ssl_ca);
        set_text(mysql, MYSQL_OPT_SSL_CAPATH, L.ssl_capath);
        set_text(mysql, MYSQL_OPT_SSL_CRL, L.ssl_crl);
        set_text(mysql, MYSQL_OPT_SSL_CRLPATH, L.ssl_crlpath);
        set_text(mysql, MARIADB_OPT_TLS_PEER_FP, L.ssl_fp);
        set_text(mysql, MARIADB_OPT_TLS_PEER_FP_LIST, L.ssl_fplist);
    }
    mysql_options(mysql, MYSQL_OPT_SSL_ENFORCE, &use);
    mysql_options(mysql, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verify);
    set_text(mysql, MYSQL_PLUGIN_DIR, L.plugin_dir);
    if (host != NULL && login_cluster_ca(account) != NULL) {
        ls_cluster_login_begin(mysql, login_cluster_ca(account),
                               account->admin != NULL ? LS_SQL_SAFE_PLUGINS : NULL);
        return;
    }
    if (account->admin != NULL) {
        mysql_options(mysql, MARIADB_OPT_RESTRICTED_AUTH, LS_SQL_SAFE_PLUGINS);
        return;
    }
    set_text(mysql, MYSQL_DEFAULT_AUTH, L.default_auth);
    if (host != NULL && !L.cleartext && !pinned && !(verify && (has_ca || L.verify))) {
        mysql_options(mysql, MARIADB_OPT_RESTRICTED_AUTH, LS_SQL_SAFE_PLUGINS);
    }
}

/* ---- what earlier logins have shown ---- */

constexpr int64_t FIRST_PAUSE_US = 4'000'000;
constexpr int64_t LONGEST_PAUSE_US = 300'000'000;

static ls_mutex lock = LS_MUTEX_STATIC; /* guards the rest */
static json_t *accepted, *refusals;     /* by address; refusals is NULL without the back-off */

/* Notes a success with the account that has this key. */
static void login_memory_accepted(const char *address, const char *account)
{
    ls_mutex_lock(&lock);
    accepted = accepted != NULL ? accepted : json_object();
    json_object_set_new_nocheck(accepted, address, json_string_nocheck(account));
    json_object_del(refusals, address);
    ls_mutex_unlock(&lock);
}

/* Whether that was the last account that the server accepted. */
static bool login_memory_prefers(const char *address, const char *account)
{
    ls_mutex_lock(&lock);
    const bool prefers = ls_ctl_json_is(accepted, address, account);
    ls_mutex_unlock(&lock);
    return prefers;
}

void ls_login_memory_back_off(void)
{
    ls_mutex_lock(&lock);
    refusals = refusals != NULL ? refusals : json_object();
    ls_mutex_unlock(&lock);
}

static void login_memory_refused(const char *address, unsigned number, const char *error)
{
    ls_mutex_lock(&lock);
    const int64_t last_us = ls_ctl_json_number(json_object_get(refusals, address), "pause", 0);
    const int64_t pause_us = MIN(MAX(2 * last_us, FIRST_PAUSE_US), LONGEST_PAUSE_US);

    if (refusals != NULL) {
        json_object_set_new_nocheck(refusals, address,
                                    json_pack("{s:I, s:I, s:I, s:o}", "pause", (json_int_t)pause_us,
                                              "until", (json_int_t)(ls_clock_us() + pause_us),
                                              "number", (json_int_t)number, "error",
                                              ls_ctl_json_text(error)));
    }
    ls_mutex_unlock(&lock);
}

/* During that time: the number of the last refusal, and its text. Otherwise 0. */
static unsigned login_memory_refusal(const char *address, char *error, size_t size)
{
    unsigned number = 0;

    ls_mutex_lock(&lock);
    const json_t *last = json_object_get(refusals, address);
    if (ls_clock_us() < ls_ctl_json_number(last, "until", 0)) {
        number = (unsigned)ls_ctl_json_number(last, "number", 0);
        ls_text_copy(error, size, ls_ctl_json_get(last, "error"));
    }
    ls_mutex_unlock(&lock);
    return number;
}

void ls_login_memory_retry(void)
{
    ls_mutex_lock(&lock);
    json_object_clear(refusals);
    ls_mutex_unlock(&lock);
}

/* ---- the login ---- */

static const char session[] =
    "SET SESSION sql_mode = 'STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION', "
    "sql_big_selects = 1, autocommit = 1, sql_select_limit = 18446744073709551615, "
    "wsrep_sync_wait = 0, NAMES utf8mb4";

static bool is_protocol(const char *name)
{
    return L.protocol != NULL && strcasecmp(L.protocol, name) == 0;
}

uint16_t ls_ctl_login_port(void)
{
    const char *text = getenv("MYSQL_TCP_PORT");
    int64_t port = L.port > 0 ? L.port : text != NULL ? strtol(text, NULL, 10) : 0;

    return port > 0 && port <= UINT16_MAX ? (uint16_t)port : MARIADB_PORT;
}

bool ls_ctl_login_is_scratch(const char *address)
{
    return L.scratch_socket != NULL && strcmp(address, L.scratch_socket) == 0;
}

void ls_ctl_login_address(char *out, size_t size)
{
    const char *host = L.host != NULL && L.host[0] != '\0' ? L.host : "localhost";

    if (is_protocol("socket") || (!is_protocol("tcp") && strcmp(host, "localhost") == 0)) {
        const char *socket = L.socket != NULL ? L.socket : getenv("MYSQL_UNIX_PORT");
        LS_AUTO char *path = ls_service_absolute(socket != NULL ? socket : MARIADB_UNIX_ADDR);

        ls_text_copy(out, size, path != NULL ? path : "");
    } else if (!ls_address_format(host, ls_ctl_login_port(), out, size)) {
        ls_text_copy(out, size, host);
    }
}

enum ls_ctl_exit ls_ctl_login_prepare(void)
{
    static char typed[1024];
    struct ls_address address;
    struct ls_error err;

    if (L.protocol != NULL && !is_protocol("tcp") && !is_protocol("socket")) {
        return ls_ctl_fail(LS_CTL_USAGE, "--protocol must be tcp or socket, not '%s'", L.protocol);
    }
    if (L.port > UINT16_MAX) {
        return ls_ctl_fail(LS_CTL_USAGE, "--port must be at most 65535");
    }
    if (ls_ctl_common.timeout_us == 0) { /* the client's "no limit"; ours is never to hang */
        ls_ctl_common.timeout_us = 3600 * 1000000LL;
    }
    for (size_t i = 0; i < L.nodes.count; i++) {
        if (strchr(L.nodes.items[i], '/') == NULL &&
            ls_address_parse(L.nodes.items[i], 1, &address, &err) != LS_OK) {
            return ls_ctl_fail(LS_CTL_USAGE, "--node: %s", err.text);
        }
    }
    if (L.ask_password) {
        ls_ctl_interrupt_exits(true);
        if (!ls_terminal_read_secret("Enter password: ", typed, sizeof(typed))) {
            return ls_ctl_fail(LS_CTL_USAGE, "--password: standard input has no password");
        }
        ls_ctl_interrupt_exits(false);
        L.password = typed;
    }
    L.host = L.host != NULL ? L.host : getenv("MYSQL_HOST");
    if (L.accounts != LS_CTL_OWN_ONLY && !ls_ctl_file_choice.none) {
        LS_AUTO char *datadir = ls_server_likely_datadir();

        ls_ctl_admin_set_datadir(datadir);
    }
    login_tls_prepare();
    if (mysql_library_init(0, NULL, NULL) != 0) {
        return ls_ctl_fail(LS_CTL_FAILED, "Cannot initialize the MariaDB client library");
    }
    return LS_CTL_OK;
}

/* A login runs on a thread of its own, because the library's time-outs cover neither the name
 * lookup nor a server that answers slowly. The side that finishes last frees the attempt. */
struct attempt {
    char address[sizeof(((struct ls_ctl_node *)NULL)->address)];
    MYSQL *mysql;
    char error[MYSQL_ERRMSG_SIZE];
    unsigned error_number;
    bool done, abandoned;
    ls_cond finished;
};

static ls_mutex attempts_lock = LS_MUTEX_STATIC;

static bool is_refusal_of_account(unsigned number)
{
    return number == ER_ACCESS_DENIED_ERROR || number == ER_ACCESS_DENIED_NO_PASSWORD_ERROR ||
           number == ER_ACCOUNT_HAS_BEEN_LOCKED || number == ER_MUST_CHANGE_PASSWORD_LOGIN ||
           number == ER_MUST_CHANGE_PASSWORD || number == ER_USER_IS_BLOCKED ||
           number == CR_PLUGIN_NOT_ALLOWED;
}

/* The options name a server over TCP, which need not belong to this machine's cluster. */
static bool starts_over_tcp(void)
{
    char address[sizeof(((struct ls_ctl_node *)NULL)->address)];

    ls_ctl_login_address(address, sizeof(address));
    return strchr(L.nodes.count > 0 ? L.nodes.items[0] : address, '/') == NULL;
}

/* Lists the accounts to try, the likeliest first: the server logs each one that it refuses. An
 * account for other programs may lack privileges, so the admin login goes before it. */
static size_t list_accounts(bool by_socket, struct ls_ctl_admin *admin,
                            struct login_account out[MAX_ACCOUNTS])
{
    const char *password = L.password != NULL ? L.password : getenv("MYSQL_PWD");
    struct login_account own = {.user = L.user, .password = password};
    bool has_admin = L.accounts != LS_CTL_OWN_ONLY && ls_ctl_admin_find(admin);
    bool configured = has_text(L.user) || has_text(password);
    bool admin_only = has_admin && !by_socket && L.accounts == LS_CTL_ADMIN_OVER_TCP;
    bool own_first = !has_admin || L.accounts == LS_CTL_OWN_FIRST ||
                     (by_socket ? !has_text(L.user) || strcmp(L.user, "root") == 0
                                : configured && starts_over_tcp());
    size_t count = 0;

    own.by_cluster_ca = has_admin && admin->verify_by_ca && !starts_over_tcp();
    /* In our image root has a password, and mysql has only the privileges for an SST. */
    if (has_admin && by_socket && !configured && ls_machine_is_container()) {
        out[count++] =
            (struct login_account){LS_CTL_ADMIN_USER, admin->password, admin, admin->verify_by_ca};
        out[count++] = own;
        return count;
    }
    if (own_first && !admin_only) {
        out[count++] = own;
    }
    if (by_socket && configured && L.accounts != LS_CTL_OWN_ONLY) {
        out[count++] = (struct login_account){.password = ""}; /* the login name, by unix_socket */
    }
    if (has_admin) {
        out[count++] =
            (struct login_account){LS_CTL_ADMIN_USER, admin->password, admin, admin->verify_by_ca};
    }
    if (!own_first && !admin_only && configured) {
        out[count++] = own;
    }
    return count;
}

/* Sets a->mysql and returns 0, or returns the error's number and text. `to` is NULL for a socket.
 */
static unsigned connect_as(struct attempt *a, const struct ls_address *to,
                           const struct login_account *account, bool may_use_tls,
                           char error[MYSQL_ERRMSG_SIZE])
{
    unsigned protocol = to == NULL ? MYSQL_PROTOCOL_SOCKET : MYSQL_PROTOCOL_TCP, off = 0;
    unsigned seconds = (unsigned)(ls_ctl_common.timeout_us / 1000000 + 2);
    MYSQL *mysql = mysql_init(NULL);

    if (mysql == NULL) {
        ls_text_copy(error, MYSQL_ERRMSG_SIZE, "out of memory");
        return CR_OUT_OF_MEMORY;
    }
    mysql_options(mysql, MYSQL_OPT_CONNECT_TIMEOUT, &seconds);
    mysql_options(mysql, MYSQL_OPT_PROTOCOL, &protocol);
    mysql_options(mysql, MYSQL_OPT_LOCAL_INFILE, &off); /* a server must not ask for our files */
    mysql_options(mysql, MYSQL_SET_CHARSET_NAME, "utf8mb4");
    mysql_options(mysql, MYSQL_INIT_COMMAND, session);
    mysql_optionsv(mysql, MYSQL_OPT_CONNECT_ATTR_ADD, "program_name", "lockstepctl");
    login_secure(mysql, to != NULL ? to->host : NULL, account, may_use_tls);
    const bool is_connected =
        mysql_real_connect(mysql, to != NULL ? login_host_name(to->host) : "localhost",
                           account->user, account->password, NULL, to != NULL ? to->port : 0,
                           to == NULL ? a->address : NULL, 0) != NULL;
    struct ls_error refusal;
    if (ls_cluster_login_end(mysql, is_connected, &refusal) != LS_OK) {
        ls_text_copy(error, MYSQL_ERRMSG_SIZE, refusal.text);
        mysql_close(mysql);
        return NOT_OF_CLUSTER;
    }
    if (is_connected) {
        if (to != NULL) {
            ls_listen_keep_alive((int)mysql_get_socket(mysql));
        }
        a->mysql = mysql;
        return 0;
    }
    const char *text = mysql_error(mysql);
    unsigned number = ls_sql_login_error(mysql_errno(mysql), &text);
    ls_text_copy(error, MYSQL_ERRMSG_SIZE, text);
    mysql_close(mysql);
    return number != 0 ? number : CR_UNKNOWN_ERROR;
}

/* Tells the accounts of one list apart. For free(). */
static char *key_of(const struct login_account *account)
{
    return ls_ctl_format("%d%d%s", account->admin != NULL, has_text(account->password),
                         account->user != NULL ? account->user : "");
}

static void put_last_accepted_first(const char *address, struct login_account *accounts,
                                    size_t count)
{
    for (size_t i = 1; i < count; i++) {
        const struct login_account account = accounts[i];
        LS_AUTO char *key = key_of(&account);

        if (login_memory_prefers(address, key)) {
            memmove(accounts + 1, accounts, i * sizeof(*accounts));
            accounts[0] = account;
        }
    }
}

/* Keeps the error of the first account. */
static void try_login(struct attempt *a)
{
    bool by_socket = strchr(a->address, '/') != NULL;
    struct login_account accounts[MAX_ACCOUNTS];
    char error[MYSQL_ERRMSG_SIZE] = "";
    struct ls_ctl_admin admin;
    struct ls_address to;
    struct ls_error err;

    if (!by_socket && ls_address_parse(a->address, ls_ctl_login_port(), &to, &err) != LS_OK) {
        a->error_number = CR_UNKNOWN_HOST;
        ls_text_copy(a->error, sizeof(a->error), err.text);
        return;
    }
    a->error_number = login_memory_refusal(a->address, a->error, sizeof(a->error));
    if (a->error_number != 0) {
        return;
    }
    bool scratch = ls_ctl_login_is_scratch(a->address);
    accounts[0] = (struct login_account){.user = L.scratch_user, .password = L.scratch_password};
    size_t count = scratch ? 1 : list_accounts(by_socket, &admin, accounts);
    put_last_accepted_first(a->address, accounts, count);
    for (size_t i = 0; i < count; i++) {
        unsigned number = connect_as(a, by_socket ? NULL : &to, &accounts[i], !scratch, error);

        if (number == CR_SSL_CONNECTION_ERROR && by_socket) { /* TLS protects nothing there */
            number = connect_as(a, NULL, &accounts[i], false, error);
        }
        if (i == 0) {
            a->error_number = number;
            ls_text_copy(a->error, sizeof(a->error), error);
        }
        if (number == 0) {
            LS_AUTO char *key = key_of(&accounts[i]);

            login_memory_accepted(a->address, key);
        } else if (i + 1 == count && is_refusal_of_account(number)) {
            login_memory_refused(a->address, a->error_number, a->error);
        }
        /* A server that proves its certificate with the password fails so for a wrong one. */
        if (!is_refusal_of_account(number) && number != CR_SSL_CONNECTION_ERROR) {
            break;
        }
    }
}

static void free_attempt(struct attempt *a)
{
    mysql_close(a->mysql);
    ls_cond_destroy(&a->finished);
    free(a);
}

static void *run_attempt(void *arg)
{
    struct attempt *a = arg;
    bool abandoned;

    try_login(a);
    ls_mutex_lock(&attempts_lock);
    a->done = true;
    abandoned = a->abandoned;
    ls_cond_signal(&a->finished);
    ls_mutex_unlock(&attempts_lock);
    if (abandoned) {
        free_attempt(a);
    }
    return NULL;
}

/* False: the attempt now belongs to its thread. One that begins after Ctrl-C is part of a clean-up,
 * and gets its full time. */
static bool await_attempt(struct attempt *a)
{
    int64_t deadline = ls_clock_us() + ls_ctl_common.timeout_us, now;
    bool cleaning_up = ls_ctl_interrupted(), done;

    ls_mutex_lock(&attempts_lock);
    while (!a->done && (now = ls_clock_us()) < deadline && (cleaning_up || !ls_ctl_interrupted())) {
        now += INTERRUPT_CHECK_US;
        ls_cond_wait_until(&a->finished, &attempts_lock, now < deadline ? now : deadline);
    }
    done = a->done;
    a->abandoned = !done;
    ls_mutex_unlock(&attempts_lock);
    return done;
}

bool ls_ctl_login_refused(const struct ls_ctl_node *n)
{
    return n->mysql == NULL &&
           (is_refusal_of_account(n->error_number) || n->error_number == ER_HOST_NOT_PRIVILEGED ||
            n->error_number == ER_HOST_IS_BLOCKED);
}

static const char *advise(const struct ls_ctl_node *n)
{
    if (n->error_number == CR_PLUGIN_NOT_ALLOWED) {
        return ". The server asks for the password itself, and is not verified. Give --ssl-ca and "
               "--ssl-verify-server-cert, or accept the risk with --enable-cleartext-plugin";
    }
    if (n->error_number == NOT_OF_CLUSTER) {
        return ". If that server is a node, run 'lockstepctl tls renew' here. If it has its own "
               "TLS settings now, run 'lockstepctl admin-login' there";
    }
    if (n->error_number == CR_SSL_CONNECTION_ERROR) {
        return login_verifies_by_default()
                   ? ". Check the --ssl options, or give --skip-ssl-verify-server-cert"
                   : ". Check the --ssl options";
    }
    if (!ls_ctl_login_refused(n)) {
        return "";
    }
    if (ls_ctl_is_local(n)) {
        return L.accounts != LS_CTL_OWN_ONLY && ls_ctl_admin_find(&(struct ls_ctl_admin){})
                   ? ". The server refuses the admin login too. If a dump has replaced the "
                     "accounts, run 'lockstepctl admin-login --user root --password' with root's "
                     "password from that dump"
                   : ". Check --user and --password";
    }
    return ". Give an account that may log in over TCP, with --user and --password, or run "
           "'lockstepctl admin-login' once as root on a node";
}

static void explain(struct ls_ctl_node *n, const char *error)
{
    if (n->error_number == CR_CONNECTION_ERROR || n->error_number == CR_CONN_HOST_ERROR) {
        /* The library ends its text with "(errno)", which is EINPROGRESS for any TCP failure. */
        const char *number = strrchr(error, '(');
        int cause = number != NULL ? (int)strtol(number + 1, NULL, 10) : 0;

        snprintf(n->error, sizeof(n->error), "cannot connect to %s: %s", n->address,
                 cause > 0 && strchr(n->address, '/') != NULL ? strerror(cause)
                                                              : "refused or unreachable");
        return;
    }
    snprintf(n->error, sizeof(n->error), "cannot log in at %.200s: %.360s%s", n->address, error,
             advise(n));
}

bool ls_ctl_log_in(struct ls_ctl_node *n)
{
    struct attempt *a = ls_alloc(sizeof(*a));
    ls_thread thread;

    memcpy(a->address, n->address, sizeof(a->address));
    ls_cond_init(&a->finished);
    if (!ls_thread_start(&thread, "ls-login", run_attempt, a)) {
        n->error_number = CR_OUT_OF_MEMORY;
        snprintf(n->error, sizeof(n->error), "cannot create a thread: check the process limits");
        free_attempt(a);
        return false;
    }
    ls_thread_detach(thread);
    if (!await_attempt(a)) {
        n->error_number = CR_SERVER_LOST;
        if (ls_ctl_interrupted()) {
            snprintf(n->error, sizeof(n->error), "interrupted");
        } else {
            snprintf(n->error, sizeof(n->error), "no answer from %s within %s", n->address,
                     ls_ctl_duration(ls_ctl_common.timeout_us).text);
        }
        return false;
    }
    n->mysql = a->mysql;
    a->mysql = NULL;
    if (n->mysql == NULL) {
        n->error_number = a->error_number;
        explain(n, a->error);
    }
    free_attempt(a);
    return n->mysql != NULL;
}
