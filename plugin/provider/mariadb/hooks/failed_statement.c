/* Wraps three functions of InnoDB's handlerton, and one of the binary log's. Their places are read
 * from the latter, whose rollback function is exported. */
#include "plugin/provider/mariadb/hooks/failed_statement.h"

#include "plugin/provider/mariadb/server/server.h"
#include "plugin/provider/mariadb/server/symbols.h"
#include "plugin/provider/mariadb/server/table_locks.h"
#include "plugin/provider/mariadb/server/unsynced_commit.h"

#include "wsrep/base/logger.h"

#include <stdatomic.h>
#include <stddef.h>

#define DB_TYPE_INNODB 12
#define FIRST_FUNCTION 2 /* close_connection, after three numbers */
#define OPTION_BINLOG_THIS_TRX (1LL << 23)
#define WORDS_MAX 12
/* After savepoint_set come savepoint_rollback, its can_release_mdl, savepoint_release, commit. */
#define TO_RELEASE 3
#define TO_COMMIT 4

static ls_storage_call *innodb_savepoint, *innodb_commit, *innodb_rollback, *binlog_rollback;
static ls_has_lost_rows *_Atomic has_lost;
static void *has_lost_ctx;

/* The connection whose running statement has set a savepoint after a row. A statement stays on its
 * thread, but stores its fragments there through another connection. */
static _Thread_local void *split;

static int set_savepoint(uintptr_t a, uintptr_t b, uintptr_t c)
{
    void *connection = ls_server_connection();

    if (connection != NULL && ls_symbols.is_local(connection) && ls_symbols.has_rows(connection)) {
        split = connection;
    }
    return innodb_savepoint(a, b, c);
}

static int commit(uintptr_t a, uintptr_t b, uintptr_t c)
{
    if (split != NULL && split == ls_server_connection()) {
        split = NULL;
    }
    ls_table_locks_note_write();
    ls_unsynced_commit_before(a, b, c);
    return innodb_commit(a, b, c);
}

static bool has_lost_sent_rows(void *connection)
{
    ls_has_lost_rows *asks = atomic_load(&has_lost);

    return connection != NULL && asks != NULL &&
           asks(has_lost_ctx, ls_symbols.transaction_id(connection));
}

/* The server has truncated its row events by now. The abort comes before InnoDB frees the rows, so
 * that the rollback fragment precedes other writes to them. It does nothing to a transaction that
 * is rolled back anyway. */
static int roll_back(uintptr_t a, uintptr_t b, uintptr_t c)
{
    void *connection = ls_server_connection();
    bool is_split = connection != NULL && split == connection;

    if (is_split) {
        split = NULL;
    }
    if (is_split || has_lost_sent_rows(connection)) {
        ls_symbols.abort_self(connection);
    }
    return innodb_rollback(a, b, c);
}

/* Whether a rollback of all row events writes to the binary log: a sequence's changes, or a
 * temporary table's. The server takes that for a commit, and forgets the stream. */
static bool logs_rollback(void *connection)
{
    void *cache = ls_symbols.row_cache(connection, false);

    return *ls_symbols.emulates_binlog == 0 &&
           ((cache != NULL && ls_symbols.cache_size(cache) > 0) ||
            ls_symbols.test_options(connection, OPTION_BINLOG_THIS_TRX) != 0);
}

/* The server calls this for a savepoint that is older than the first row event. It may go on to
 * end the stream by itself, and then the transaction can continue. So the loss is only noted, and
 * the next write-set of that stream fails. */
static int roll_back_events(uintptr_t a, uintptr_t b, uintptr_t c)
{
    void *connection = ls_server_connection();
    bool all = (uint8_t)(ls_symbols.binlog != NULL ? c : b) != 0;

    if (all && connection != NULL && ls_symbols.streams != NULL && ls_symbols.streams(connection) &&
        ls_symbols.is_local(connection) && logs_rollback(connection)) {
        ls_symbols.abort_self(connection);
    }
    int result = binlog_rollback(a, b, c);
    (void)has_lost_sent_rows(connection);
    return result;
}

static void note_missing(void *missing, const char *symbol, unsigned guarantees)
{
    (void)symbol;
    *(bool *)missing = *(bool *)missing || (guarantees & LS_FOR_ROLLBACK) != 0;
}

static bool find_slots(ls_storage_call *const *binlog, size_t *savepoint, size_t *rollback)
{
    const void *known =
        ls_symbols.roll_back != NULL ? ls_symbols.roll_back : ls_symbols.roll_back_11;
    const void *const *words = (const void *const *)binlog;

    *savepoint = FIRST_FUNCTION + (binlog[FIRST_FUNCTION + 1] != NULL ? 1 : 2); /* kill_query */
    *rollback = *savepoint + TO_COMMIT + 1;
    while (*rollback < WORDS_MAX && words[*rollback] == NULL) {
        ++*rollback;
    }
    return words[*rollback] == known && binlog[*savepoint] != NULL &&
           binlog[*savepoint + TO_RELEASE] == NULL && binlog[*savepoint + TO_COMMIT] != NULL;
}

static void wrap(ls_storage_call **slot, ls_storage_call **original, ls_storage_call *wrapper)
{
    *original = *slot;
    __atomic_store_n(slot, wrapper, __ATOMIC_RELEASE);
}

/* The provider is never unloaded, so the wrappers stay. */
static void wrap_engines(void)
{
    ls_storage_call **binlog =
        (ls_storage_call **)(ls_symbols.binlog != NULL ? *ls_symbols.binlog : ls_symbols.binlog_11);
    ls_storage_call **innodb = (ls_storage_call **)ls_symbols.find_engine(NULL, DB_TYPE_INNODB);
    size_t savepoint, rollback;

    if (innodb == NULL) {
        return;
    }
    if (binlog == NULL || !find_slots(binlog, &savepoint, &rollback) || innodb[savepoint] == NULL ||
        innodb[savepoint + TO_COMMIT] == NULL || innodb[rollback] == NULL) {
        ls_warn("The layout of this server's storage engines is unknown. Rows of a failed "
                "statement with a trigger or function may stay on some nodes. Use a stock MariaDB "
                "10.11 or 11.8");
        return;
    }
    wrap(&binlog[rollback], &binlog_rollback, roll_back_events);
    wrap(&innodb[rollback], &innodb_rollback, roll_back);
    wrap(&innodb[savepoint + TO_COMMIT], &innodb_commit, commit);
    wrap(&innodb[savepoint], &innodb_savepoint, set_savepoint);
    ls_unsynced_commit_find(&innodb[savepoint + TO_COMMIT], rollback - savepoint - TO_COMMIT);
}

void ls_failed_statement_ask(ls_has_lost_rows *has_lost_rows, void *ctx)
{
    if (has_lost_rows != NULL) {
        has_lost_ctx = ctx;
    }
    atomic_store(&has_lost, has_lost_rows);
}

void ls_failed_statement_guard(void)
{
    static atomic_bool tried;
    bool missing = false;

    ls_symbols_each_missing(note_missing, &missing);
    if (!missing && !atomic_exchange(&tried, true)) {
        wrap_engines();
    }
}

/* The kill keeps the server from forgetting the transaction. The request covers a fragment that is
 * sent at the end of a routine's statement, when the server has already looked for a kill. */
void ls_failed_statement_end_transaction(void *connection)
{
    if (connection != NULL && ls_symbols.request_rollback != NULL) {
        ls_symbols.request_rollback(connection, true);
        ls_server_interrupt(connection);
    }
}

bool ls_failed_statement_cache_size(void *connection, uint64_t *size)
{
    if (connection == NULL || ls_symbols.row_cache == NULL || ls_symbols.cache_size == NULL) {
        return false;
    }
    void *cache = ls_symbols.row_cache(connection, true);
    *size = cache != NULL ? ls_symbols.cache_size(cache) : 0;
    return true;
}
