/* Takes the place of the server's callbacks around a sync, and does their job as well. */
#include "plugin/provider/mariadb/hooks/sync_callback.h"

#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/checks/replace_table.h"
#include "plugin/provider/mariadb/server/durability/data_files.h"
#include "plugin/provider/mariadb/server/schema/changed_tables.h"
#include "plugin/server/constants.h"

static void before_sync(void)
{
    ls_slot_note(LS_SLOT_BEFORE_SYNC);
    ls_symbols.wait_begin(NULL, LS_THD_WAIT_SYNC);
    ls_data_files_before_server_sync();
    ls_replace_note_sync();
}

static void after_sync(void)
{
    ls_slot_note(LS_SLOT_AFTER_SYNC);
    ls_changed_tables_note_sync();
    ls_symbols.wait_end(NULL);
}

bool ls_hook_sync_callback(void)
{
    ls_symbols.watch_syncs(before_sync, after_sync);
    ls_changed_tables_follow_syncs();
    return true;
}
