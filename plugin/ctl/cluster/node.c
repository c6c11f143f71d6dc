/* Queries on one server, each under a deadline, and its status and variables. */
#include "plugin/ctl/cluster/node.h"

#include "gcomm/core/config.h"
#include "gcomm/options/typed_value.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cluster/admin_login.h"
#include "plugin/ctl/cluster/clear_text.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/lease.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/records/rotation.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/options.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/service/status_reader.h"

#include <ctype.h>
#include <errmsg.h>
#include <inttypes.h>
#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

constexpr int64_t STATUS_SOCKET_US = 1'000'000;
#define LOGIN_TRIES 5

struct ls_ctl_node *ls_ctl_node_new(const char *address)
{
    struct ls_ctl_node *n = ls_alloc(sizeof(*n));

    if (address != NULL) {
        ls_text_copy(n->address, sizeof(n->address), address);
    } else {
        ls_ctl_login_address(n->address, sizeof(n->address));
    }
    ls_text_copy(n->name, sizeof(n->name), n->address);
    n->timeout_us = ls_ctl_common.timeout_us;
    n->member_index = -1;
    return n;
}

void ls_ctl_disconnect(struct ls_ctl_node *n)
{
    ls_ctl_lease_end(n);
    mysql_close(n->mysql);
    n->mysql = NULL;
}

void ls_ctl_node_free(struct ls_ctl_node *n)
{
    if (n != NULL) {
        ls_ctl_disconnect(n);
        json_decref(n->status);
        json_decref(n->variables);
        free(n);
    }
}

/* A server hangs up on such a statement, often before the client can read why. */
static bool was_too_large(const struct ls_ctl_node *n, size_t sql_size)
{
    return (n->error_number == CR_SERVER_GONE_ERROR || n->error_number == CR_SERVER_LOST) &&
           (int64_t)sql_size >= ls_ctl_json_number(n->variables, "max_allowed_packet", INT64_MAX);
}

static void note_failure(struct ls_ctl_node *n, enum ls_rc broken, size_t sql_size)
{
    n->error_number = broken != LS_OK ? CR_SERVER_LOST : mysql_errno(n->mysql);
    if (broken == LS_E_TIMEOUT) {
        snprintf(n->error, sizeof(n->error), "no answer from %s within %s", n->address,
                 ls_ctl_duration(n->timeout_us).text);
    } else if (broken == LS_E_INTERRUPTED) {
        snprintf(n->error, sizeof(n->error), "interrupted");
    } else if (was_too_large(n, sql_size)) {
        n->error_number = ER_NET_PACKET_TOO_LARGE;
        snprintf(n->error, sizeof(n->error), "a statement of %zu bytes exceeds max_allowed_packet",
                 sql_size);
    } else {
        snprintf(n->error, sizeof(n->error), "%s (error %u)", mysql_error(n->mysql),
                 n->error_number);
    }
}

static bool ends_connection(unsigned error_number)
{
    return (error_number >= CR_MIN_ERROR && error_number <= CR_MAX_ERROR) ||
           error_number == ER_CONNECTION_KILLED || error_number == ER_SERVER_SHUTDOWN ||
           error_number == ER_NET_PACKET_TOO_LARGE;
}

/* *result stays NULL for a statement without one. */
static LS_CTL_PRINTF(3, 0) bool run(struct ls_ctl_node *n, MYSQL_RES **result, const char *fmt,
                                    va_list args)
{
    LS_AUTO_BUF struct ls_ctl_buf sql = {};
    struct ls_ctl_guard guard;
    enum ls_rc broken;
    bool ok;

    *result = NULL;
    if (n->mysql == NULL) {
        if (n->error_number == 0) {
            n->error_number = CR_SERVER_GONE_ERROR;
            snprintf(n->error, sizeof(n->error), "not connected");
        }
        return false;
    }
    ls_ctl_buf_vsql(&sql, fmt, args);
    ls_ctl_lease_enter(n);
    ls_ctl_guard_begin(&guard, n, (int)mysql_get_socket(n->mysql), n->timeout_us);
    ok = mysql_real_query(n->mysql, sql.text, sql.size) == 0;
    if (ok && mysql_field_count(n->mysql) > 0) {
        *result = mysql_store_result(n->mysql);
        ok = *result != NULL;
    }
    broken = ls_ctl_guard_end(&guard);
    n->error_number = 0;
    n->error[0] = '\0';
    if (!ok || broken != LS_OK) {
        mysql_free_result(*result);
        *result = NULL;
        note_failure(n, broken, sql.size);
        ok = false;
    }
    ls_ctl_lease_leave(n);
    if (ends_connection(n->error_number)) {
        ls_ctl_disconnect(n);
    }
    return ok;
}

#define RUN(ok, n, result, fmt)                                                                    \
    do {                                                                                           \
        va_list args;                                                                              \
        va_start(args, fmt);                                                                       \
        (ok) = run(n, result, fmt, args);                                                          \
        va_end(args);                                                                              \
    } while (0)

bool ls_ctl_exec(struct ls_ctl_node *n, const char *fmt, ...)
{
    MYSQL_RES *result;
    bool ok;

    RUN(ok, n, &result, fmt);
    mysql_free_result(result);
    return ok;
}

MYSQL_RES *ls_ctl_query(struct ls_ctl_node *n, const char *fmt, ...)
{
    MYSQL_RES *result;
    bool ok;

    RUN(ok, n, &result, fmt);
    if (ok && result == NULL) {
        n->error_number = CR_UNKNOWN_ERROR;
        snprintf(n->error, sizeof(n->error), "the statement returned no result");
    }
    return result;
}

json_t *ls_ctl_rows(struct ls_ctl_node *n, const char *fmt, ...)
{
    MYSQL_RES *result;
    MYSQL_ROW row;
    json_t *rows;
    bool ok;

    RUN(ok, n, &result, fmt);
    rows = ok ? json_array() : NULL;
    while (result != NULL && (row = mysql_fetch_row(result)) != NULL) {
        const MYSQL_FIELD *fields = mysql_fetch_fields(result);
        json_t *object = json_object();

        for (unsigned i = 0; i < mysql_num_fields(result); i++) {
            json_object_set_new(object, fields[i].name, ls_ctl_json_text(row[i]));
        }
        json_array_append_new(rows, object);
    }
    mysql_free_result(result);
    return rows;
}

char *ls_ctl_value(struct ls_ctl_node *n, const char *fmt, ...)
{
    MYSQL_RES *result;
    MYSQL_ROW row;
    char *value = NULL;
    bool ok;

    RUN(ok, n, &result, fmt);
    if (ok && result != NULL && (row = mysql_fetch_row(result)) != NULL && row[0] != NULL) {
        value = ls_ctl_format("%s", row[0]);
    }
    mysql_free_result(result);
    return value;
}

/* Replaces *pairs with the names and values of a SHOW statement, which a server answers even
 * without quorum. */
static bool read_pairs(struct ls_ctl_node *n, json_t **pairs, const char *statement)
{
    LS_AUTO_RESULT MYSQL_RES *result = ls_ctl_query(n, "%s", statement);
    MYSQL_ROW row;

    if (result == NULL) {
        return false;
    }
    json_decref(*pairs);
    *pairs = json_object();
    while (mysql_num_fields(result) == 2 && (row = mysql_fetch_row(result)) != NULL) {
        for (char *p = row[0]; p != NULL && *p != '\0'; p++) {
            *p = (char)tolower((unsigned char)*p);
        }
        json_object_set_new(*pairs, row[0], ls_ctl_json_text(row[1] != NULL ? row[1] : ""));
    }
    return true;
}

static void add_pair(void *pairs, const char *name, const char *value)
{
    json_object_set_new(pairs, name, ls_ctl_json_text(value));
}

/* Adds the variables that n->status lacks. */
static bool read_status_socket(struct ls_ctl_node *n)
{
    json_auto_t *pairs = json_object();
    bool ok = ls_ctl_is_local(n) && ls_service_read_status(n->address, false, STATUS_SOCKET_US,
                                                           add_pair, pairs, NULL) == LS_OK;

    json_object_update_missing(n->status, pairs);
    return ok;
}

/* A server that is starting says what it is waiting for. */
bool ls_ctl_refresh_without_sql(struct ls_ctl_node *n)
{
    json_t *last = n->status;
    const char *doing;

    n->status = json_object();
    n->without_sql = read_status_socket(n);
    json_decref(n->without_sql ? last : n->status);
    if (!n->without_sql) {
        n->status = last;
        return false;
    }
    n->provider = LS_CTL_LOCKSTEP;
    ls_text_copy(n->name, sizeof(n->name), ls_ctl_status(n, "wsrep_node_name"));
    if (ls_ctl_status_is(n, LS_STATUS_STARTING, "ON")) {
        doing = ls_ctl_status(n, "lockstep_transfer");
        doing = doing[0] != '\0' ? doing : ls_ctl_status(n, "lockstep_waiting_for");
        snprintf(n->error, sizeof(n->error),
                 "the server is starting and accepts no SQL connections yet%s%s",
                 doing[0] != '\0' ? ": " : "", doing);
    }
    return true;
}

bool ls_ctl_refresh(struct ls_ctl_node *n)
{
    const char *provider;
    int64_t asked_ms = ls_clock_wall_ms();

    /* Not GLOBAL: these variables are the same, and nothing is added up over all connections. */
    if (!read_pairs(n, &n->status,
                    "SHOW STATUS WHERE Variable_name LIKE 'wsrep\\_%' OR "
                    "Variable_name LIKE 'lockstep\\_%' OR Variable_name = "
                    "'Innodb_row_lock_current_waits'")) {
        return false;
    }
    n->asked_ms = asked_ms;
    provider = ls_ctl_status(n, "wsrep_provider_name");
    n->provider = strcasestr(provider, "lockstep") != NULL ? LS_CTL_LOCKSTEP
                  : strcasestr(provider, "galera") != NULL ? LS_CTL_GALERA
                                                           : LS_CTL_NO_PROVIDER;
    n->has_plugin = ls_ctl_status(n, "lockstep_version")[0] != '\0';
    if (n->provider == LS_CTL_LOCKSTEP && !n->has_plugin) {
        (void)read_status_socket(n);
    }
    return true;
}

/* Some servers refuse GET_LOCK() in a cluster. */
static bool mark(struct ls_ctl_node *n)
{
    return !ls_ctl_common.only_reads || ls_ctl_job_mark(n) || n->mysql != NULL;
}

/* A new session can get error 1213 beside DDL, as when its cached thread was aborted inside a
 * trigger. Nothing here changes data, so it is safe to repeat. */
static bool open_session(struct ls_ctl_node *n)
{
    for (int tries = 1;; tries++) {
        if (ls_ctl_log_in(n) && mark(n) && read_pairs(n, &n->variables, "SHOW GLOBAL VARIABLES") &&
            ls_ctl_refresh(n)) {
            return true;
        }
        ls_ctl_disconnect(n);
        if (n->error_number != ER_LOCK_DEADLOCK || tries == LOGIN_TRIES) {
            return false;
        }
    }
}

/* Commands that change a cluster rest on what every format that this release speaks has. */
static bool check_format(struct ls_ctl_node *n)
{
    const int64_t format = ls_ctl_status_number(n, "lockstep_format", 0);

    if (ls_ctl_common.only_reads || format == 0 || format >= LS_RECORD_FORMAT_LOWEST) {
        return true;
    }
    ls_ctl_disconnect(n);
    n->error_number = CR_VERSION_ERROR;
    snprintf(n->error, sizeof(n->error),
             "its cluster format is %" PRId64 ", and this lockstepctl needs %d. Use the node's "
             "own lockstepctl",
             format, LS_RECORD_FORMAT_LOWEST);
    return false;
}

bool ls_ctl_connect(struct ls_ctl_node *n)
{
    ls_ctl_disconnect(n);
    n->without_sql = false;
    if (n->address[0] == '\0') {
        n->error_number = CR_UNKNOWN_HOST;
        snprintf(n->error, sizeof(n->error),
                 "it announces no address for clients. Set wsrep_node_incoming_address on it, or "
                 "name all nodes with --node");
        return false;
    }
    if (!open_session(n)) {
        if (!ls_ctl_login_refused(n)) {
            (void)ls_ctl_refresh_without_sql(n);
        }
        return false;
    }
    if (ls_ctl_is_local(n) && !ls_ctl_login_is_scratch(n->address)) {
        ls_ctl_admin_set_datadir(ls_ctl_variable(n, "datadir"));
    }
    if (ls_ctl_variable(n, "wsrep_node_name")[0] != '\0') {
        ls_text_copy(n->name, sizeof(n->name), ls_ctl_variable(n, "wsrep_node_name"));
    }
    return ls_ctl_clear_text_check(n) && check_format(n);
}

const char *ls_ctl_status(const struct ls_ctl_node *n, const char *name)
{
    const char *of_member =
        ls_rotation_member_value(name, ls_ctl_json_get(n->status, "wsrep_local_state_comment"));

    return of_member != NULL ? of_member : ls_ctl_json_get(n->status, name);
}

int64_t ls_ctl_status_number(const struct ls_ctl_node *n, const char *name, int64_t fallback)
{
    return ls_ctl_json_number(n->status, name, fallback);
}

bool ls_ctl_status_is(const struct ls_ctl_node *n, const char *name, const char *value)
{
    return strcasecmp(ls_ctl_status(n, name), value) == 0;
}

json_t *ls_ctl_status_json(const struct ls_ctl_node *n, const char *name)
{
    return json_loads(ls_ctl_status(n, name), 0, NULL);
}

const char *ls_ctl_variable(const struct ls_ctl_node *n, const char *name)
{
    return ls_ctl_json_get(n->variables, name);
}

char *ls_ctl_provider_option(const struct ls_ctl_node *n, const char *name)
{
    const char *text = ls_ctl_variable(n, "wsrep_provider_options");
    size_t size = strlen(name);

    /* Providers print "name = value; ", and a value may be empty. */
    for (const char *end; *text != '\0'; text = end + (*end != '\0')) {
        text += strspn(text, " ");
        for (end = text; *end != '\0' && *end != ';'; end++) {
            end += *end == '\\' && end[1] != '\0';
        }
        if (strncmp(text, name, size) == 0 && strncmp(text + size, " =", 2) == 0) {
            text += size + 2;
            text += *text == ' ';
            return ls_ctl_format("%.*s", (int)(end - text), text);
        }
    }
    return NULL;
}

bool ls_ctl_provider_option_is_on(const struct ls_ctl_node *n, const char *name)
{
    LS_AUTO char *text = ls_ctl_provider_option(n, name);
    bool on = false;

    return text != NULL && ls_option_parse_bool(text, &on) && on;
}

bool ls_ctl_set_provider_option(struct ls_ctl_node *n, const char *name, const char *value)
{
    LS_AUTO char *variable = ls_ctl_format("wsrep_provider_%s", name);
    char number[LS_OPTION_NUMBER_SIZE];
    bool ok;

    for (char *dot = variable; (dot = strchr(dot, '.')) != NULL;) {
        *dot = '_';
    }
    if (json_object_get(n->variables, variable) == NULL) {
        ok = ls_ctl_exec(n, "SET GLOBAL wsrep_provider_options = '%s=%s'", name, value);
    } else if (ls_provider_option_as_number(name, value, number)) {
        ok = ls_ctl_exec(n, "SET GLOBAL `%s` = %s", variable, number);
    } else {
        ok = ls_ctl_exec(n, "SET GLOBAL `%s` = '%s'", variable, value);
    }
    return ok;
}

bool ls_ctl_request(struct ls_ctl_node *n, const char *name, const char *value, int64_t more_us)
{
    n->timeout_us += more_us;
    bool ok = ls_ctl_set_provider_option(n, name, value);
    n->timeout_us -= more_us;
    return ok;
}

bool ls_ctl_provider_refused(const struct ls_ctl_node *n)
{
    return n->error_number == ER_WRONG_ARGUMENTS || n->error_number == ER_WRONG_VALUE_FOR_VAR;
}

bool ls_ctl_is_local(const struct ls_ctl_node *n)
{
    return strchr(n->address, '/') != NULL;
}

bool ls_ctl_is_configured(const struct ls_ctl_node *n)
{
    LS_AUTO char *socket = ls_ctl_server_setting("socket");

    return strcmp(n->address, socket != NULL ? socket : MARIADB_UNIX_ADDR) == 0;
}

bool ls_ctl_has_status(const struct ls_ctl_node *n)
{
    return n->mysql != NULL || n->without_sql;
}

bool ls_ctl_has_quorum(const struct ls_ctl_node *n)
{
    return ls_ctl_has_status(n) && ls_ctl_status_is(n, "wsrep_cluster_status", "Primary") &&
           !ls_ctl_status_is(n, "lockstep_majority_heard", "OFF");
}

bool ls_ctl_has_left(const struct ls_ctl_node *n)
{
    return n->mysql != NULL && ls_ctl_status_is(n, "wsrep_cluster_status", "Disconnected");
}

bool ls_ctl_is_synced(const struct ls_ctl_node *n)
{
    return n->mysql != NULL && ls_ctl_status_is(n, "wsrep_cluster_status", "Primary") &&
           ls_ctl_status_is(n, "wsrep_local_state_comment", "Synced") &&
           ls_ctl_status_is(n, "wsrep_ready", "ON");
}
