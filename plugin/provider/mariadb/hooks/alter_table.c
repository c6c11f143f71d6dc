/* The provider hears of a statement only when the server has begun it, too late to change it. So
 * this takes the place of Sql_cmd_alter_table::execute() in its virtual table. */
#include "plugin/provider/mariadb/hooks/alter_table.h"

#include "plugin/provider/mariadb/server/local_sql.h"
#include "plugin/provider/mariadb/server/server.h"
#include "plugin/provider/mariadb/server/session.h"
#include "plugin/provider/mariadb/server/symbols.h"

#include "wsrep/os/protection.h"

#include <stdatomic.h>

static bool (*_Atomic interceptor)(struct ls_parsed_alter *statement);

/* A nested statement leaves its "OK" behind, and the server sets no error for a killed statement
 * that has a result. */
static bool execute_alter(void *statement, void *thd)
{
    const bool ok = atomic_load(&interceptor)(statement);

    if (!ok && ls_session_error() == 0 && ls_server_is_killed()) {
        ls_symbols.report_error(LS_ER_QUERY_INTERRUPTED, "Query execution was interrupted", 0);
    }
    return !ok;
}

static ls_server_execute **find_slot(void)
{
    const struct ls_symbols *s = &ls_symbols;

    for (size_t i = 0; s->alter_table != NULL && i < s->alter_table_size / sizeof(void *); i++) {
        if (s->alter_table[i] == execute_alter ||
            (s->execute_alter != NULL && s->alter_table[i] == s->execute_alter)) {
            return &s->alter_table[i];
        }
    }
    return NULL;
}

bool ls_nested_layout_is_known(void)
{
    return find_slot() != NULL;
}

static bool has_symbols(void)
{
    const struct ls_symbols *s = &ls_symbols;

    return s->begin_statement != NULL && s->run_statement != NULL && s->end_statement != NULL &&
           s->execute_text != NULL && s->current != NULL && s->report_error != NULL &&
           s->status != NULL && s->push_handler != NULL && s->pop_handler != NULL;
}

bool ls_alter_table_intercept(bool (*fn)(struct ls_parsed_alter *statement))
{
    ls_server_execute **slot = has_symbols() ? find_slot() : NULL;

    if (slot == NULL || !ls_protection_allow_writes((void *)slot)) {
        return false;
    }
    atomic_store(&interceptor, fn);
    *slot = execute_alter;
    return true;
}

bool ls_alter_table_proceed(struct ls_parsed_alter *statement)
{
    return !ls_symbols.execute_alter(statement, ls_server_connection());
}
