/* See globals.h. */
#include "plugin/provider/mariadb/server/session/globals.h"

#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "gcomm/options/typed_value.h"
#include "plugin/server/constants.h"
#include "plugin/settings/rules.h"
#include "wsrep/base/options.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define STATEMENT_SIZE 4400
#define NAME_SIZE 96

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
