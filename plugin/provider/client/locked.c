/* Finds the deadlock in the server's graph of lock waits, and closes the victim's connection. */
#include "plugin/provider/client/locked.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"

bool ls_locked_is_deadlock(struct ls_provider *p, int64_t seqno, int64_t *waiter)
{
    return ls_server_holds_table_locks() && ls_server_can_close_connection() &&
           ls_running_waits_for_me(&p->running, seqno, waiter);
}

void ls_locked_yield(int64_t waiter, const char *fate)
{
    ls_warn("Deadlock with LOCK TABLES: seqno %lld waits for the locks of connection %lu, whose "
            "statement waits for that seqno. Closing the connection with error 1927. Its statement "
            "%s. Avoid LOCK TABLES while other connections write to those tables or run DDL; make "
            "dumps with --skip-add-locks",
            (long long)waiter, ls_server_connection_id(), fate);
    ls_server_close_connection();
}

void *ls_locked_yield_to_replay(void)
{
    if (!ls_server_holds_table_locks() || !ls_server_can_close_connection()) {
        return NULL;
    }
    ls_warn(
        "Connection %lu holds LOCK TABLES, and its statement must be replayed after a concurrent "
        "write. Closing the connection with error 1927. The statement commits on all nodes or "
        "on none, so check its rows before you repeat it",
        ls_server_connection_id());
    ls_server_close_connection();
    return ls_server_connection();
}
