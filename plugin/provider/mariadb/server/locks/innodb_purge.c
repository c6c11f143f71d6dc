/* Recognises a killed purge thread by its error, and revives it. */
#include "plugin/provider/mariadb/server/locks/innodb_purge.h"

#include "plugin/provider/mariadb/server/abi/own_connection.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stddef.h>

#define THREAD_OF_NO_CLIENT 0

static atomic_bool reviving; /* for good where it cannot be done */

static void *revive(void *connection)
{
    static atomic_flag warned = ATOMIC_FLAG_INIT;

    if (ls_server_revive(connection)) {
        atomic_store(&reviving, false);
        if (!atomic_flag_test_and_set(&warned)) {
            ls_info("DDL has killed InnoDB's purge thread, which was using its table. Purge was "
                    "restarted, and no action is needed. This is logged only once");
        }
    }
    return NULL;
}

/* InnoDB's background connections live until the server shuts down, so another thread may use them.
 * Those of the allow list and of SIGHUP have thread id 0 too, but are freed at once; they are no
 * daemons. The provider's own are, and their queries must stay killed: the server takes a table
 * for open if it finds neither an error nor a kill. */
static bool is_background(void *connection)
{
    return connection != NULL && !ls_own_connection_is_attached() && ls_symbols.thread_id != NULL &&
           ls_symbols.command != NULL && ls_symbols.thread_id(connection) == THREAD_OF_NO_CLIENT &&
           ls_symbols.command(connection) == LS_COM_DAEMON;
}

/* The server holds the lock that is needed to revive the connection, so another thread does that.
 * Until then the purge thread reports the error in a loop. */
bool ls_innodb_purge_handle_error(unsigned code)
{
    void *connection = code == LS_ER_QUERY_INTERRUPTED ? ls_server_connection() : NULL;
    ls_thread thread;

    if (!is_background(connection)) {
        return false;
    }
    if (!atomic_exchange(&reviving, true)) {
        if (ls_thread_start(&thread, "ls-revive", revive, connection)) {
            ls_thread_detach(thread);
        } else {
            atomic_store(&reviving, false);
        }
    }
    return true;
}
