/* Reads the statement's command, whose name the server's Com_ counters have, and some variables. */
#include "plugin/provider/mariadb/server/session/session.h"

#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/mirror_facts.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/server/constants.h"
#include "plugin/sql/statement.h"

#include <limits.h>
#include <math.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ANY_ALGORITHM ", ALGORITHM=DEFAULT" /* overrides an applier's alter_algorithm */
constexpr size_t COUNTER_SIZE =
    sizeof(unsigned long); /* the counters are an array by command; SELECT is 0 */

static const void *alter_algorithm, *time_zone, *wsrep_on, *sync_frm, *sync_binlog, *in_transaction;
static const void *timestamp, *secure_timestamp, *collations, *old_mode, *completion_type,
    *isolation;
static const void *default_engine, *enforced_engine, *old_passwords;
static const volatile char *global_tx_read_only, *global_wsrep_on, *skip_grant_tables;

static const struct {
    const char *name;
    enum ls_command command;
} commands[] = {
    {"create_table", LS_COMMAND_CREATE_TABLE},
    {"alter_table", LS_COMMAND_ALTER_TABLE},
    {"create_index", LS_COMMAND_ALTER_TABLE},
    {"drop_index", LS_COMMAND_ALTER_TABLE},
    {"optimize", LS_COMMAND_MAINTAIN},
    {"repair", LS_COMMAND_MAINTAIN},
    {"rename_table", LS_COMMAND_RENAME_TABLE},
    {"insert", LS_COMMAND_ROWS},
    {"insert_select", LS_COMMAND_ROWS},
    {"replace", LS_COMMAND_ROWS},
    {"replace_select", LS_COMMAND_ROWS},
    {"update", LS_COMMAND_ROWS},
    {"update_multi", LS_COMMAND_ROWS},
    {"delete", LS_COMMAND_ROWS},
    {"delete_multi", LS_COMMAND_ROWS},
    {"load", LS_COMMAND_ROWS},
    {"truncate", LS_COMMAND_TRUNCATE},
    {"drop_table", LS_COMMAND_PLAIN},
    {"analyze", LS_COMMAND_MAINTAIN},
    {"flush", LS_COMMAND_PLAIN},
    {"create_db", LS_COMMAND_PLAIN},
    {"alter_db", LS_COMMAND_PLAIN},
    {"drop_db", LS_COMMAND_PLAIN},
    {"rename_user", LS_COMMAND_RENAME_USER},
};

#define COMMAND_COUNT (sizeof(commands) / sizeof(commands[0]))
static uintptr_t numbers[COMMAND_COUNT]; /* this server's, for each of them */
static const char *const readers[] = {"select",       "update",        "update_multi",   "delete",
                                      "delete_multi", "insert_select", "replace_select", "ha_read"};
#define READER_COUNT (sizeof(readers) / sizeof(readers[0]))
static uintptr_t reader_numbers[READER_COUNT];
/* An expression of a stored program, as in IF, has no command. Its number is that of the counter
 * which follows those of all commands. */
static const char *const evaluators[] = {"set_option", "do", "call_procedure", "ha_read",
                                         "create_temporary_table"};
#define EVALUATOR_COUNT (sizeof(evaluators) / sizeof(evaluators[0]))
static uintptr_t evaluator_numbers[EVALUATOR_COUNT];
static uintptr_t flush_number, backup_number, lock_tables_number, create_sequence_number;

static const struct {
    const char *name;
    enum ls_session_action action;
} actions[] = {
    {"insert", LS_ACTION_INSERT},
    {"insert_select", LS_ACTION_INSERT},
    {"replace", LS_ACTION_REPLACE},
    {"replace_select", LS_ACTION_REPLACE},
    {"load", LS_ACTION_LOAD},
    {"alter_table", LS_ACTION_ALTER_TABLE},
    {"alter_procedure", LS_ACTION_ALTER_ROUTINE},
    {"alter_function", LS_ACTION_ALTER_ROUTINE},
    {"drop_sequence", LS_ACTION_DROP_SEQUENCE},
};
#define ACTION_COUNT (sizeof(actions) / sizeof(actions[0]))
static uintptr_t action_numbers[ACTION_COUNT];

static const void *find_variable(const char *name)
{
    return ls_symbols.find_variable != NULL ? ls_symbols.find_variable(name, strlen(name)) : NULL;
}

static uintptr_t counted_offsets[LS_COUNTED_KINDS];

/* 0: there is none of that name. */
static uintptr_t counter_offset(const char *name)
{
    const struct ls_server_status *s = ls_symbols.counters;

    while (s->name != NULL && strcmp(s->name, name) != 0) {
        s++;
    }
    return s->name != NULL ? s->offset : 0;
}

static uintptr_t number_of(const char *command)
{
    return (counter_offset(command) - counter_offset("select")) / COUNTER_SIZE;
}

/* The place of a boolean. Unlike value_of(), this needs no connection. */
static const volatile char *find_global(const void *variable)
{
    return variable != NULL && ls_symbols.global_slot != NULL
               ? (const volatile char *)ls_symbols.global_slot(variable, NULL, NULL)
               : NULL;
}

void ls_session_find(void)
{
    alter_algorithm = find_variable("alter_algorithm");
    time_zone = find_variable("time_zone");
    in_transaction = find_variable("in_transaction");
    wsrep_on = find_variable("wsrep_on");
    global_wsrep_on = find_global(wsrep_on);
    global_tx_read_only = find_global(find_variable("tx_read_only"));
    skip_grant_tables = find_global(find_variable("skip_grant_tables"));
    sync_frm = find_variable("sync_frm");
    sync_binlog = find_variable("sync_binlog");
    timestamp = find_variable("timestamp");
    secure_timestamp = find_variable("secure_timestamp");
    old_mode = find_variable("old_mode");
    completion_type = find_variable("completion_type");
    isolation = find_variable("tx_isolation");
    collations = find_variable("character_set_collations");
    default_engine = find_variable("default_storage_engine");
    old_passwords = find_variable("old_passwords");
    enforced_engine = find_variable("enforce_storage_engine");
    for (size_t i = 0; ls_symbols.counters != NULL && i < COMMAND_COUNT; i++) {
        numbers[i] = number_of(commands[i].name);
    }
    for (size_t i = 0; ls_symbols.counters != NULL && i < READER_COUNT; i++) {
        reader_numbers[i] = number_of(readers[i]);
    }
    for (size_t i = 0; ls_symbols.counters != NULL && i < EVALUATOR_COUNT; i++) {
        evaluator_numbers[i] = number_of(evaluators[i]);
    }
    for (size_t i = 0; ls_symbols.counters != NULL && i < ACTION_COUNT; i++) {
        action_numbers[i] = number_of(actions[i].name);
    }
    if (ls_symbols.counters != NULL) {
        counted_offsets[LS_COUNTED_BEGIN] = counter_offset("begin");
        counted_offsets[LS_COUNTED_COMMIT] = counter_offset("commit");
        counted_offsets[LS_COUNTED_ROLLBACK] = counter_offset("rollback");
        counted_offsets[LS_COUNTED_SAVEPOINT] = counter_offset("savepoint");
        counted_offsets[LS_COUNTED_SELECT] = counter_offset("select");
        counted_offsets[LS_COUNTED_SHOW_DEFINITION] = counter_offset("show_create_table");
        counted_offsets[LS_COUNTED_SHOW_TABLE_STATUS] = counter_offset("show_table_status");
        flush_number = number_of("flush");
        backup_number = number_of("backup");
        lock_tables_number = number_of("lock_tables");
        create_sequence_number = number_of("create_sequence");
    }
}

unsigned long ls_session_count(enum ls_counted statement)
{
    const char *counters = ls_connection_counters(ls_server_connection());
    unsigned long count = ULONG_MAX;

    if (counters != NULL && counted_offsets[statement] != 0) {
        memcpy(&count, counters + counted_offsets[statement], sizeof(count));
    }
    return count;
}

bool ls_session_shows_command(void)
{
    return ls_symbols.counters != NULL && ls_symbols.command_kind != NULL &&
           ls_symbols.status != NULL;
}

enum ls_command ls_session_command(void)
{
    void *connection = ls_server_connection();

    if (connection == NULL || !ls_session_shows_command()) {
        return ls_public_session() != NULL ? ls_public_session()->command : LS_COMMAND_UNKNOWN;
    }
    uintptr_t number = (uintptr_t)ls_symbols.command_kind(connection);
    for (size_t i = 0; i < COMMAND_COUNT; i++) {
        if (numbers[i] == number) {
            return commands[i].command;
        }
    }
    return LS_COMMAND_OTHER;
}

const char *ls_session_command_name(void)
{
    void *connection = ls_server_connection();

    if (connection == NULL || !ls_session_shows_command()) {
        return "";
    }
    const uintptr_t offset =
        counter_offset("select") + (uintptr_t)ls_symbols.command_kind(connection) * COUNTER_SIZE;
    const struct ls_server_status *s = ls_symbols.counters;
    while (s->name != NULL && s->offset != offset) {
        s++;
    }
    return s->name != NULL ? s->name : "";
}

bool ls_session_uses_grant_tables(void)
{
    return skip_grant_tables != NULL && *skip_grant_tables == 0;
}

/* Every series has the same number for it, so a node without patches knows this one command. */
static bool has_command(int number)
{
    void *connection = ls_symbols.command_kind != NULL ? ls_server_connection() : NULL;

    return connection != NULL && ls_symbols.command_kind(connection) == number;
}

bool ls_session_creates_table(void)
{
    return has_command(LS_SQLCOM_CREATE_TABLE);
}

bool ls_session_sets_variables(void)
{
    return has_command(LS_SQLCOM_SET_OPTION);
}

/* The number is then the one behind the last command. A series adds its commands at the end, and
 * none of those runs a stored procedure. */
bool ls_session_is_before_parsing(void)
{
    void *connection = ls_symbols.command_kind != NULL ? ls_server_connection() : NULL;

    return connection != NULL && ls_symbols.command_kind(connection) > LS_SQLCOM_BACKUP_LOCK;
}

bool ls_session_creates_sequence(void)
{
    if (ls_public_session() != NULL) {
        return ls_public_session()->creates_sequence;
    }
    return ls_session_command() == LS_COMMAND_OTHER &&
           (uintptr_t)ls_symbols.command_kind(ls_server_connection()) == create_sequence_number;
}

enum ls_session_action ls_session_action(void)
{
    void *connection = ls_symbols.command_kind != NULL ? ls_server_connection() : NULL;
    const uintptr_t number =
        connection != NULL ? (uintptr_t)ls_symbols.command_kind(connection) : 0;

    for (size_t i = 0; number != 0 && i < ACTION_COUNT; i++) {
        if (action_numbers[i] == number) {
            return actions[i].action;
        }
    }
    return LS_ACTION_OTHER;
}

bool ls_session_adds_rows(void)
{
    return ls_session_action() <= LS_ACTION_LOAD;
}

bool ls_session_reads_rows(void)
{
    void *connection = ls_server_connection();

    if (connection == NULL || ls_symbols.command_kind == NULL) {
        return connection != NULL;
    }
    const uintptr_t number = (uintptr_t)ls_symbols.command_kind(connection);
    for (size_t i = 0; i < READER_COUNT; i++) {
        if (reader_numbers[i] == number) {
            return true;
        }
    }
    return false;
}

bool ls_session_evaluates(void)
{
    void *connection = ls_symbols.command_kind != NULL ? ls_server_connection() : NULL;
    const uintptr_t number =
        connection != NULL ? (uintptr_t)ls_symbols.command_kind(connection) : 0;

    for (size_t i = 0; number != 0 && i < EVALUATOR_COUNT; i++) {
        if (evaluator_numbers[i] == number) {
            return true;
        }
    }
    return false;
}

bool ls_session_may_block_commits(void)
{
    void *connection = ls_server_connection();

    if (connection == NULL || ls_symbols.command_kind == NULL || flush_number == 0) {
        return false;
    }
    const uintptr_t number = (uintptr_t)ls_symbols.command_kind(connection);
    return number == flush_number || number == backup_number;
}

static bool is_command(const char *name)
{
    return ls_session_shows_command() && ls_server_connection() != NULL &&
           (uintptr_t)ls_symbols.command_kind(ls_server_connection()) == number_of(name);
}

bool ls_session_selects(void)
{
    return is_command("select");
}

bool ls_session_locks_tables(void)
{
    return lock_tables_number != 0 && ls_session_command() == LS_COMMAND_OTHER &&
           (uintptr_t)ls_symbols.command_kind(ls_server_connection()) == lock_tables_number;
}

bool ls_session_has_only_prepared(void)
{
    return is_command("prepare_sql");
}

bool ls_session_logs_only_rows(void)
{
    static const char *const names[] = {"insert_select", "replace_select", "load", "delete_multi"};
    bool found = false;

    if (ls_session_shows_command() && ls_session_command() == LS_COMMAND_ROWS) {
        const uintptr_t number = (uintptr_t)ls_symbols.command_kind(ls_server_connection());
        for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
            found = found || number == number_of(names[i]);
        }
    }
    return found;
}

unsigned ls_session_error(void)
{
    void *connection = ls_symbols.status != NULL ? ls_server_connection() : NULL;

    return connection != NULL ? (unsigned)ls_symbols.status(connection) : 0;
}

const struct ls_server_text *ls_session_text(void)
{
    void *connection = ls_symbols.query != NULL ? ls_server_connection() : NULL;
    const struct ls_server_text *text = connection != NULL ? ls_symbols.query(connection) : NULL;

    if (text == NULL && ls_public_session() != NULL) {
        text = &ls_public_session()->text;
    }
    return text != NULL && text->str != NULL ? text : NULL;
}

/* The process list copies the text under the connection's lock. */
void ls_session_release_text(const void *events, size_t size)
{
    const struct ls_server_text *text = ls_session_text();

    if (text != NULL && (uintptr_t)text->str - (uintptr_t)events <= size &&
        ls_symbols.lock != NULL && ls_symbols.unlock != NULL) {
        ls_symbols.lock(ls_server_connection());
        *(struct ls_server_text *)text = (struct ls_server_text){NULL, 0};
        ls_symbols.unlock(ls_server_connection());
    }
}

const void *ls_session_statement(void)
{
    const struct ls_server_text *text = ls_session_text();

    return text != NULL ? text->str : NULL;
}

char *ls_session_shared_text(void)
{
    const struct ls_server_text *text = ls_session_text();

    if (text == NULL || memchr(text->str, '\0', text->length) != NULL) {
        return NULL;
    }
    size_t len = ls_statement_shared_length(text->str, text->length);
    char *shared = len < text->length ? malloc(len + sizeof(ANY_ALGORITHM)) : NULL;
    if (shared != NULL) {
        memcpy(shared, text->str, len);
        memcpy(shared + len, ANY_ALGORITHM, sizeof(ANY_ALGORITHM));
    }
    return shared;
}

bool ls_session_may_have_changed_rows(const void *statement)
{
    void *connection = ls_symbols.changed_rows != NULL ? ls_server_connection() : NULL;

    return connection == NULL || statement == NULL || statement != ls_session_statement() ||
           ls_symbols.changed_rows(connection) != 0;
}

/* A name, or the place of a boolean. */
static const char *value_of(const void *variable, int scope)
{
    static const struct ls_server_text no_base = {"", 0};
    void *connection = ls_server_connection();

    if (variable == NULL || connection == NULL || ls_symbols.variable_value == NULL) {
        return NULL;
    }
    return ls_symbols.variable_value(variable, connection, scope, &no_base);
}

/* The session's value of a variable whose values are names. */
static const char *text_of(const void *variable, const char *name)
{
    return variable != NULL ? value_of(variable, LS_SHOW_OPT_SESSION)
                            : ls_public_session_value(name);
}

char *ls_session_replicates(void)
{
    return (char *)value_of(wsrep_on, LS_SHOW_OPT_SESSION);
}

bool ls_session_server_replicates(void)
{
    return global_wsrep_on != NULL && *global_wsrep_on != 0;
}

const char *ls_session_write_obstacle(void)
{
    if (global_wsrep_on == NULL && ls_mirror_facts.is_open) {
        return ls_mirror_facts.write_obstacle;
    }
    return global_wsrep_on != NULL && *global_wsrep_on == 0           ? "wsrep_on"
           : global_tx_read_only != NULL && *global_tx_read_only != 0 ? "tx_read_only"
                                                                      : NULL;
}

const volatile char *ls_session_sync_frm(void)
{
    return value_of(sync_frm, LS_SHOW_OPT_GLOBAL);
}

bool ls_session_syncs_binlog(void)
{
    const void *period = value_of(sync_binlog, LS_SHOW_OPT_GLOBAL);

    return period == NULL || *(const volatile unsigned *)period == 1;
}

bool ls_session_chains_commits(void)
{
    const char *value = value_of(completion_type, LS_SHOW_OPT_SESSION);

    return value == NULL || strcmp(value, "CHAIN") == 0;
}

bool ls_session_has_usual_isolation(void)
{
    static const char *const levels[] = {"READ-UNCOMMITTED", "READ-COMMITTED", "REPEATABLE-READ",
                                         "SERIALIZABLE"};
    const char *usual =
        ls_symbols.isolation != NULL ? value_of(isolation, LS_SHOW_OPT_SESSION) : NULL;
    const size_t level = usual != NULL ? (size_t)ls_symbols.isolation(ls_server_connection()) : 0;

    return usual != NULL && level < sizeof(levels) / sizeof(levels[0]) &&
           strcmp(usual, levels[level]) == 0;
}

bool ls_session_limits_alter(void)
{
    const char *value = text_of(alter_algorithm, "alter_algorithm");

    return value != NULL && strcmp(value, "DEFAULT") != 0;
}

/* Reading the session's zone by name counts as using it, which adds it to this node's binary log.
 */
static bool has_global_time_zone(void)
{
    const struct ls_symbols *s = &ls_symbols;
    void *connection = ls_server_connection();

    return time_zone != NULL && connection != NULL && s->session_slot != NULL &&
           s->global_slot != NULL &&
           *s->session_slot(time_zone, connection, NULL) ==
               *s->global_slot(time_zone, connection, NULL);
}

const char *ls_session_time_zone(void)
{
    const char *name = has_global_time_zone() ? value_of(time_zone, LS_SHOW_OPT_GLOBAL)
                                              : text_of(time_zone, "time_zone");

    return name != NULL && strlen(name) <= UINT8_MAX ? name : NULL;
}

/* A double has the seconds of this century to less than half a microsecond. */
bool ls_session_microseconds(uint32_t *microseconds)
{
    const char *value = value_of(timestamp, LS_SHOW_OPT_SESSION);
    const char *text = ls_public_session_value("timestamp");
    double seconds;

    if (value != NULL) {
        memcpy(&seconds, value, sizeof(seconds));
    } else if (text != NULL) {
        seconds = strtod(text, NULL);
    } else {
        return false;
    }
    *microseconds = (uint32_t)lround((seconds - floor(seconds)) * 1e6);
    return true;
}

int64_t ls_session_seconds(void)
{
    const char *value = value_of(timestamp, LS_SHOW_OPT_SESSION);
    double seconds = 0;

    if (value != NULL) {
        memcpy(&seconds, value, sizeof(seconds));
    }
    return (int64_t)seconds;
}

bool ls_session_is_in_transaction(void)
{
    const char *value = value_of(in_transaction, LS_SHOW_OPT_SESSION);

    return value != NULL && *value != 0;
}

bool ls_session_shares_time(void)
{
    const char *value = secure_timestamp != NULL ? value_of(secure_timestamp, LS_SHOW_OPT_GLOBAL)
                                                 : ls_public_session_value("secure_timestamp");

    return value == NULL || strcmp(value, "NO") == 0 || strcmp(value, "SUPER") == 0;
}

bool ls_session_distrusts_replicated_time(void)
{
    const char *value = value_of(secure_timestamp, LS_SHOW_OPT_GLOBAL);

    return value != NULL && strcmp(value, "YES") == 0;
}

bool ls_session_has_collations(void)
{
    return collations != NULL;
}

const char *ls_session_collations(void)
{
    return text_of(collations, "character_set_collations");
}

bool ls_session_prefers_old_passwords(bool *prefers)
{
    const char *value = value_of(old_passwords, LS_SHOW_OPT_SESSION);
    const char *text = ls_public_session_value("old_passwords");

    *prefers = value != NULL ? *value != 0 : text != NULL && strcmp(text, "ON") == 0;
    return value != NULL || text != NULL;
}

bool ls_session_copies_tables(void)
{
    const char *value = text_of(alter_algorithm, "alter_algorithm");

    return value != NULL && strcmp(value, "COPY") == 0;
}

const char *ls_session_default_engine(void)
{
    const char *name = text_of(default_engine, "default_storage_engine");

    return name != NULL ? name : "";
}

bool ls_session_enforces_innodb(void)
{
    const char *engine = text_of(enforced_engine, "enforce_storage_engine");

    return engine != NULL && strcmp(engine, "InnoDB") == 0;
}

bool ls_session_takes_utf8_for_mb4(void)
{
    const char *value = text_of(old_mode, "old_mode");

    return value != NULL && strstr(value, "UTF8_IS_UTF8MB3") == NULL && !ls_series_fixes_utf8();
}
