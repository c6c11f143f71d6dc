/* Restores the mark of a client's connection after a reset or a change of user. The server clears
 * it there (MDEV-41385), and asks for no causal wait without it.
 *
 * Takes the place of Wsrep_client_service::store_globals() in its virtual table. The server calls
 * that when it takes up the connection's wsrep state again, before it answers the reset. It also
 * calls that before each command, where it mostly has nothing to do. */
#include "plugin/provider/mariadb/hooks/reset.h"

#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

#include <stdint.h>
#include <string.h>

/* Whether the service is part of the client connection that this thread has taken up already, and
 * that is about to begin a command. Another thread takes up a connection only to roll it back, and
 * leaves its transaction aborted. */
static bool is_taken_up(const void *service)
{
    void *connection = ls_server_connection();

    if (connection == NULL ||
        (uintptr_t)service - (uintptr_t)connection >= ls_server_connection_size(connection)) {
        return false;
    }
    const bool *is_client = ls_connection_client_flag(connection);

    return is_client != NULL && *is_client && ls_symbols.command(connection) == LS_COM_SLEEP &&
           strcmp(ls_symbols.transaction_state(connection), "executing") == 0;
}

/* The server's function makes two system calls and several allocations. */
static void take_up(void *service)
{
    ls_slot_note(LS_SLOT_TAKE_UP);
    if (is_taken_up(service)) {
        return;
    }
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
