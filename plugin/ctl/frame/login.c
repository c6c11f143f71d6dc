/* Logs in to a server as the mariadb client does, with a limit on the whole attempt. */
#include "plugin/ctl/frame/login.h"

#include "plugin/ctl/frame/interrupt.h"
#include "plugin/ctl/frame/output.h"
#include "wsrep/base/text.h"
#include "wsrep/os/address.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"
#include "wsrep/service/service.h"
#include "wsrep/service/terminal.h"

#include <errmsg.h>
#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define INTERRUPT_CHECK_US 100000

struct ls_ctl_login ls_ctl_login;
#define L ls_ctl_login

const struct ls_ctl_option ls_ctl_login_options[] = {
    {"host", "HOST", "The server to connect to. Default: the local one, by its socket.",
     .text = &L.host, .letter = 'h'},
    {"port", "PORT", "Its TCP port. Default: 3306.", .number = &L.port, .letter = 'P'},
    {"socket", "FILE", "The socket of the local server.", .text = &L.socket, .letter = 'S'},
    {"protocol", "NAME", "`tcp` or `socket`.", .text = &L.protocol},
    {"user", "NAME", "The account, on all nodes. Default: the login name.", .text = &L.user,
     .letter = 'u'},
    {"password", "PASSWORD",
     "Its password. Without a value it is asked for, or read from standard input.",
     .text = &L.password, .letter = 'p'},
    {"node", "ADDRESS",
     "Use this node, given as `host[:port]` or the path of a socket, and do not look for the "
     "other members. Repeat it for each node. A command for one node uses the first.",
     .list = &L.nodes},
    {"connect-timeout", "TIME", "How long a node may take to answer. Default: 5 s.",
     .duration_us = &ls_ctl_common.timeout_us},
    {"ssl", NULL, "Use TLS, which is the default if the server offers it. `--skip-ssl`: do not.",
     .flag = &L.ssl},
    {"ssl-verify-server-cert", NULL, "Require TLS, and check the server's certificate and name.",
     .flag = &L.verify},
    {"ssl-ca", "FILE", "The CA of the servers' certificates.", .text = &L.ssl_ca},
    {"ssl-capath", "DIR", "A directory of such CAs.", .text = &L.ssl_capath},
    {"ssl-cert", "FILE", "The client's certificate.", .text = &L.ssl_cert},
    {"ssl-key", "FILE", "The client's key.", .text = &L.ssl_key},
    {"ssl-cipher", "LIST", "The permitted ciphers.", .text = &L.ssl_cipher},
    {"ssl-crl", "FILE", "A list of revoked certificates.", .text = &L.ssl_crl},
    {"ssl-crlpath", "DIR", "A directory of such lists.", .text = &L.ssl_crlpath},
    {"tls-version", "LIST", "The permitted TLS versions.", .text = &L.tls_version},
    {"plugin-dir", "DIR", "The directory of the client's plugins.", .text = &L.plugin_dir},
    {"default-auth", "NAME", "The authentication plugin to try first.", .text = &L.default_auth},
    {0}};

static const char session[] = "SET SESSION sql_mode = 'STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION', "
                              "autocommit = 1, sql_select_limit = 18446744073709551615, "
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

void ls_ctl_login_address(char *out, size_t size)
{
    const char *host = L.host != NULL && L.host[0] != '\0' ? L.host : "localhost";

    if (is_protocol("socket") || (!is_protocol("tcp") && strcmp(host, "localhost") == 0)) {
        const char *socket = L.socket != NULL ? L.socket : getenv("MYSQL_UNIX_PORT");
        char *path = ls_service_absolute(socket != NULL ? socket : MARIADB_UNIX_ADDR);

        ls_text_copy(out, size, path != NULL ? path : "");
        free(path);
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

static void set_text(MYSQL *mysql, enum mysql_option option, const char *value)
{
    if (value != NULL && value[0] != '\0') {
        mysql_options(mysql, option, value);
    }
}

/* As in the client of MariaDB 10.11, TLS is used if offered and checked only on request. Newer
 * libraries check by default, which fails on every server without a certificate. A socket has no
 * host name to check. */
static void choose_tls(MYSQL *mysql, bool by_socket)
{
    bool wanted = L.ssl_given ? L.ssl : !by_socket || L.ssl_cert != NULL || L.ssl_ca != NULL;
    my_bool use = wanted, verify = wanted && !by_socket && L.verify;

    if (use) {
        set_text(mysql, MYSQL_OPT_SSL_CA, L.ssl_ca);
        set_text(mysql, MYSQL_OPT_SSL_CAPATH, L.ssl_capath);
        set_text(mysql, MYSQL_OPT_SSL_CERT, L.ssl_cert);
        set_text(mysql, MYSQL_OPT_SSL_KEY, L.ssl_key);
        set_text(mysql, MYSQL_OPT_SSL_CIPHER, L.ssl_cipher);
        set_text(mysql, MYSQL_OPT_SSL_CRL, L.ssl_crl);
        set_text(mysql, MYSQL_OPT_SSL_CRLPATH, L.ssl_crlpath);
        set_text(mysql, MARIADB_OPT_TLS_VERSION, L.tls_version);
    }
    mysql_options(mysql, MYSQL_OPT_SSL_ENFORCE, &use);
    mysql_options(mysql, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verify);
}

static void try_login(struct attempt *a)
{
    bool by_socket = strchr(a->address, '/') != NULL;
    unsigned protocol = by_socket ? MYSQL_PROTOCOL_SOCKET : MYSQL_PROTOCOL_TCP, off = 0;
    unsigned seconds = (unsigned)(ls_ctl_common.timeout_us / 1000000 + 2);
    struct ls_address to = {.host = "localhost"};
    struct ls_error err;
    MYSQL *mysql;

    a->error_number = CR_UNKNOWN_HOST;
    if (!by_socket && ls_address_parse(a->address, ls_ctl_login_port(), &to, &err) != LS_OK) {
        ls_text_copy(a->error, sizeof(a->error), err.text);
        return;
    }
    mysql = mysql_init(NULL);
    if (mysql == NULL) {
        a->error_number = CR_OUT_OF_MEMORY;
        ls_text_copy(a->error, sizeof(a->error), "out of memory");
        return;
    }
    mysql_options(mysql, MYSQL_OPT_CONNECT_TIMEOUT, &seconds);
    mysql_options(mysql, MYSQL_OPT_PROTOCOL, &protocol);
    mysql_options(mysql, MYSQL_OPT_LOCAL_INFILE, &off); /* a server must not ask for our files */
    mysql_options(mysql, MYSQL_SET_CHARSET_NAME, "utf8mb4");
    mysql_options(mysql, MYSQL_INIT_COMMAND, session);
    mysql_optionsv(mysql, MYSQL_OPT_CONNECT_ATTR_ADD, "program_name", "lockstepctl");
    set_text(mysql, MYSQL_PLUGIN_DIR, L.plugin_dir);
    set_text(mysql, MYSQL_DEFAULT_AUTH, L.default_auth);
    choose_tls(mysql, by_socket);
    if (mysql_real_connect(mysql, to.host, L.user, L.password, NULL, to.port,
                           by_socket ? a->address : NULL, 0) != NULL) {
        a->mysql = mysql;
        return;
    }
    a->error_number = mysql_errno(mysql);
    ls_text_copy(a->error, sizeof(a->error), mysql_error(mysql));
    mysql_close(mysql);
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
           (n->error_number == ER_ACCESS_DENIED_ERROR ||
            n->error_number == ER_ACCESS_DENIED_NO_PASSWORD_ERROR ||
            n->error_number == ER_HOST_NOT_PRIVILEGED || n->error_number == ER_HOST_IS_BLOCKED);
}

static void explain(struct ls_ctl_node *n, const char *error)
{
    const char *advice = "";

    if (ls_ctl_login_refused(n)) {
        advice = strchr(n->address, '/') != NULL
                     ? ". Check --user and --password"
                     : ". Give an account that may log in over TCP, with --user and --password or "
                       "in an option file";
    } else if (n->error_number == CR_SSL_CONNECTION_ERROR) {
        advice = ". Check the --ssl options";
    }
    if (n->error_number == CR_CONNECTION_ERROR || n->error_number == CR_CONN_HOST_ERROR) {
        /* The library ends its text with "(errno)", which is EINPROGRESS for any TCP failure. */
        const char *number = strrchr(error, '(');
        int cause = number != NULL ? (int)strtol(number + 1, NULL, 10) : 0;

        snprintf(n->error, sizeof(n->error), "cannot connect to %s: %s", n->address,
                 cause > 0 && strchr(n->address, '/') != NULL ? strerror(cause)
                                                              : "refused or unreachable");
        return;
    }
    snprintf(n->error, sizeof(n->error), "cannot log in at %.200s: %.400s%s", n->address, error,
             advice);
}

bool ls_ctl_log_in(struct ls_ctl_node *n)
{
    struct attempt *a = ls_ctl_alloc(sizeof(*a));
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
