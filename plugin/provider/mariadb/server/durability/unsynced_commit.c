/* See unsynced_commit.h. The function is not exported, so it is called only in the series whose
 * layout is known, and only if its neighbours are as expected. */
#include "plugin/provider/mariadb/server/durability/unsynced_commit.h"

#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

#include <stdatomic.h>
#include <string.h>

#define OPTIONS_OF_TRANSACTION (LS_OPTION_NOT_AUTOCOMMIT | LS_OPTION_BEGIN)

static ls_storage_call *commit_ordered;
static atomic_bool knows_layout;
static thread_local void *asked; /* a connection */
static ls_omits_prepares *_Atomic omits_prepares;
static void *omits_prepares_ctx;
static thread_local bool unprepared;
/* A BF abort can end it before its commit, so it is known by its id. */
static thread_local struct {
    void *connection;
    unsigned long long id;
} last_unprepared;

bool ls_unsynced_commit_find(ls_storage_call *const *innodb)
{
    const struct ls_engine_slots *at = &ls_series()->slots;

    for (size_t i = at->commit; i <= at->prepare_ordered + 1; i++) {
        if ((innodb[i] == NULL) != (i == at->prepare_ordered)) {
            return false;
        }
    }
    commit_ordered = innodb[at->commit_ordered];
    atomic_store(&knows_layout, true);
    return true;
}

static bool is_for_all(uintptr_t b, uintptr_t c)
{
    return (uint8_t)(ls_series()->has_participants ? b : c) != 0;
}

/* The server also commits and prepares each statement inside a transaction. */
static bool ends_transaction(void *connection, uintptr_t b, uintptr_t c, const char *state)
{
    const struct ls_symbols *s = &ls_symbols;

    return (is_for_all(b, c) || s->test_options(connection, OPTIONS_OF_TRANSACTION) == 0) &&
           strcmp(s->transaction_state(connection), state) == 0;
}

/* The binary log has called commit_ordered for it, so it has left the commit order. */
static bool is_logged_unprepared(uintptr_t b, uintptr_t c)
{
    void *connection = last_unprepared.connection;

    return connection != NULL && connection == ls_server_connection() &&
           last_unprepared.id == ls_symbols.transaction_id(connection) &&
           ends_transaction(connection, b, c, "ordered_commit");
}

/* A second commit_ordered does nothing. */
bool ls_unsynced_commit_before(uintptr_t a, uintptr_t b, uintptr_t c)
{
    const bool is_asked = asked != NULL && asked == ls_server_connection() &&
                          ends_transaction(asked, b, c, "committing");

    if (!is_asked && !(ls_series()->syncs_unprepared && is_logged_unprepared(b, c))) {
        return false;
    }
    asked = last_unprepared.connection = NULL;
    (void)commit_ordered(a, b, c);
    return ls_series()->syncs_unprepared;
}

/* A transaction is "preparing" only once it is certified. */
void *ls_unsynced_commit_certified(uintptr_t a, uintptr_t b, uintptr_t c, bool *all)
{
    void *connection = ls_symbols.transaction_state != NULL ? ls_server_connection() : NULL;

    *all = is_for_all(b, c);
    return connection != NULL && (uintptr_t)connection == (ls_series()->has_participants ? a : b) &&
                   ends_transaction(connection, b, c, "preparing")
               ? connection
               : NULL;
}

/* InnoDB commits an active transaction as it does a prepared one, and every recovery rolls it
 * back. */
bool ls_unsynced_commit_omits_prepare(uintptr_t a, uintptr_t b, uintptr_t c)
{
    ls_omits_prepares *omits = atomic_load(&omits_prepares);
    bool all;

    unprepared = omits != NULL && ls_unsynced_commit_certified(a, b, c, &all) != NULL &&
                 omits(omits_prepares_ctx);
    last_unprepared.connection = unprepared ? ls_server_connection() : NULL;
    last_unprepared.id = unprepared ? ls_symbols.transaction_id(last_unprepared.connection) : 0;
    return unprepared;
}

void ls_unsynced_commit_watch_prepares(ls_omits_prepares *omits, void *ctx)
{
    omits_prepares_ctx = ctx;
    atomic_store(&omits_prepares, omits);
}

bool ls_unsynced_commit_take_unprepared(void)
{
    const bool was_omitted = unprepared;

    unprepared = false;
    return was_omitted;
}

/* Without the sync, InnoDB's timer must follow within a second. */
bool ls_unsynced_commit_is_possible(const struct ls_innodb *innodb)
{
    return innodb->flush_at_commit != NULL && *innodb->flush_at_commit == 1 &&
           atomic_load(&knows_layout) && ls_innodb_flush_timeout(innodb) <= 1 &&
           ls_symbols.flush_logs != NULL && ls_symbols.transaction_state != NULL &&
           ls_server_replicates_all_rows();
}

void ls_unsynced_commit_ask(bool on)
{
    asked = on ? ls_server_connection() : NULL;
}
