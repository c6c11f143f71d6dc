/* Takes the samples of lockstep-health from the server by SQL, over one connection that it keeps.
 */
#include "plugin/health/sql_source.h"

#include "plugin/health/command.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/address.h"
#include "wsrep/os/file.h"
#include "wsrep/service/sql_login.h"
#include "wsrep/service/status_reader.h"

#include <errmsg.h>
#include <mysql.h>
#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DEFAULT_PORT 3306

/* Not GLOBAL: the provider's variables are the same, and nothing is added up over all connections.
 * Each SHOW costs the server a temporary table and a walk over all variables, 0.2 ms; the one is
 * little dearer for both prefixes, and variables come without (test/bench/checks). */
static const char question[] =
    "SHOW STATUS WHERE Variable_name LIKE 'wsrep\\_%' OR Variable_name LIKE 'lockstep\\_%'; "
    "SELECT @@GLOBAL.read_only AS read_only, @@GLOBAL.wsrep_node_name AS wsrep_node_name, "
    "@@GLOBAL.wsrep_cluster_name AS wsrep_cluster_name, "
    "@@GLOBAL.wsrep_cluster_address AS wsrep_cluster_address, "
    "@@GLOBAL.wsrep_dbug_option AS wsrep_dbug_option, "
    "@@GLOBAL.wsrep_reject_queries AS wsrep_reject_queries, "
    "@@GLOBAL.wsrep_sst_donor_rejects_queries AS wsrep_sst_donor_rejects_queries";

/* SHOW STATUS leaves these out. They are read only when lockstep_last_event has changed. */
static const char events_question[] =
    "SET STATEMENT wsrep_sync_wait = 0 FOR SELECT VARIABLE_NAME, VARIABLE_VALUE FROM "
    "information_schema.SESSION_STATUS WHERE VARIABLE_NAME LIKE 'lockstep\\_event\\_row\\_%'";

/* A server outside the primary component or one that rejects queries answers a SELECT only so. */
static const char dirty_reads[] = "SET SESSION wsrep_dirty_reads = ON";

enum tls_use { TLS_DEFAULT, TLS_UNVERIFIED, TLS_BROKEN };

struct ls_sql_source {
    const struct ls_health_command *command;
    struct ls_address server; /* with a host */
    MYSQL *mysql;             /* NULL: not connected */
    enum tls_use tls;         /* see log_in() */
    bool not_listening;       /* the last login found no server */
    bool tidy_password;       /* which reading of the password file worked last */
    MYSQL_RES *events;        /* as of last_event; NULL: not read on this connection */
    int64_t last_event;
    char logged[560]; /* the trouble that is in the log already */
};

enum ls_rc ls_sql_source_create(const struct ls_health_command *c, struct ls_sql_source **out,
                                struct ls_error *err)
{
    struct ls_sql_source *s = calloc(1, sizeof(*s));
    enum ls_rc rc = LS_OK;

    *out = NULL;
    if (s == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "out of memory");
    }
    s->command = c;
    if (c->host != NULL) {
        rc = ls_address_parse(c->host, DEFAULT_PORT, &s->server, err);
    }
    if (rc == LS_OK && c->password_file != NULL && !ls_file_exists(c->password_file)) {
        rc = ls_error_set(err, LS_E_NOTFOUND,
                          "the password file '%.200s' does not exist: create it, or remove the "
                          "option password-file",
                          c->password_file);
    }
    if (rc == LS_OK && c->password_file != NULL && ls_file_is_public(c->password_file)) {
        ls_warn("Every user of this machine can read the password file '%.200s'. Restrict it with "
                "chmod o=",
                c->password_file);
    }
    if (rc == LS_OK && mysql_library_init(0, NULL, NULL) != 0) {
        rc = ls_error_set(err, LS_E_NOMEM, "cannot initialize the MariaDB client library");
    }
    if (rc != LS_OK) {
        free(s);
        return rc;
    }
    *out = s;
    return LS_OK;
}

static void forget_events(struct ls_sql_source *s)
{
    mysql_free_result(s->events);
    s->events = NULL;
}

static void disconnect_server(struct ls_sql_source *s)
{
    forget_events(s);
    if (s->mysql != NULL) {
        mysql_close(s->mysql);
        s->mysql = NULL;
    }
}

void ls_sql_source_destroy(struct ls_sql_source *s)
{
    if (s != NULL) {
        disconnect_server(s);
        free(s);
    }
}

/* TLS is used if the server offers it, since the account may require it. A server over TCP chooses
 * the authentication plugin, and must not get the password itself that way. */
static void secure(const struct ls_sql_source *s)
{
    my_bool off = 0, if_offered = !s->command->skip_tls && s->tls != TLS_BROKEN;

    if (s->command->skip_tls || s->tls != TLS_DEFAULT) {
        mysql_options(s->mysql, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &off);
    }
    mysql_options(s->mysql, MYSQL_OPT_SSL_ENFORCE, &if_offered);
    if (s->command->host != NULL) {
        mysql_options(s->mysql, MARIADB_OPT_RESTRICTED_AUTH, LS_SQL_SAFE_PLUGINS);
    }
}

static const char *advise(unsigned error)
{
    switch (error) {
    case CR_SSL_CONNECTION_ERROR:
        return ". Fix TLS on the server, or set skip-tls";
    case CR_PLUGIN_NOT_ALLOWED:
        return ". The server asks for the password itself, which is sent only to a socket. Use "
               "the option socket, or another account";
    case ER_ACCESS_DENIED_ERROR:
        return ". Check the options user and password-file";
    default:
        return "";
    }
}

/* Returns 0, or the error number of the client library with the reason in why. */
static unsigned log_in_once(struct ls_sql_source *s, const char *password, char *why,
                            size_t why_size)
{
    const struct ls_health_command *c = s->command;
    unsigned seconds = (unsigned)((c->health.timeout_us + 999999) / 1000000), error;

    s->mysql = mysql_init(NULL);
    if (s->mysql == NULL) {
        snprintf(why, why_size, "out of memory for a connection to the server");
        return CR_OUT_OF_MEMORY;
    }
    mysql_options(s->mysql, MYSQL_OPT_CONNECT_TIMEOUT, &seconds);
    mysql_options(s->mysql, MYSQL_OPT_READ_TIMEOUT, &seconds);
    mysql_options(s->mysql, MYSQL_OPT_WRITE_TIMEOUT, &seconds);
    mysql_options(s->mysql, MYSQL_SET_CHARSET_NAME, "utf8mb4");
    mysql_options(s->mysql, MYSQL_INIT_COMMAND, dirty_reads);
    secure(s);
    if (mysql_real_connect(s->mysql, c->host != NULL ? s->server.host : NULL, c->user, password,
                           NULL, s->server.port, c->host != NULL ? NULL : c->socket,
                           CLIENT_MULTI_STATEMENTS) != NULL) {
        return 0;
    }
    const char *text = mysql_error(s->mysql);
    error = ls_sql_login_error(mysql_errno(s->mysql), &text);
    snprintf(why, why_size, "cannot connect to the server: %s%s", text, advise(error));
    disconnect_server(s);
    return error != 0 ? error : CR_UNKNOWN_ERROR;
}

static bool is_local(const struct ls_sql_source *s)
{
    return s->command->host == NULL || ls_address_is_loopback(s->server.host);
}

/* Connector/C 3.4 by default refuses a server without TLS or with an expired certificate, even over
 * the socket. That protects nothing on this machine, and would take every node out of rotation at
 * once. So after such a refusal, a local connection checks no certificate, and uses TLS only if the
 * server offers it (the account may require it). If even that fails, it goes on without TLS. A
 * remote one keeps the default of the library.
 *
 * The default depends on how the library was built (DEFAULT_SSL_VERIFY_SERVER_CERT), and
 * mysql_get_option() does not report it reliably. Hence the attempt. */
static unsigned log_in(struct ls_sql_source *s, const char *password, char *why, size_t why_size)
{
    unsigned error = log_in_once(s, password, why, why_size);

    while (error == CR_SSL_CONNECTION_ERROR && is_local(s) && s->tls != TLS_BROKEN) {
        s->tls = s->tls == TLS_DEFAULT ? TLS_UNVERIFIED : TLS_BROKEN;
        error = log_in_once(s, password, why, why_size);
    }
    if (s->tls == TLS_BROKEN) { /* it may be fixed by the next login */
        s->tls = TLS_UNVERIFIED;
    }
    return error;
}

/* The reading of the password that worked last is tried first, since the server logs and counts
 * each failed login. */
static bool connect_server(struct ls_sql_source *s, char *why, size_t why_size)
{
    const char *path = s->command->password_file;
    struct ls_health_password password = {.exact = ""};
    struct ls_error err = {};
    unsigned error;

    if (path != NULL && ls_health_password_needs_restart(path)) {
        ls_info("The password file '%.200s' was replaced. Exiting, so that the service restarts "
                "and reads it",
                path);
        _Exit(EXIT_FAILURE);
    }
    if (path != NULL && ls_health_password_read(path, &password, &err) != LS_OK) {
        snprintf(why, why_size, "%s", err.text);
        return false;
    }
    error = log_in(s, s->tidy_password ? password.tidy : password.exact, why, why_size);
    if (error == ER_ACCESS_DENIED_ERROR && strcmp(password.exact, password.tidy) != 0) {
        error = log_in(s, s->tidy_password ? password.exact : password.tidy, why, why_size);
        if (error == 0) {
            s->tidy_password = !s->tidy_password;
        }
        if (error == 0 && s->tidy_password) {
            ls_warn("The password in '%.200s' has blanks, blank lines or quotes around it. Logged "
                    "in without them; remove them from the file",
                    path);
        }
    }
    explicit_bzero(&password, sizeof(password));
    s->not_listening = error == CR_CONNECTION_ERROR;
    return error == 0;
}

static void add(struct ls_health_sample *out, const char *name, const char *value)
{
    if (name != NULL && value != NULL) {
        ls_health_sample_add(out, name, value);
    }
}

/* Two columns are names and values, more are one row of values under their names. */
static bool take_result(struct ls_sql_source *s, struct ls_health_sample *out)
{
    MYSQL_RES *result = mysql_store_result(s->mysql);
    const MYSQL_FIELD *fields;
    MYSQL_ROW row;

    if (result == NULL) {
        return false;
    }
    fields = mysql_fetch_fields(result);
    while ((row = mysql_fetch_row(result)) != NULL) {
        if (mysql_num_fields(result) == 2) {
            add(out, row[0], row[1]);
            continue;
        }
        for (unsigned i = 0; i < mysql_num_fields(result); i++) {
            add(out, fields[i].name, row[i]);
        }
    }
    mysql_free_result(result);
    return true;
}

/* A node is not down because its events cannot be read. */
static void add_events(struct ls_sql_source *s, struct ls_health_sample *out)
{
    int64_t last = ls_health_sample_number(out, "lockstep_last_event", 0);
    MYSQL_ROW row;

    if (last != s->last_event) {
        forget_events(s);
        s->last_event = last;
    }
    if (s->events == NULL && last > 0 &&
        mysql_real_query(s->mysql, events_question, sizeof(events_question) - 1) == 0) {
        s->events = mysql_store_result(s->mysql);
    }
    if (s->events != NULL && mysql_num_fields(s->events) == 2) {
        mysql_data_seek(s->events, 0);
        while ((row = mysql_fetch_row(s->events)) != NULL) {
            add(out, row[0], row[1]);
        }
    }
}

static bool ask_once(struct ls_sql_source *s, struct ls_health_sample *out, char *why,
                     size_t why_size)
{
    const char *proxies = ls_health_sample_find(out, LS_HEALTH_PROXIES);
    char text[sizeof(question) + LS_HEALTH_PROXIES_SIZE + 128], port[64] = "";
    int more;

    if (is_local(s)) {
        snprintf(port, sizeof(port), LS_HEALTH_PORT_COMMENT "%u */ ", s->command->health.port);
    }
    if (proxies != NULL) {
        snprintf(text, sizeof(text), LS_HEALTH_PROXY_COMMENT LS_HEALTH_PROXIES_COMMENT "%s*/ %s%s",
                 proxies, port, question);
    } else {
        snprintf(text, sizeof(text), "%s%s", port, question);
    }
    if (s->mysql == NULL && !connect_server(s, why, why_size)) {
        return false;
    }
    if (mysql_query(s->mysql, text) == 0) {
        do {
            if (!take_result(s, out)) {
                break;
            }
            more = mysql_next_result(s->mysql);
        } while (more == 0);
    }
    if (mysql_errno(s->mysql) == 0) {
        add_events(s, out);
        return true;
    }
    snprintf(why, why_size, "the status query failed: %s", mysql_error(s->mysql));
    disconnect_server(s);
    return false;
}

static void add_starting(void *out, const char *name, const char *value)
{
    add(out, name, value);
}

/* A server that waits for quorum or receives an SST takes no SQL, but its provider answers. */
static bool ask_starting(const struct ls_sql_source *s, struct ls_health_sample *out)
{
    const struct ls_health_command *c = s->command;

    return c->host == NULL && s->not_listening &&
           ls_service_read_status(c->socket, true, c->health.timeout_us, add_starting, out, NULL) ==
               LS_OK;
}

void ls_sql_source_ask(void *ctx, struct ls_health_sample *out)
{
    struct ls_sql_source *s = ctx;
    bool kept = s->mysql != NULL;
    char why[sizeof(s->logged)] = "";
    bool ok = ask_once(s, out, why, sizeof(why));

    if (!ok && kept) { /* the server may have been restarted meanwhile */
        ok = ask_once(s, out, why, sizeof(why));
    }
    if (!ok && ask_starting(s, out)) {
        snprintf(why, sizeof(why), "the server is starting and accepts no SQL connections yet");
    } else if (!ok) {
        ls_health_sample_fail(out, why);
    }
    if (ok && s->logged[0] != '\0') {
        ls_info("The server answers again");
        s->logged[0] = '\0';
    } else if (!ok && strcmp(why, s->logged) != 0) {
        ls_warn("Reporting the node as down: %s", why);
        strcpy(s->logged, why);
    }
}
