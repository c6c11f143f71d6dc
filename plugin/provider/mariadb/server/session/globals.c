/* See globals.h. */
#include "plugin/provider/mariadb/server/session/globals.h"

#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/durability/recover.h"

#include "gcomm/options/typed_value.h"
#include "plugin/server/constants.h"
#include "plugin/settings/rules.h"
#include "plugin/settings/server_help.h"
#include "plugin/settings/start_file.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/options.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <limits.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- setting variables ---- */

constexpr size_t STATEMENT_SIZE = 4400;
constexpr size_t NAME_SIZE = 96;

/* The server reads the value of each variable whose name passes. Those of replication take locks,
 * and crash it while it starts. */
static const char list_query[] =
    "SELECT LOWER(variable_name), global_value, variable_type = 'VARCHAR', "
    "variable_scope = 'SESSION' OR variable_name = 'REQUIRE_SECURE_TRANSPORT' "
    "FROM information_schema.system_variables WHERE variable_name NOT RLIKE "
    "'^(GTID_|MAX_RELAY_LOG_SIZE|REPLICATE_|RPL_|SLAVE_|SQL_SLAVE_|"
    "WSREP_(?!LOG_CONFLICTS|MAX_WS_|SLAVE_THREADS|SYNC_WAIT))' AND variable_scope <> 'SESSION "
    "ONLY'";

enum { NAME, VALUE, IS_TEXT, IS_AT_LOGIN, COLUMNS };

/* A later server may have a variable for a file whose name matches a pattern of the rules. */
static void take_variable(void *values, const struct ls_own_row *row)
{
    char *const *text = row->values;

    if (row->count == COLUMNS && text[VALUE] != NULL && ls_shared_is_allowed(text[NAME]) &&
        (text[IS_TEXT][0] == '0' || ls_shared_is_text(text[NAME]))) {
        json_object_set_new(values, text[NAME], json_string(text[VALUE]));
    }
}

unsigned ls_globals_read(struct ls_own_session *s, json_t *values)
{
    return ls_own_session_query(s, list_query, take_variable, values);
}

static void take_login_variable(void *values, const struct ls_own_row *row)
{
    if (row->count == COLUMNS && row->values[IS_AT_LOGIN][0] == '1') {
        take_variable(values, row);
    }
}

unsigned ls_globals_read_for_logins(struct ls_own_session *s, json_t *values)
{
    return ls_own_session_query(s, list_query, take_login_variable, values);
}

__attribute__((format(printf, 3, 4))) static unsigned
execute(struct ls_own_session *s, struct ls_error *err, const char *fmt, ...)
{
    char text[STATEMENT_SIZE];
    va_list args;

    va_start(args, fmt);
    vsnprintf(text, sizeof(text), fmt, args);
    va_end(args);
    const unsigned error = ls_own_session_query(s, text, NULL, NULL);
    if (error != 0) {
        (void)ls_error_set(err, LS_E_INVAL, "%s (error %u)", ls_symbols.sql->error_text(s->client),
                           error);
    }
    return error;
}

/* MariaDB 11 has a typed variable for each option, and then refuses wsrep_provider_options. */
static unsigned set_option(struct ls_own_session *s, const char *name, const char *value,
                           struct ls_error *err)
{
    char variable[NAME_SIZE], number[LS_OPTION_NUMBER_SIZE];

    snprintf(variable, sizeof(variable), "wsrep_provider_%s", name);
    for (char *dot = variable; (dot = strchr(dot, '.')) != NULL;) {
        *dot = '_';
    }
    const unsigned error = ls_provider_option_as_number(name, value, number)
                               ? execute(s, err, "SET GLOBAL %s = %s", variable, number)
                               : execute(s, err, "SET GLOBAL %s = '%s'", variable, value);
    return error != LS_ER_UNKNOWN_SYSTEM_VARIABLE
               ? error
               : execute(s, err, "SET GLOBAL wsrep_provider_options = '%s=%s'", name, value);
}

static void take_value(void *out, const struct ls_own_row *row)
{
    snprintf(out, NAME_SIZE, "%s", row->values[0] != NULL ? row->values[0] : "");
}

unsigned ls_globals_set(struct ls_own_session *s, const char *name, const char *value,
                        struct ls_error *err)
{
    char query[2 * NAME_SIZE], taken[NAME_SIZE] = "";

    if (ls_shared_is_option(name)) {
        return set_option(s, name, value, err);
    }
    bool on = false;
    if (strcmp(name, LS_SHARED_NEEDS_TLS) == 0 && ls_option_parse_bool(value, &on) && on &&
        ls_own_session_query(s, "SELECT @@have_ssl", take_value, taken) == 0 &&
        strcmp(taken, "YES") != 0) {
        (void)ls_error_set(err, LS_E_INVAL, "this server has no certificate for clients");
        return LS_ER_UNKNOWN_ERROR;
    }
    if (!ls_shared_is_number(value)) {
        return execute(s, err, "SET GLOBAL %s = '%s'", name, value);
    }
    /* Otherwise the server cuts any number to its range. */
    unsigned error = execute(s, err, "SET sql_mode = 'STRICT_ALL_TABLES'");
    error = error != 0 ? error : execute(s, err, "SET GLOBAL %s = %s", name, value);
    snprintf(query, sizeof(query), "SELECT @@GLOBAL.%s", name);
    if (error == 0 && ls_own_session_query(s, query, take_value, taken) == 0 &&
        ls_shared_is_number(taken) && !ls_shared_is_same(name, value, taken)) {
        (void)ls_error_set(err, LS_E_INVAL, "the server has made it %s", taken);
        error = LS_ER_UNKNOWN_ERROR;
    }
    return error;
}

/* ---- the expiry of binary logs ---- */

/* 31 years. The server takes no such value, so any SET GLOBAL meanwhile shows, also one of 0. */
constexpr unsigned long SUSPENDED_S = 1000000000;

static _Atomic unsigned long own_s; /* 0: it is not suspended */

void ls_binlog_expiry_suspend(void)
{
    const struct ls_symbols *s = &ls_symbols;

    if (s->binlog_expiry != NULL && s->has_binlog != NULL && *s->has_binlog && own_s == 0 &&
        *s->binlog_expiry != 0) {
        own_s = *s->binlog_expiry;
        *s->binlog_expiry = SUSPENDED_S;
    }
}

bool ls_binlog_expiry_is_suspended(void)
{
    return own_s != 0;
}

void ls_binlog_expiry_correct(json_t *values)
{
    if (own_s != 0) {
        json_object_set_new(values, "binlog_expire_logs_seconds",
                            json_sprintf("%lu", atomic_load(&own_s)));
    }
}

static void note_count(void *is_some, const struct ls_own_row *row)
{
    *(bool *)is_some = row->values[0] != NULL && row->values[0][0] != '0';
}

/* PURGE would ignore that setting of MariaDB 11.4, so the next rotation must do the work then. */
static bool waits_for_replicas(struct ls_own_session *s)
{
    bool waits = false;

    (void)ls_own_session_query(s, "SELECT @@slave_connections_needed_for_purge", note_count,
                               &waits);
    return waits;
}

/* The session's own clock is not set. */
static void purge(struct ls_own_session *s, unsigned long seconds)
{
    char text[96];

    snprintf(text, sizeof(text), "PURGE BINARY LOGS BEFORE FROM_UNIXTIME(%" PRId64 ")",
             ls_clock_wall_ms() / 1000 - (int64_t)seconds);
    const unsigned error = ls_own_session_query(s, text, NULL, NULL);
    if (error != 0) {
        ls_info("Expired binary logs stay until the next rotation (error %u)", error);
    }
}

void ls_binlog_expiry_resume(struct ls_own_session *s)
{
    if (own_s == 0) {
        return;
    }
    if (*ls_symbols.binlog_expiry == SUSPENDED_S) {
        *ls_symbols.binlog_expiry = own_s;
    }
    const unsigned long seconds = *ls_symbols.binlog_expiry;
    if (s != NULL && seconds != 0 && !waits_for_replicas(s)) {
        purge(s, seconds);
    }
    own_s = 0;
}

/* ---- the values of the option files ---- */

constexpr size_t OUTPUT_MAX = 4 << 20;

static bool has_ended(const char *output)
{
    return false;
}

/* The child touches none of this server's files. It then fails on the options of plugins that only
 * mysql.plugin names, but has printed the values by then. */
json_t *ls_file_values_read(const char *dir, const char *without)
{
    static const char *const options[] = {"--help", "--verbose", "--skip-log-bin",
                                          "--datadir=/nonexistent"};
    char output[PATH_MAX], *text = NULL;
    const struct ls_recover_job job = {
        options, sizeof(options) / sizeof(options[0]), "/dev/null", output, has_ended, without};
    size_t size;

    snprintf(output, sizeof(output), "%s/lockstep-options.txt", dir);
    json_t *values = ls_recover_run(&job) >= 0 &&
                             ls_file_read_small(output, OUTPUT_MAX, &text, &size, NULL) == LS_OK
                         ? ls_server_help_values(text)
                         : NULL;
    (void)ls_file_unlink(output, NULL);
    free(text);
    return values;
}

/* The server derives two values only when it starts: a limit of InnoDB that no option gives, and
 * the collation that character_set_collations puts in place of a character set's general one. */
static bool is_derived(const json_t *values, const char *name, const char *value)
{
    const char *mapped = json_string_value(json_object_get(values, "character-set-collations"));
    const char *rest = value + strcspn(value, "_");
    char key[NAME_SIZE];

    snprintf(key, sizeof(key), "%.*s=", (int)(rest - value), value);
    if (strcmp(name, "collation_server") == 0) {
        return strcmp(rest, "_general_ci") == 0 && mapped != NULL && strstr(mapped, key) != NULL;
    }
    return strcmp(name, "innodb_io_capacity_max") == 0 && strtoull(value, NULL, 10) >= UINT_MAX;
}

const char *ls_file_value(const json_t *values, const char *name)
{
    char option[NAME_SIZE];

    snprintf(option, sizeof(option), "%s", ls_shared_argument_name(name));
    for (char *at = option; (at = strchr(at, '_')) != NULL;) {
        *at = '-';
    }
    const char *value = json_string_value(json_object_get(values, option));
    if (value == NULL || is_derived(values, name, value)) {
        return NULL;
    }
    if (value[0] == '\0') {
        return strcmp(name, "time_zone") == 0         ? "SYSTEM"
               : strcmp(name, "optimizer_trace") == 0 ? "enabled=off"
                                                      : value;
    }
    return strcmp(value, "TRUE") == 0 ? "ON" : strcmp(value, "FALSE") == 0 ? "OFF" : value;
}
