/* See public_session.h. */
#include "plugin/provider/mariadb/server/session/public_session.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/client_text.h"
#include "plugin/provider/mariadb/server/session/variable_list.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"
#include "plugin/server/constants.h"
#include "plugin/sql/command.h"
#include "plugin/sql/rewrite.h"

#include "wsrep/base/alloc.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define QUERY_SIZE (4 * LS_TABLE_NAME_SIZE + 256)

/* The queries read alike in every sql_mode, and their results in every character set. */
static const char identity[] = "SET STATEMENT wsrep_sync_wait = 0 FOR "
                               "SELECT CAST(CONVERT(@@wsrep_on + 0 USING latin1) AS BINARY), "
                               "CAST(CONVERT(@@max_statement_time USING latin1) AS BINARY) LIMIT 1";
/* Not every series has each of these. */
static const char variables[] =
    "SET STATEMENT wsrep_sync_wait = 0, sql_big_selects = 1 FOR "
    "SELECT CAST(LOWER(VARIABLE_NAME) AS BINARY), CAST(VARIABLE_VALUE AS BINARY) "
    "FROM information_schema.SESSION_VARIABLES WHERE VARIABLE_NAME IN ("
    "_latin1'ALTER_ALGORITHM', _latin1'CHARACTER_SET_COLLATIONS', _latin1'DEFAULT_STORAGE_ENGINE', "
    "_latin1'ENFORCE_STORAGE_ENGINE', _latin1'INNODB_STRICT_MODE', _latin1'OLD_MODE', "
    "_latin1'OLD_PASSWORDS', _latin1'SECURE_TIMESTAMP', _latin1'TIMESTAMP', _latin1'TIME_ZONE'";
static const char after_variables[] = ") LIMIT 1000000";

static thread_local struct ls_public_session session;
static thread_local bool is_open;

/* A nested statement closes the session's tables and releases its locks when it ends. The server
 * has neither when it orders one of these. */
static bool holds_nothing(const struct ls_statement *st)
{
    if (ls_server_holds_table_locks()) {
        return false;
    }
    switch (st->target) {
    case LS_ON_TABLE:
    case LS_ON_INDEX:
    case LS_ON_DATABASE:
    case LS_ON_USER:
    case LS_ON_ROLE:
        return true;
    case LS_ON_SEQUENCE:
        return st->verb != LS_VERB_ALTER;
    case LS_ON_LOGIN:
        return ls_command_only_sets_passwords(st);
    default:
        return st->verb == LS_VERB_GRANT || st->verb == LS_VERB_REVOKE;
    }
}

bool ls_public_session_holds_no_lock(void)
{
    size_t len = 0;
    char *text = ls_client_text(&len);
    const struct ls_statement st = ls_statement_of(text != NULL ? text : "", len);
    const bool is_free = holds_nothing(&st);

    free(text);
    return is_free;
}

/* The SQL service makes a session of its own, without wsrep_on, if this one has locked a table. */
static void take_identity(void *ctx, const struct ls_own_row *row)
{
    if (row->count == 2 && row->values[0] != NULL && row->values[1] != NULL) {
        session.was_queried = strtoul(row->values[0], NULL, 10) != 0;
        session.has_time_limit = strtod(row->values[1], NULL) > 0;
    }
}

static void take_variable(void *ctx, const struct ls_own_row *row)
{
    if (row->count == 2 && row->values[0] != NULL) {
        session.variables =
            ls_resize(session.variables, (session.variable_count + 1) * sizeof(*session.variables));
        session.variables[session.variable_count++] = (struct ls_public_variable){
            ls_strdup(row->values[0]), ls_strdup(row->values[1] != NULL ? row->values[1] : "")};
    }
}

/* Appends the name as an identifier in the character set of the client. */
static char *quote(char *out, const char *name)
{
    char converted[LS_TABLE_NAME_SIZE];
    unsigned errors = 0;

    if (session.charset == NULL || ls_symbols.convert == NULL || ls_symbols.utf8mb3 == NULL) {
        return ls_sql_quote(out, name, strlen(name));
    }
    const unsigned len = ls_symbols.convert(converted, sizeof(converted), session.charset, name,
                                            (unsigned)strlen(name), ls_symbols.utf8mb3, &errors);
    return ls_sql_quote(out, converted, len);
}

/* Any statement that shows a table would wait for the lock of an ordinary one. This one takes no
 * lock, and fails either way: the server looks for the name before it checks the columns. */
static bool is_temporary(const struct ls_table_name *n)
{
    char query[QUERY_SIZE];
    char *at = stpcpy(query, "CREATE TEMPORARY TABLE ");

    at = quote(stpcpy(quote(at, n->db), "."), n->table);
    (void)stpcpy(at, " (a INT, a INT) ENGINE=InnoDB");
    return ls_own_session_query_here(query, NULL, NULL) == LS_ER_TABLE_EXISTS_ERROR;
}

static void find_temporary(const wsrep_key_t *keys, size_t count)
{
    for (const wsrep_key_t *k = keys; k < keys + count; k++) {
        struct ls_table_name n;

        if (k->key_parts_num < 2 || k->key_parts[0].len == 0 || k->key_parts[1].len == 0) {
            continue;
        }
        snprintf(n.db, sizeof(n.db), "%.*s", (int)k->key_parts[0].len,
                 (const char *)k->key_parts[0].ptr);
        snprintf(n.table, sizeof(n.table), "%.*s", (int)k->key_parts[1].len,
                 (const char *)k->key_parts[1].ptr);
        if (is_temporary(&n)) {
            session.temporary =
                ls_resize(session.temporary, (session.temporary_count + 1) * sizeof(n));
            session.temporary[session.temporary_count++] = n;
        }
    }
    /* A temporary table may have begun a transaction. And a replica's thread notes any error until
     * its next statement. */
    (void)ls_own_session_query_here(
        ls_server_autocommit_is_off() ? "COMMIT AND NO CHAIN NO RELEASE" : "DO 0", NULL, NULL);
}

static void query(const struct ls_statement *st, const wsrep_key_t *keys, size_t count)
{
    session.error = ls_own_session_query_here(identity, take_identity, NULL);
    if (session.error == LS_ER_STATEMENT_TIMEOUT) { /* it was due meanwhile */
        session.error = ls_own_session_query_here(identity, take_identity, NULL);
    }
    if (!session.was_queried) {
        return;
    }
    if (session.command == LS_COMMAND_RENAME_TABLE || session.command == LS_COMMAND_ALTER_TABLE ||
        (st->verb == LS_VERB_DROP && st->target == LS_ON_SEQUENCE)) {
        find_temporary(keys, count);
    }
    if (ls_command_takes_settings(st) || ls_command_recreates(st) || st->target == LS_ON_DATABASE ||
        ls_command_may_choose_plugin(st)) {
        struct ls_variables of_plugins = ls_settings_reach_plugins(session.command)
                                             ? ls_variables_list_plugins()
                                             : (struct ls_variables){};
        struct ls_edit text = {};

        ls_edit_append(&text, variables, strlen(variables));
        ls_variables_append_names(&text, ls_variables_list(), LS_SETTINGS_OF_SESSION);
        ls_variables_append_names(&text, &of_plugins, LS_SETTINGS_OF_SESSION);
        ls_variables_free(&of_plugins);
        ls_edit_append(&text, after_variables, strlen(after_variables));
        session.error = ls_own_session_query_here(text.text, take_variable, NULL);
        free(text.text);
    }
}

void ls_public_session_begin(const struct ls_statement *st, unsigned collation,
                             const wsrep_key_t *keys, size_t count)
{
    if (ls_server_connection() == NULL) {
        return;
    }
    session = (struct ls_public_session){
        .command = ls_command_of(st),
        .creates_sequence = st->verb == LS_VERB_CREATE && st->target == LS_ON_SEQUENCE,
        .charset =
            ls_symbols.charset != NULL && collation != 0 ? ls_symbols.charset(collation, 0) : NULL};
    session.text.str = ls_client_text(&session.text.length);
    if (ls_symbols.sql != NULL && holds_nothing(st)) {
        query(st, keys, count);
    }
    is_open = true;
}

void ls_public_session_end(void)
{
    for (size_t i = 0; i < session.variable_count; i++) {
        free(session.variables[i].name);
        free(session.variables[i].value);
    }
    free(session.variables);
    free(session.temporary);
    free((void *)session.text.str);
    session = (struct ls_public_session){};
    is_open = false;
}

bool ls_public_session_is_being_read(void)
{
    return session.was_queried && !is_open;
}

const struct ls_public_session *ls_public_session(void)
{
    return is_open ? &session : NULL;
}

const char *ls_public_session_value(const char *name)
{
    for (size_t i = 0; i < session.variable_count; i++) {
        const struct ls_public_variable *v = &session.variables[i];

        if (strcmp(v->name, name) == 0) {
            return v->value;
        }
    }
    return NULL;
}

bool ls_public_session_is_temporary(const char *db, const char *table)
{
    for (size_t i = 0; i < session.temporary_count; i++) {
        if (strcmp(session.temporary[i].db, db) == 0 &&
            strcmp(session.temporary[i].table, table) == 0) {
            return true;
        }
    }
    return false;
}
