/* Takes the place of Wsrep_client_service::bf_rollback() in its virtual table. The server calls
 * that when it closes a session's wsrep state: after COM_QUIT, a closed socket, wait_timeout, a
 * reset or a change of user. The session's thread owns that state then, so no other thread rolls it
 * back. */
#include "plugin/provider/mariadb/hooks/session_end.h"

#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"

static const struct ls_session_end_watcher *_Atomic watcher;

void ls_session_end_watch(const struct ls_session_end_watcher *w)
{
    atomic_store(&watcher, w);
}

void ls_session_end_note_insert(const void *handler)
{
    const struct ls_session_end_watcher *w = atomic_load(&watcher);
    struct ls_piece name[2];

    if (w != NULL && ls_server_skips_unique_checks() &&
        ls_open_table_name(handler, name) == LS_OPEN_TABLE_PERMANENT) {
        w->has_inserted(name);
    }
}

static int roll_back(void *service)
{
    ls_slot_note(LS_SLOT_SESSION_END);
    const struct ls_session_end_watcher *w = atomic_load(&watcher);

    if (w != NULL && ls_server_closes_session() && ls_server_ends_session()) {
        w->ends();
    }
    return ls_symbols.roll_back_client(service);
}

bool ls_hook_session_end(void)
{
    void **slot = ls_slot_find_exported(ls_symbols.client_service_table,
                                        (ls_slot_function *)ls_symbols.roll_back_client);

    return ls_slot_replace((void *)slot, (ls_slot_function *)roll_back);
}
