/* Uses the server's wsrep service, as InnoDB does when it meets the holder of a row lock. */
#include "plugin/provider/mariadb/server/locks/lock_holders.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/locks/lock_waits.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/server/constants.h"

#include <string.h>

bool ls_lock_holders_known(void)
{
    const struct ls_symbols *s = &ls_symbols;
    bool missing = s->transaction_id == NULL || s->kill_level == NULL || s->interrupt == NULL;

    return !missing && ls_patches_have(LS_FOR_SAFETY);
}

uint64_t ls_lock_holder_transaction(const void *connection)
{
    return ls_symbols.transaction_id(connection);
}

bool ls_lock_holder_is_killed(const void *connection)
{
    return ls_symbols.kill_level(connection) != 0;
}

bool ls_lock_holder_has_priority(const void *connection)
{
    return ls_symbols.has_priority(connection, 0) != 0;
}

bool ls_lock_holder_outlasts_abort(const void *connection)
{
    return ls_server_has_locked_tables(connection) || !ls_symbols.replicates(connection);
}

static bool is_in_state(const void *connection, const char *state)
{
    return strcmp(ls_symbols.transaction_state(connection), state) == 0;
}

bool ls_lock_holder_is_remote_stream(const void *connection)
{
    return ls_lock_holder_has_priority(connection) && ls_symbols.streams(connection) &&
           is_in_state(connection, "executing");
}

/* A transaction that has failed certification takes its turn while it is aborting. */
bool ls_lock_holder_awaits_order(const void *connection)
{
    static const char *const states[] = {"certifying", "preparing", "committing", "aborting",
                                         "replaying"};
    bool awaits = ls_lock_holder_has_priority(connection);

    for (size_t i = 0; !awaits && i < sizeof(states) / sizeof(states[0]); i++) {
        awaits = is_in_state(connection, states[i]);
    }
    return awaits;
}

/* The server takes the same mutexes in the same order when an applier meets a holder. It reads only
 * the seqno and the mode of the aborter, so the victim can stand in for one. */
void ls_lock_holder_abort_stream(void *connection)
{
    const struct ls_symbols *s = &ls_symbols;

    s->lock_kill(connection);
    s->lock(connection);
    if (is_in_state(connection, "certifying")) {
        if (ls_server_has_locked_tables(connection)) {
            s->interrupt(connection, LS_KILL_CONNECTION_HARD, 0, NULL);
        }
        s->abort_transaction(connection, connection, 1);
    }
    s->unlock(connection);
    s->unlock_kill(connection);
}

/* The connection is returned with the lock that keeps it from ending. */
bool ls_lock_holder_kill(unsigned long id)
{
    const struct ls_symbols *s = &ls_symbols;
    void *connection = s->find_connection((long long)id, false);

    if (connection == NULL) {
        return true;
    }
    s->lock(connection);
    const bool can = !ls_lock_holder_has_priority(connection) &&
                     (is_in_state(connection, "executing") ||
                      is_in_state(connection, "committed") || is_in_state(connection, "aborted"));
    if (can) {
        s->interrupt(connection, LS_KILL_CONNECTION_HARD, 0, NULL);
    }
    s->unlock(connection);
    s->unlock_kill(connection);
    return can;
}

static void find_waiter(void *found, const struct ls_table_lock *lock)
{
    *(bool *)found |= !lock->granted && ls_lock_holder_has_priority(lock->connection) &&
                      ls_lock_waits_for(lock->connection, ls_server_connection());
}

bool ls_lock_holder_blocks_replication(void)
{
    bool found = false;

    if (ls_lock_holders_known()) {
        ls_table_locks_each_as_client(find_waiter, &found);
    }
    return found;
}
