/* Hooks the server's error handler to notice a killed purge thread, and revives it. */
#include "plugin/provider/mariadb/innodb_purge.h"

#include "plugin/provider/mariadb/server.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stddef.h>

#define ER_QUERY_INTERRUPTED 1317
#define THREAD_OF_NO_CLIENT 0

/* Every error of the server goes through the function that this names. */
typedef void error_handler(unsigned code, const char *text, unsigned long flags);
extern error_handler *error_handler_hook __attribute__((weak));
extern unsigned long thd_get_thread_id(const void *connection) __attribute__((weak));

static error_handler *usual_handler;
static atomic_bool reviving; /* for good where it cannot be done */

static void *revive(void *connection)
{
    static atomic_flag told = ATOMIC_FLAG_INIT;

    if (ls_server_revive(connection)) {
        atomic_store(&reviving, false);
        if (!atomic_flag_test_and_set(&told)) {
            ls_info("A schema change has stopped InnoDB's purge, as the server does it to whoever "
                    "uses the table. It goes on; this is told once");
        }
    }
    return NULL;
}

/* The server calls this with the lock that is needed to bring the connection back, so somebody else
 * has to. Until then the thread comes by here again and again. */
static void handle_error(unsigned code, const char *text, unsigned long flags)
{
    void *connection = code == ER_QUERY_INTERRUPTED ? ls_server_connection() : NULL;
    ls_thread thread;

    if (connection == NULL || thd_get_thread_id(connection) != THREAD_OF_NO_CLIENT) {
        usual_handler(code, text, flags);
    } else if (!atomic_exchange(&reviving, true)) {
        if (ls_thread_start(&thread, "ls-revive", revive, connection)) {
            ls_thread_detach(thread);
        } else {
            atomic_store(&reviving, false);
        }
    }
}

void ls_innodb_purge_guard(void)
{
    if (&error_handler_hook != NULL && thd_get_thread_id != NULL &&
        error_handler_hook != handle_error) {
        usual_handler = error_handler_hook;
        error_handler_hook = handle_error;
    }
}
