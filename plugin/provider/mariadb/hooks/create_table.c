/* Takes the place of execute() in the virtual table of Sql_cmd_create_table. CREATE SEQUENCE has
 * the same function in another table. */
#include "plugin/provider/mariadb/hooks/create_table.h"

#include "plugin/provider/mariadb/hooks/failed_statement.h"
#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/durability/async_replica.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include "plugin/server/constants.h"
#include "plugin/sql/engines.h"
#include "wsrep/base/assert.h"

#include <stdatomic.h>
#include <string.h>

static ls_server_execute *usual;
static bool (*_Atomic interceptor)(struct ls_parsed_create *statement);

/* ---- a CREATE TABLE ... SELECT that fails ---- */

/* Only a statement with other rows is rolled back, because that takes longer than the drop. */

static thread_local unsigned depth;
static thread_local bool has_other_rows;

/* Begins a CREATE TABLE, which end_creation() ends. A function can run another one inside it. */
static void begin_creation(void)
{
    has_other_rows = depth++ > 0 && has_other_rows;
}

static void end_creation(void)
{
    depth--;
}

void ls_failed_creation_note_row(void)
{
    if (depth > 0 && !has_other_rows) {
        has_other_rows = !ls_session_creates_table();
    }
}

void ls_failed_creation_note_last_row(const void *handler)
{
    struct ls_piece name[2];

    if (depth > 0 && has_other_rows && (ls_session_error() != 0 || ls_server_is_killed()) &&
        ls_session_creates_table() && ls_statement_session_uses_toi() &&
        ls_open_table_name(handler, name) == LS_OPEN_TABLE_PERMANENT) {
        has_other_rows = false;
        ls_failed_statement_roll_back_early();
    }
}

/* ---- CREATE TABLE ---- */

/* A nested statement leaves its "OK" behind, and the server sets no error for a killed statement
 * that has a result. */
static bool execute_create(void *statement, void *thd)
{
    ls_slot_note(LS_SLOT_CREATE_TABLE);
    bool (*fn)(struct ls_parsed_create *) = atomic_load(&interceptor);

    if (fn == NULL) {
        return !ls_create_table_proceed(statement);
    }
    begin_creation();
    const bool ok = fn(statement);
    end_creation();
    if (!ok && ls_session_error() == 0 && ls_server_is_killed()) {
        ls_symbols.report_error(LS_ER_QUERY_INTERRUPTED, "Query execution was interrupted", 0);
    }
    return !ok;
}

bool ls_hook_create_table(void)
{
    const struct ls_symbols *s = &ls_symbols;
    void **slot = ls_slot_find_exported(s->create_table, s->execute_create);

    if (slot == NULL) {
        return false;
    }
    usual = (ls_server_execute *)*slot;
    return ls_slot_replace((void *)slot, (ls_slot_function *)execute_create);
}

void ls_create_table_intercept(bool (*fn)(struct ls_parsed_create *statement))
{
    atomic_store(&interceptor, fn);
}

bool ls_create_table_proceed(struct ls_parsed_create *statement)
{
    return !ls_async_replica_refuses_definition() && !usual(statement, ls_server_connection()) &&
           ls_async_replica_add_definition();
}

/* It is empty unless the statement names one. */
static struct ls_server_text *engine_of(const struct ls_parsed_create *statement)
{
    return (void *)((const char *)statement + ls_series()->create_table_engine_at);
}

/* The name is read only if its length is one of theirs. */
static bool names_convertible(const struct ls_parsed_create *statement)
{
    const struct ls_server_text *engine = engine_of(statement);

    return ls_engines_convertible(engine->str, engine->length) != NULL;
}

/* Returns the place of the session's default_storage_engine, and gives InnoDB's value for it. NULL:
 * that value is no plugin, as in a debug build. A plugin begins with its name. */
static const void **find_default_engine(const void **innodb)
{
    static const char name[] = "default_storage_engine";
    const struct ls_symbols *s = &ls_symbols;
    const void *variable = s->find_variable != NULL && s->session_slot != NULL && s->engines != NULL
                               ? s->find_variable(name, strlen(name))
                               : NULL;
    bool is_plugin = false;

    if (variable == NULL) {
        return NULL;
    }
    const void **place = (const void **)s->session_slot(variable, ls_server_connection(), NULL);
    *innodb = NULL;
    for (size_t i = 0; i < ls_symbols_size((const void *)s->engines) / sizeof(void *); i++) {
        const struct ls_server_text *plugin = (const void *)s->engines[i];

        is_plugin = is_plugin || (plugin != NULL && plugin == *place);
        if (plugin != NULL && strcmp(plugin->str, "InnoDB") == 0) {
            *innodb = plugin;
        }
    }
    return is_plugin && *innodb != NULL ? place : NULL;
}

bool ls_create_table_can_take_innodb(const struct ls_parsed_create *statement)
{
    const void *innodb;

    return names_convertible(statement) ||
           (engine_of(statement)->length == 0 && find_default_engine(&innodb) != NULL);
}

static bool proceed_with_default_innodb(struct ls_parsed_create *statement)
{
    const void *innodb = NULL;
    const void **place = find_default_engine(&innodb);

    LS_ASSERT(place != NULL);
    const void *own = *place;
    *place = innodb;
    const bool ok = ls_create_table_proceed(statement);
    *place = own;
    return ok;
}

/* A prepared statement keeps the object for its next execution. */
bool ls_create_table_proceed_as_innodb(struct ls_parsed_create *statement)
{
    struct ls_server_text *engine = engine_of(statement);
    const struct ls_server_text named = *engine;

    if (!names_convertible(statement)) {
        return proceed_with_default_innodb(statement);
    }
    *engine = (struct ls_server_text){"InnoDB", strlen("InnoDB")};
    const bool ok = ls_create_table_proceed(statement);
    *engine = named;
    return ok;
}
