/* Wraps four functions of InnoDB's handlerton, and two of the binary log's. Their slots are in the
 * series' row, and are verified by which of them the binary log fills. */
#include "plugin/provider/mariadb/hooks/failed_statement.h"

#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/hooks/statement_end.h"
#include "plugin/provider/mariadb/hooks/tc_log.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/durability/unsynced_commit.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/session/client_reads.h"
#include "plugin/provider/mariadb/server/session/first_attempt.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/server/constants.h"

#include <stdatomic.h>
#include <stddef.h>

static ls_storage_call *innodb_savepoint, *innodb_prepare, *innodb_commit, *innodb_rollback,
    *binlog_prepare, *binlog_rollback;
static ls_has_lost_rows *_Atomic has_lost;
static void *has_lost_ctx;

/* The connection whose running statement has set a savepoint after a row. A statement stays on its
 * thread, but stores its fragments there through another connection. */
static thread_local void *connection_with_savepoint;

static int set_savepoint(uintptr_t a, uintptr_t b, uintptr_t c)
{
    ls_slot_note(LS_SLOT_SAVEPOINT);
    void *connection = ls_server_connection();

    if (connection != NULL && ls_symbols.is_local(connection) && ls_symbols.has_rows(connection)) {
        connection_with_savepoint = connection;
    }
    return innodb_savepoint(a, b, c);
}

/* InnoDB may insert an empty table's rows only at the statement's end. If that fails, it rolls the
 * whole transaction back, and the server keeps all row events. */
static int abort_after_failure(int error)
{
    void *connection = error != 0 ? ls_server_connection() : NULL;

    if (connection != NULL && ls_symbols.is_local(connection) &&
        ls_symbols.replicates(connection)) {
        ls_symbols.abort_self(connection);
    }
    return error;
}

static int commit(uintptr_t a, uintptr_t b, uintptr_t c)
{
    ls_slot_note(LS_SLOT_COMMIT);
    if (connection_with_savepoint != NULL && connection_with_savepoint == ls_server_connection()) {
        connection_with_savepoint = NULL;
    }
    ls_table_locks_note_write();
    ls_client_reads_note();
    const bool is_committed = ls_unsynced_commit_before(a, b, c) && innodb_rollback != NULL;
    return abort_after_failure((is_committed ? innodb_rollback : innodb_commit)(a, b, c));
}

static int prepare(uintptr_t a, uintptr_t b, uintptr_t c)
{
    ls_slot_note(LS_SLOT_PREPARE);
    if (ls_unsynced_commit_omits_prepare(a, b, c) || ls_tc_log_omits_prepare(a, b, c)) {
        return 0;
    }
    ls_binlog_before_prepare();
    return innodb_prepare(a, b, c);
}

/* The server prepares the binary log before the storage engines that the statement has opened. */
static int prepare_events(uintptr_t a, uintptr_t b, uintptr_t c)
{
    ls_slot_note(LS_SLOT_BINLOG_PREPARE);
    ls_binlog_before_prepare();
    return binlog_prepare(a, b, c);
}

static bool has_lost_sent_rows(void *connection)
{
    ls_has_lost_rows *asks = atomic_load(&has_lost);

    return connection != NULL && asks != NULL &&
           asks(has_lost_ctx, ls_symbols.transaction_id(connection));
}

/* Without log_bin, a statement that cannot write its row events opens a transaction, even in
 * autocommit mode. InnoDB would commit the session's later statements, and the server would
 * replicate none of them. */
static void end_stray_transaction(void *connection)
{
    if (connection != NULL && ls_symbols.is_local(connection) &&
        ls_symbols.test_options(connection, LS_OPTION_NOT_AUTOCOMMIT | LS_OPTION_BEGIN) == 0 &&
        !ls_server_has_binlog() && ls_session_is_in_transaction()) {
        ls_symbols.request_rollback(connection, true);
    }
}

/* The server does not show whether InnoDB has used the lack of checks. */
static bool may_undo_earlier_rows(void *connection)
{
    const long long unchecked = LS_OPTION_NO_FOREIGN_KEY_CHECKS | LS_OPTION_RELAXED_UNIQUE_CHECKS;
    uint64_t size = 0;

    return connection != NULL && ls_symbols.test_options(connection, unchecked) == unchecked &&
           ls_server_is_in_transaction() && ls_symbols.is_local(connection) &&
           ls_symbols.replicates(connection) &&
           (ls_symbols.streams(connection) || !ls_failed_statement_cache_size(connection, &size) ||
            size > 0);
}

/* The server has truncated its row events by now. The abort comes before InnoDB frees the rows, so
 * that the rollback fragment precedes other writes to them. It does nothing to a transaction that
 * is rolled back anyway. */
static int roll_back(uintptr_t a, uintptr_t b, uintptr_t c)
{
    ls_slot_note(LS_SLOT_ROLLBACK);
    void *connection = ls_server_connection();
    bool has_savepoint = connection != NULL && connection_with_savepoint == connection;
    const bool is_of_statement = (uint8_t)(ls_series()->has_participants ? b : c) == 0;

    if (has_savepoint) {
        connection_with_savepoint = NULL;
    }
    if (has_savepoint || has_lost_sent_rows(connection) ||
        (is_of_statement && may_undo_earlier_rows(connection))) {
        ls_symbols.abort_self(connection);
    }
    if (is_of_statement) {
        end_stray_transaction(connection);
    }
    ls_first_attempt_note();
    ls_statement_end_note_rollback();
    return innodb_rollback(a, b, c);
}

/* Whether a rollback of all row events writes to the binary log: a sequence's changes, or a
 * temporary table's. The server takes that for a commit, and forgets the stream. */
static bool logs_rollback(void *connection)
{
    void *cache = ls_symbols.row_cache(connection, false);

    return *ls_symbols.emulates_binlog == 0 &&
           ((cache != NULL && ls_symbols.cache_size(cache) > 0) ||
            ls_symbols.test_options(connection, LS_OPTION_BINLOG_THIS_TRX) != 0);
}

/* The server calls this for a savepoint that is older than the first row event. It may go on to
 * end the stream by itself, and then the transaction can continue. So the loss is only noted, and
 * the next write-set of that stream fails. */
static int roll_back_events(uintptr_t a, uintptr_t b, uintptr_t c)
{
    ls_slot_note(LS_SLOT_BINLOG_ROLLBACK);
    void *connection = ls_server_connection();
    bool all = (uint8_t)(ls_series()->has_participants ? b : c) != 0;

    if (all && connection != NULL && ls_symbols.streams(connection) &&
        ls_symbols.is_local(connection) && logs_rollback(connection)) {
        ls_symbols.abort_self(connection);
    }
    int result = binlog_rollback(a, b, c);
    (void)has_lost_sent_rows(connection);
    return result;
}

static bool has_slots(ls_storage_call *const *binlog, const struct ls_series *series)
{
    const struct ls_engine_slots *at = &series->slots;
    const void *known = series->has_participants ? ls_symbols.roll_back_11 : ls_symbols.roll_back;
    const void *rollback = ((const void *const *)binlog)[at->rollback];

    for (size_t i = 0; i < LS_TO_SAVEPOINT_RELEASE; i++) {
        if (binlog[at->savepoint + i] == NULL) {
            return false;
        }
    }
    const bool releases = binlog[at->savepoint + LS_TO_SAVEPOINT_RELEASE] != NULL;
    return releases == series->binlog_releases_savepoints && binlog[at->commit] != NULL &&
           rollback != NULL && (known == NULL || rollback == known);
}

/* The two handlertons, and the slots that they have in common. */
static struct {
    ls_storage_call **binlog, **innodb;
    struct ls_engine_slots at;
    bool verified;
} places;

/* Verifies the places only once, because the hooks change what is there. */
static bool find_places(void)
{
    const struct ls_symbols *s = &ls_symbols;

    if (places.verified || ls_series_binlog_engine() == NULL) {
        return places.verified;
    }
    places.binlog = (ls_storage_call **)ls_series_binlog_engine();
    places.innodb = (ls_storage_call **)s->find_engine(NULL, LS_DB_TYPE_INNODB);
    if (places.innodb == NULL || !has_slots(places.binlog, ls_series())) {
        return false;
    }
    places.at = ls_series()->slots;
    places.verified = places.innodb[places.at.savepoint] != NULL &&
                      places.innodb[places.at.commit] != NULL &&
                      places.innodb[places.at.rollback] != NULL;
    return places.verified;
}

static bool wrap(ls_storage_call **slot, ls_storage_call **original, ls_storage_call *wrapper)
{
    *original = *slot;
    return ls_slot_replace((void *)slot, (ls_slot_function *)wrapper);
}

bool ls_hook_binlog_rollback(void)
{
    return find_places() &&
           wrap(&places.binlog[places.at.rollback], &binlog_rollback, roll_back_events);
}

bool ls_hook_innodb_rollback(void)
{
    return find_places() && wrap(&places.innodb[places.at.rollback], &innodb_rollback, roll_back);
}

bool ls_hook_innodb_commit(void)
{
    return find_places() && wrap(&places.innodb[places.at.commit], &innodb_commit, commit);
}

bool ls_hook_innodb_prepare(void)
{
    const size_t slot = ls_series()->slots.prepare;

    if (!find_places() || !ls_unsynced_commit_find(places.innodb) ||
        !wrap(&places.innodb[slot], &innodb_prepare, prepare)) {
        return false;
    }
    return !ls_server_has_binlog() ||
           (places.binlog[slot] != NULL &&
            wrap(&places.binlog[slot], &binlog_prepare, prepare_events) && ls_binlog_offset_xids());
}

bool ls_hook_innodb_savepoint(void)
{
    return find_places() &&
           wrap(&places.innodb[places.at.savepoint], &innodb_savepoint, set_savepoint);
}

bool ls_failed_statement_sees_commits(void)
{
    return innodb_commit != NULL;
}

bool ls_failed_statement_sees_rollbacks(void)
{
    return innodb_rollback != NULL;
}

void ls_failed_statement_ask(ls_has_lost_rows *has_lost_rows, void *ctx)
{
    if (has_lost_rows != NULL) {
        has_lost_ctx = ctx;
    }
    atomic_store(&has_lost, has_lost_rows);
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

/* A killed statement has no error yet, and must not go on to commit its row events. */
void ls_failed_statement_roll_back_early(void)
{
    void *connection = ls_server_connection();

    if (innodb_rollback == NULL) {
        return;
    }
    if (ls_session_error() == 0) {
        ls_symbols.abort_self(connection);
    }
    if (ls_series()->has_participants) {
        (void)innodb_rollback((uintptr_t)connection, false, 0);
    } else {
        (void)innodb_rollback((uintptr_t)places.innodb, (uintptr_t)connection, false);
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
