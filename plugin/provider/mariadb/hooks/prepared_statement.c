/* Takes the place of Prepared_statement::cleanup_stmt() in its virtual table. The server calls it
 * after each execution too, but asks it to end a SET STATEMENT only after the preparation. */
#include "plugin/provider/mariadb/hooks/prepared_statement.h"

#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/hooks/unwaited_write.h"
#include "plugin/provider/mariadb/hooks/write_statement.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/prepared.h"

#include <stdatomic.h>

static void (*_Atomic follower)(void);

static bool clean_up(void *statement, bool ends_settings)
{
    ls_slot_note(LS_SLOT_PREPARED);
    ls_unwaited_write_end_execution();
    const bool has_failed = ls_symbols.clean_statement(statement, ends_settings);
    void (*fn)(void) = atomic_load(&follower);

    if (ends_settings) {
        ls_prepared_note(ls_parsed_find(ls_server_connection()));
    }
    if (ends_settings && fn != NULL) {
        fn();
    }
    ls_write_statement_show_parameters(ends_settings);
    return has_failed;
}

bool ls_hook_prepared_statement(void)
{
    void **slot = ls_slot_find_exported(ls_symbols.statement_table,
                                        (ls_slot_function *)ls_symbols.clean_statement);

    return ls_slot_replace((void *)slot, (ls_slot_function *)clean_up);
}

void ls_prepared_statement_report_to(void (*fn)(void))
{
    atomic_store(&follower, fn);
}
