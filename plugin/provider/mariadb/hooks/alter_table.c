/* The provider hears of a statement only when the server has begun it, too late to change it. So
 * this takes the place of Sql_cmd_alter_table::execute() in its virtual table. */
#include "plugin/provider/mariadb/hooks/alter_table.h"

#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include <stdatomic.h>

static bool (*_Atomic interceptor)(struct ls_parsed_alter *statement);

/* A nested statement leaves its "OK" behind, and the server sets no error for a killed statement
 * that has a result. */
static bool execute_alter(void *statement, void *thd)
{
    ls_slot_note(LS_SLOT_ALTER_TABLE);
    bool (*fn)(struct ls_parsed_alter *) = atomic_load(&interceptor);

    if (fn == NULL) {
        return ls_symbols.execute_alter(statement, thd);
    }
    const bool ok = fn(statement);
    if (!ok && ls_session_error() == 0 && ls_server_is_killed()) {
        ls_symbols.report_error(LS_ER_QUERY_INTERRUPTED, "Query execution was interrupted", 0);
    }
    return !ok;
}

bool ls_hook_alter_table(void)
{
    const struct ls_symbols *s = &ls_symbols;
    void *slot = ls_slot_find((void *)s->alter_table, s->alter_table_size,
                              (ls_slot_function *)s->execute_alter);

    return ls_slot_replace(slot, (ls_slot_function *)execute_alter);
}

void ls_alter_table_intercept(bool (*fn)(struct ls_parsed_alter *statement))
{
    atomic_store(&interceptor, fn);
}

bool ls_alter_table_proceed(struct ls_parsed_alter *statement)
{
    return !ls_symbols.execute_alter(statement, ls_server_connection());
}
