/* Restores the mark of a client's connection after a reset or a change of user. The server clears
 * it there (MDEV-41385), and asks for no causal wait without it.
 *
 * Takes the place of Wsrep_client_service::store_globals() in its virtual table. The server calls
 * that when it takes up the connection's wsrep state again, before it answers the reset. */
#include "plugin/provider/mariadb/hooks/reset.h"

#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

static void take_up(void *service)
{
    ls_slot_note(LS_SLOT_TAKE_UP);
    ls_symbols.take_up(service);
    void *connection = ls_server_connection();
    bool *flag = ls_connection_client_flag(connection);

    if (flag != NULL && !*flag) {
        const int command = ls_symbols.command(connection);

        *flag = command == LS_COM_RESET_CONNECTION || command == LS_COM_CHANGE_USER;
    }
}

bool ls_hook_reset(void)
{
    void **slot = ls_slot_find_exported(ls_symbols.client_service_table,
                                        (ls_slot_function *)ls_symbols.take_up);

    return ls_slot_replace((void *)slot, (ls_slot_function *)take_up);
}
