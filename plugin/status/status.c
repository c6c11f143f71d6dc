/* SHOW STATUS LIKE 'lockstep%': what the provider in this server knows beyond Galera's variables.
 */
#include "plugin/status/crashed.h"
#include "plugin/status/endpoint.h"
#include "plugin/status/guard.h"
#include "plugin/status/provider.h"
#include "plugin/status/reader.h"
#include "plugin/status/symbols.h"

#include "plugin/health/token.h"
#include "plugin/problems/public.h"
#include "plugin/records/activity.h"
#include "wsrep/base/disabled.h"

#include <dlfcn.h>
#include <my_global.h>
#include <my_sys.h>
#include <mysql/plugin.h>
#include <mysql_version.h>
#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>

#undef bool /* my_global.h redefines it in C, to cause an error */

/* The server exports these functions of its plugin interface. The headers would call them through
 * tables that only libmysqlservices.a declares, and not every distribution ships that. */
#undef thd_calloc
#undef thd_strdup
#undef my_printf_error
void *thd_calloc(MYSQL_THD thd, size_t size);
char *thd_strdup(MYSQL_THD thd, const char *text);
void my_printf_error(unsigned number, const char *format, unsigned long flags, ...);

constexpr size_t NAME_SIZE = 128;
#define ROWS_MAX (2 * LOCKSTEP_STATUS_VARS + 3 * LOCKSTEP_ROWS_MAX + LS_LOG_ROWS_MAX)

/* The rows that one statement shows. They and their texts are in the statement's memory. */
struct list {
    MYSQL_THD thd;
    struct st_mysql_show_var *next, *end;
    bool shows_names; /* of databases, tables and accounts, and key values */
};

static void add_list_row(void *ctx, const char *name, const char *value)
{
    struct list *l = ctx;
    char full_name[NAME_SIZE];

    snprintf(full_name, sizeof(full_name), "lockstep_%s", name);
    char *hidden = l->shows_names ? NULL : ls_public_value(full_name, value);
    struct st_mysql_show_var row = {thd_strdup(l->thd, name),
                                    thd_strdup(l->thd, hidden != NULL ? hidden : value), SHOW_CHAR};
    free(hidden);
    if (l->next < l->end && row.name != NULL && row.value != NULL) {
        *l->next++ = row;
    }
}

/* The long lists would flood SHOW STATUS, and monitors that collect the global status would store
 * key values. So they appear only in a query of SESSION_STATUS. The activity takes time, and the
 * log may have rows, so a query must ask for those. */
static void add_long_lists(struct list *l)
{
    if (l->shows_names && reader_begins_with(l->thd, LS_ACTIVITY_COMMENT)) {
        status_each_row(LOCKSTEP_ROWS_ACTIVITY, add_list_row, l);
    } else if (reader_begins_with(l->thd, LS_LOG_COMMENT) && reader_may_see_log(l->thd)) {
        status_each_row(LOCKSTEP_ROWS_LOG, add_list_row, l);
    } else {
        status_each_row(LOCKSTEP_ROWS_EVENTS, add_list_row, l);
        status_each_row(l->shows_names ? LOCKSTEP_ROWS_CONFLICT_KEYS : LOCKSTEP_ROWS_CONFLICTS,
                        add_list_row, l);
    }
}

static struct endpoint_options endpoint;

/* Links send the token to this port, so only an account that sees the names anyway may name it. */
static void note_daemon(MYSQL_THD reader)
{
    const unsigned port = endpoint.port == 0 ? reader_health_port(reader) : 0;

    if (port != 0 && reader_may_see_names(reader)) {
        (void)status_announce_health_port(port);
    }
}

/* The server may load the provider later than the plugin, or change it: looked for each time. */
static int show_all(MYSQL_THD thd, struct st_mysql_show_var *var, void *buf,
                    struct system_status_var *totals, enum enum_var_type scope)
{
    static struct st_mysql_show_var no_rows[1];
    MYSQL_THD reader = reader_connection();
    MYSQL_THD owner = reader != NULL ? reader : thd;
    struct st_mysql_show_var *rows =
        owner != NULL ? thd_calloc(owner, (ROWS_MAX + 1) * sizeof(*rows)) : NULL;
    char proxies[LS_HEALTH_PROXIES_SIZE];

    (void)buf;
    (void)totals;
    if (reader != NULL && reader_asks_for_proxy(reader, proxies, sizeof(proxies))) {
        status_note_proxy_check(proxies);
    }
    if (reader != NULL) {
        note_daemon(reader);
    }
    if (rows != NULL) {
        struct list list = {owner, rows, rows + ROWS_MAX, reader_may_see_names(owner)};

        status_each_value(add_list_row, &list);
        status_each_further_value(add_list_row, &list);
        status_each_row(LOCKSTEP_ROWS_MEMBERS, add_list_row, &list);
        if (thd == reader && scope != SHOW_OPT_GLOBAL && !reader_shows_status(thd)) {
            add_long_lists(&list);
        }
    }
    endpoint_announce();
    var->type = SHOW_ARRAY;
    var->value = rows != NULL ? rows : no_rows;
    return 0;
}

static struct st_mysql_show_var vars[] = {
    {"lockstep", (void *)show_all, SHOW_FUNC},
    {NULL, NULL, SHOW_UNDEF},
};

/* ---- the health endpoint ---- */

static char *health_listen, *health_disabled_file, *health_token_file;
static MYSQL_SYSVAR_UINT(health_port, endpoint.port, PLUGIN_VAR_RQCMDARG | PLUGIN_VAR_READONLY,
                         "HTTP port of the health endpoint; 0 turns the endpoint off", NULL, NULL,
                         0, 0, 65535, 1);
static MYSQL_SYSVAR_UINT(health_agent_port, endpoint.agent_port,
                         PLUGIN_VAR_RQCMDARG | PLUGIN_VAR_READONLY,
                         "Port for HAProxy's agent-check; 0 turns it off", NULL, NULL, 0, 0, 65535,
                         1);
static MYSQL_SYSVAR_STR(health_listen, health_listen, PLUGIN_VAR_RQCMDARG | PLUGIN_VAR_READONLY,
                        "Address that the health endpoint listens on; empty for all", NULL, NULL,
                        "");
static MYSQL_SYSVAR_STR(health_disabled_file, health_disabled_file,
                        PLUGIN_VAR_RQCMDARG | PLUGIN_VAR_READONLY,
                        "Report the node as down while this file exists", NULL, NULL,
                        LS_DISABLED_FILE);
static MYSQL_SYSVAR_STR(health_token_file, health_token_file,
                        PLUGIN_VAR_RQCMDARG | PLUGIN_VAR_READONLY,
                        "File with the token for which the health endpoint shows names of tables "
                        "and accounts",
                        NULL, NULL, LS_HEALTH_TOKEN_FILE);
static MYSQL_SYSVAR_DOUBLE(
    health_timeout, endpoint.timeout_s, PLUGIN_VAR_RQCMDARG | PLUGIN_VAR_READONLY,
    "Report the node as down if its status takes longer than this many seconds", NULL, NULL, 1, 0.1,
    60, 0);
static MYSQL_SYSVAR_BOOL(health_available_when_donor, endpoint.available_when_donor,
                         PLUGIN_VAR_OPCMDARG | PLUGIN_VAR_READONLY,
                         "Report a donor or desynced node as up", NULL, NULL, 0);
static MYSQL_SYSVAR_BOOL(health_available_when_read_only, endpoint.available_when_read_only,
                         PLUGIN_VAR_OPCMDARG | PLUGIN_VAR_READONLY,
                         "Report a node with read_only as up", NULL, NULL, 0);
static MYSQL_SYSVAR_ULONGLONG(
    health_max_lag, endpoint.max_lag, PLUGIN_VAR_RQCMDARG | PLUGIN_VAR_READONLY,
    "Report the node as down with more write-sets than this in the receive queue; 0 for no limit",
    NULL, NULL, 0, 0, INT64_MAX, 1);

static struct st_mysql_sys_var *settings[] = {
    MYSQL_SYSVAR(health_port),
    MYSQL_SYSVAR(health_agent_port),
    MYSQL_SYSVAR(health_listen),
    MYSQL_SYSVAR(health_disabled_file),
    MYSQL_SYSVAR(health_token_file),
    MYSQL_SYSVAR(health_timeout),
    MYSQL_SYSVAR(health_available_when_donor),
    MYSQL_SYSVAR(health_available_when_read_only),
    MYSQL_SYSVAR(health_max_lag),
    NULL,
};

static int start(void *unused)
{
    char why[600] = "";

    (void)unused;
    if (crashed_lacks_commits()) {
        my_printf_error(ER_UNKNOWN_ERROR,
                        "lockstep_status: this Lockstep node has crashed, and now runs without "
                        "replication. Its database may lack acknowledged commits that only the "
                        "write-set log has. Before any client writes, stop the server, turn "
                        "wsrep_on and wsrep_provider on again, and run 'lockstepctl standalone'",
                        ME_ERROR_LOG_ONLY);
    }
    endpoint.listen = health_listen;
    endpoint.disabled_file = health_disabled_file;
    endpoint.token_file = health_token_file;
    if (!endpoint_start(&endpoint, why, sizeof(why))) {
        my_printf_error(ER_UNKNOWN_ERROR,
                        "lockstep_status: cannot start the health endpoint%s: %s. The status "
                        "variables work. Fix the cause, and restart the server",
                        ME_ERROR_LOG_ONLY, endpoint.port != 0 ? "'s agent-check" : "", why);
    }
    return 0;
}

static int stop(void *unused)
{
    (void)unused;
    endpoint_stop();
    return 0;
}

static struct st_mysql_daemon daemon_info = {MYSQL_DAEMON_INTERFACE_VERSION};

/* A server takes a daemon plugin of its very own version only, and would be without this one after
 * each update. What is used here is public and the same throughout a series (10.11), so there the
 * plugin has the version of the server that loads it. That is read from a built-in storage engine,
 * because the option --version overwrites server_version. */
static __attribute__((constructor)) void take_server_version(void)
{
    const struct st_maria_plugin *const *built_in = dlsym(RTLD_DEFAULT, SYMBOL_BUILT_IN_PLUGINS);

    for (; built_in != NULL && *built_in != NULL; built_in++) {
        const struct st_mysql_storage_engine *engine = (*built_in)->info;

        if ((*built_in)->type == MYSQL_STORAGE_ENGINE_PLUGIN && engine != NULL &&
            (engine->interface_version >> 8) / 100 == MYSQL_VERSION_ID / 100) {
            daemon_info.interface_version = engine->interface_version;
            return;
        }
    }
}

maria_declare_plugin(lockstep_status){
    MYSQL_DAEMON_PLUGIN,
    &daemon_info,
    "lockstep",
    "Lockstep project",
    "Status of the Lockstep provider",
    PLUGIN_LICENSE_GPL,
    start,
    stop,
    LS_VERSION_MAJOR << 8 | LS_VERSION_MINOR,
    vars,
    settings,
    LS_VERSION,
    MariaDB_PLUGIN_MATURITY_STABLE, /* or a server with plugin_maturity=stable would refuse it */
},
    {
        MYSQL_AUDIT_PLUGIN,
        &guard_info,
        "lockstep_guard",
        "Lockstep project",
        "Lets Lockstep load dumps, and without patches refuse unsafe writes",
        PLUGIN_LICENSE_GPL,
        guard_start,
        guard_stop,
        LS_VERSION_MAJOR << 8 | LS_VERSION_MINOR,
        NULL,
        NULL,
        LS_VERSION,
        MariaDB_PLUGIN_MATURITY_STABLE,
    } maria_declare_plugin_end;
