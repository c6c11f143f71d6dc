/* Wraps the two virtual functions through which the server makes and frees an entry in tc.log. */
#include "plugin/provider/mariadb/hooks/tc_log.h"

#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/durability/unsynced_commit.h"

#include <stdatomic.h>
#include <stddef.h>

/* The server's cookies are the offsets of aligned entries, and 0 means a failure. */
#define NO_ENTRY 1

static atomic_bool is_hooked;

/* The transaction whose prepare this thread has left out last. A BF abort can end it before it
 * reaches tc.log, so it is known by its id. */
static thread_local struct {
    const void *connection;
    unsigned long long id;
} unprepared;

/* The count is that of the changed storage engines which can recover a prepared transaction. */
bool ls_tc_log_omits_prepare(uintptr_t a, uintptr_t b, uintptr_t c)
{
    bool all = false;
    void *connection = atomic_load(&is_hooked) ? ls_unsynced_commit_certified(a, b, c, &all) : NULL;

    unprepared.connection = NULL;
    if (connection == NULL || ls_symbols.count_recoverable(connection, all) != 1) {
        return false;
    }
    unprepared.connection = connection;
    unprepared.id = ls_symbols.transaction_id(connection);
    return true;
}

/* The server's function would also call InnoDB's commit_ordered. Without that call, InnoDB's commit
 * syncs exactly where it does for a transaction without a savepoint. */
static int make_entry(void *log, void *connection, unsigned long long xid, bool all,
                      bool prepare_ordered, bool commit_ordered)
{
    ls_slot_note(LS_SLOT_TC_LOG_COMMIT);
    const bool is_unprepared = unprepared.connection == connection &&
                               unprepared.id == ls_symbols.transaction_id(connection);

    unprepared.connection = NULL;
    return is_unprepared ? NO_ENTRY
                         : ls_symbols.tc_log_commit(log, connection, xid, all, prepare_ordered,
                                                    commit_ordered);
}

/* The wrapper of unlog(), whose parameters differ between the series. */
static bool has_no_entry(unsigned long cookie)
{
    ls_slot_note(LS_SLOT_TC_LOG_FORGET);
    return cookie == NO_ENTRY;
}

static int free_entry(void *log, unsigned long cookie, unsigned long long xid)
{
    return has_no_entry(cookie) ? 0 : ls_symbols.tc_log_forget(log, cookie, xid);
}

static int free_entry_12(void *log, void *connection, unsigned long cookie, unsigned long long xid)
{
    return has_no_entry(cookie) ? 0 : ls_symbols.tc_log_forget_12(log, connection, cookie, xid);
}

bool ls_hook_tc_log(void)
{
    const struct ls_symbols *s = &ls_symbols;
    const bool is_12 = s->tc_log_forget_12 != NULL;
    ls_slot_function *usual =
        is_12 ? (ls_slot_function *)s->tc_log_forget_12 : (ls_slot_function *)s->tc_log_forget;
    ls_slot_function *ours =
        is_12 ? (ls_slot_function *)free_entry_12 : (ls_slot_function *)free_entry;
    void **makes = ls_slot_find_exported(s->tc_log_table, (ls_slot_function *)s->tc_log_commit);
    void **frees = ls_slot_find_exported(s->tc_log_table, usual);

    if (makes == NULL || frees == NULL) {
        return false;
    }
    if (ls_server_has_binlog()) {
        return true;
    }
    atomic_store(&is_hooked, ls_slot_replace((void *)frees, ours) &&
                                 ls_slot_replace((void *)makes, (ls_slot_function *)make_entry));
    return atomic_load(&is_hooked);
}
