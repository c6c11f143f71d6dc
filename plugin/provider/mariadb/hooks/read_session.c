/* See read_session.h.
 *
 * A LOCK TABLES can get its locks before an earlier commit is applied, which then waits for them.
 * It aborts itself, waits without the locks, and the server repeats it as after any conflict. In a
 * transaction or with autocommit off the server repeats nothing, but there the implicit commit
 * calls the provider before the locks are taken. */
#include "plugin/provider/mariadb/hooks/read_session.h"

#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/abi/table_use.h"
#include "plugin/provider/mariadb/server/locks/lock_waits.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/session/transaction_id.h"
#include "plugin/provider/mariadb/server/session/wait_state.h"
#include "plugin/server/constants.h"
#include "plugin/sql/head.h"
#include "plugin/sql/lexer.h"

#include <stdatomic.h>
#include <string.h>
#include <strings.h>

static const struct ls_read_waiter *_Atomic waiter;
static void *waiter_ctx;
static const void *sync_wait, *dirty_reads;
static atomic_bool sees_locks;

/* The LOCK TABLES on this thread. */
static thread_local struct {
    const void *connection;
    enum {
        UNCHECKED,
        YIELDED, /* it has aborted itself */
        REPEATS, /* and has waited since, so its second attempt is current */
        CURRENT,
    } state;
    int64_t began_us; /* tells a CURRENT one from the session's next */
} locking;

/* The handler at which this thread's CREATE TABLE ... SELECT has waited, or NULL. It stands for the
 * transaction, which the server begins only when it has created the table. */
static thread_local const void *copied;
/* The connection whose write on this thread has ended its wait, because an applier needs its locks.
 */
static thread_local const void *blocker;

static const void *find_variable(const char *name)
{
    return ls_symbols.find_variable(name, strlen(name));
}

void ls_read_session_watch(const struct ls_read_waiter *w, void *ctx)
{
    const struct ls_symbols *s = &ls_symbols;

    if (w != NULL && ls_series() != NULL && s->find_variable != NULL && s->session_slot != NULL &&
        s->global_slot != NULL && s->replicates != NULL && s->is_local != NULL) {
        sync_wait = find_variable("wsrep_sync_wait");
        dirty_reads = find_variable("wsrep_dirty_reads");
        waiter_ctx = ctx;
    }
    atomic_store(&waiter, sync_wait != NULL && dirty_reads != NULL ? w : NULL);
}

bool ls_read_session_sees_locks(void)
{
    atomic_store(&sees_locks,
                 ls_lock_waits_known() && ls_statement_session_init() && ls_wait_state_init());
    return atomic_load(&sees_locks);
}

static unsigned own_setting(void *connection)
{
    return *(const unsigned *)(const void *)ls_symbols.session_slot(sync_wait, connection, NULL);
}

bool ls_read_session_waits(void)
{
    void *connection = ls_server_connection();
    const bool *is_client = ls_connection_client_flag(connection);

    return atomic_load(&waiter) != NULL && is_client != NULL && *is_client &&
           (own_setting(connection) & LS_WSREP_SYNC_WAIT_BEFORE_READ) != 0 &&
           ls_symbols.replicates(connection) &&
           *(const char *)(const void *)ls_symbols.session_slot(dirty_reads, connection, NULL) == 0;
}

/* ---- the server's call ---- */

/* A derived table has an empty schema, and its own tables are in the same list. */
static bool is_of_server(const struct ls_server_table_use *use)
{
    const struct ls_table_use_names *t = ls_table_use_names(use);
    static const char *const schemas[] = {"", "performance_schema", "sys"};

    if (t == NULL || t->db.str == NULL) {
        return false;
    }
    for (size_t i = 0; i < sizeof(schemas) / sizeof(schemas[0]); i++) {
        if (strcmp(t->db.str, schemas[i]) == 0) {
            return true;
        }
    }
    return strcasecmp(t->db.str, "information_schema") == 0;
}

/* Whether the statement is a SELECT that names no stored function, and tables of
 * information_schema, performance_schema and sys at most. False if its session has asked for the
 * wait, by another value than the global one or by that for SHOW: programs use SELECT 1 to catch
 * up. */
static bool names_only_servers_tables(void)
{
    void *connection = ls_server_connection();

    if (atomic_load(&waiter) == NULL || connection == NULL) {
        return false;
    }
    const unsigned own = own_setting(connection);
    const void *global = (const void *)ls_symbols.global_slot(sync_wait, NULL, NULL);
    const struct ls_parsed *p = ls_parsed_find(connection);

    if (own != *(const volatile unsigned *)global || (own & LS_WSREP_SYNC_WAIT_BEFORE_SHOW) != 0 ||
        p == NULL || p->command != LS_SQLCOM_SELECT || p->routine_count != 0) {
        return false;
    }
    const struct ls_server_table_use *t = (const void *)p->table;
    while (t != NULL && is_of_server(t)) {
        t = t->next;
    }
    return t == NULL;
}

struct wanted_lock {
    unsigned long holder;
    const struct ls_table_use_names *table;
    bool is_held;
};

static void find_lock(void *ctx, const struct ls_table_lock *lock)
{
    struct wanted_lock *w = ctx;

    w->is_held |= lock->granted && lock->connection_id == w->holder && lock->db != NULL &&
                  strcmp(lock->db, w->table->db.str) == 0 &&
                  strcmp(lock->table, w->table->name.str) == 0;
}

bool ls_read_session_selects_tables_of(unsigned long holder)
{
    const struct ls_parsed *p =
        atomic_load(&sees_locks) ? ls_parsed_find(ls_server_connection()) : NULL;

    if (p == NULL || p->command != LS_SQLCOM_SELECT || p->routine_count != 0) {
        return false;
    }
    for (const struct ls_server_table_use *t = (const void *)p->table; t != NULL; t = t->next) {
        struct wanted_lock w = {holder, ls_table_use_names(t), false};

        if (w.table != NULL && w.table->db.str != NULL && w.table->name.str != NULL) {
            ls_table_locks_each_as_client(find_lock, &w);
        }
        if (!w.is_held) {
            return false;
        }
    }
    return p->table != NULL;
}

/* ROLLBACK AND CHAIN asks while the transaction that it has ended still has its id. */
static struct ls_wait_step step_of_call(void *connection)
{
    const char *state = ls_symbols.transaction_state(connection);
    const bool has_ended = strcmp(state, "aborted") == 0 || strcmp(state, "committed") == 0;

    return ls_wait_state_step(ls_wait_state_get(connection), LS_WAIT_CALL,
                              has_ended ? LS_NO_TRANSACTION
                                        : ls_symbols.transaction_id(connection));
}

/* A SELECT that is spared here waits if it takes a table of InnoDB, as through a view in sys. */
bool ls_read_session_begin_call(void)
{
    void *connection = atomic_load(&sees_locks) ? ls_server_connection() : NULL;

    return (connection == NULL || (copied == NULL && step_of_call(connection).waits)) &&
           !names_only_servers_tables();
}

bool ls_read_session_end_call(bool is_current)
{
    void *connection = atomic_load(&sees_locks) ? ls_server_connection() : NULL;

    if (connection != NULL) {
        ls_wait_state_set(connection,
                          is_current ? step_of_call(connection).next : (struct ls_wait_state){});
    }
    return connection != NULL;
}

/* ---- a wait with metadata locks ---- */

/* As after a BF abort, the server rolls the transaction back, and may repeat the statement. */
static int yield(void *connection)
{
    ls_symbols.abort_self(connection);
    ls_symbols.request_rollback(connection, true);
    return LS_HA_ERR_LOCK_DEADLOCK;
}

static int error_of_failed_wait(void)
{
    return ls_server_is_killed() ? LS_HA_ERR_ABORTED_BY_USER : LS_HA_ERR_LOCK_WAIT_TIMEOUT;
}

/* Returns 0, or the handler's error. An applier that needs the locks aborts and kills the statement
 * before it waits for them. One that is queued behind a LOCK TABLES does neither. */
static int end_wait(void *connection, enum ls_read_wait result)
{
    if (result == LS_READ_CURRENT) {
        return 0;
    }
    if (result != LS_READ_BLOCKS &&
        strcmp(ls_symbols.transaction_state(connection), "must_abort") != 0) {
        return error_of_failed_wait();
    }
    blocker = ls_session_command() == LS_COMMAND_ROWS ? connection : NULL;
    return yield(connection);
}

static bool needs_wait(const struct ls_read_waiter *w)
{
    return ls_read_session_waits() && !w->has_current_lock(waiter_ctx);
}

static int wait_at_table(const struct ls_read_waiter *w, void *connection)
{
    return needs_wait(w) ? end_wait(connection, w->wait(waiter_ctx)) : 0;
}

bool ls_read_session_may_put_off(int64_t *applied)
{
    const struct ls_read_waiter *w = atomic_load(&waiter);

    return w != NULL && w->may_put_off(waiter_ctx, applied);
}

enum ls_read_wait ls_read_session_confirm(int64_t applied)
{
    const struct ls_read_waiter *w = atomic_load(&waiter);

    return w != NULL ? w->confirm(waiter_ctx, applied) : LS_READ_FAILED;
}

int ls_read_session_wait_late(void *connection, const int64_t *applied)
{
    const struct ls_read_waiter *w = atomic_load(&waiter);
    const int error = end_wait(connection, applied != NULL ? ls_read_session_confirm(*applied)
                                           : w != NULL     ? w->wait(waiter_ctx)
                                                           : LS_READ_FAILED);

    if (error == 0) {
        ls_wait_state_set(connection, (struct ls_wait_state){
                                          LS_WAIT_OVER, ls_symbols.transaction_id(connection)});
    }
    return error;
}

/* At a sequence's first open the server holds the sequence's own lock, and reads its row without a
 * row lock or a snapshot. It lists the table among the connection's open ones only after that. Only
 * sequences and partitioned tables have another handler around InnoDB's. */
static bool is_being_opened(void *connection, const void *handler)
{
    struct ls_piece name[2];
    int error = 0;

    if (ls_open_table_handler(handler) == handler) {
        return false;
    }
    return ls_open_table_name(handler, name) != LS_OPEN_TABLE_PERMANENT ||
           (ls_symbols.find_write_locked(connection, name[0].data, name[1].data, &error) == NULL &&
            error == LS_ER_TABLE_NOT_LOCKED);
}

static bool may_name(const struct ls_server_table_use *use, const struct ls_piece name[2])
{
    const struct ls_table_use_names *t = ls_table_use_names(use);

    return t == NULL || t->db.str == NULL || t->name.str == NULL ||
           (strcasecmp(t->db.str, name[0].data) == 0 && strcasecmp(t->name.str, name[1].data) == 0);
}

/* A CREATE TABLE ... SELECT waits at a table that it reads, before it has dropped or created one.
 * When it locks the new table, the server has taken that out of the statement's list. */
static bool is_source_of_copy(void *connection, const void *handler)
{
    const struct ls_parsed *p = ls_parsed_find(connection);
    struct ls_piece name[2];

    if (p == NULL || ls_open_table_name(handler, name) == LS_OPEN_TABLE_UNKNOWN) {
        return true;
    }
    const struct ls_server_table_use *t = (const void *)p->table;
    while (t != NULL && !may_name(t, name)) {
        t = t->next;
    }
    return t != NULL;
}

/* The server writes its own tables without a transaction, and means those rows to stay here. */
static bool is_servers_write(const void *handler, bool writes)
{
    struct ls_piece name[2];

    return writes && ls_open_table_name(handler, name) == LS_OPEN_TABLE_PERMANENT &&
           strcmp(name[0].data, "mysql") == 0;
}

static bool creates_temporary_table(void)
{
    if (!ls_session_creates_table()) {
        return false;
    }
    const struct ls_sql_text text = ls_statement_session_text();

    return ls_statement_parse(&text).temporary;
}

/* Returns the id of the connection's transaction, and begins one for a statement that is part of a
 * transaction. DDL and maintenance commit by themselves, and get none. */
static uint64_t join_transaction(void *connection, const void *handler, bool writes)
{
    const uint64_t id = ls_symbols.transaction_id(connection);

    if (id != LS_NO_TRANSACTION &&
        strcmp(ls_symbols.transaction_state(connection), "committed") != 0) {
        return id;
    }
    const bool is_due = ls_session_evaluates() || ls_session_reads_rows() ||
                        ls_session_command() == LS_COMMAND_ROWS || creates_temporary_table();

    if (!is_due || strcmp(ls_symbols.client_state(connection), "exec") != 0 ||
        ls_statement_session_follows_primary() || is_servers_write(handler, writes)) {
        return id;
    }
    ls_transaction_id_end_committed(connection);
    return ls_symbols.transaction_id(connection) == LS_NO_TRANSACTION
               ? ls_transaction_id_begin(connection)
               : id;
}

static int wait_before_rows(const struct ls_read_waiter *w, void *connection, const void *handler,
                            bool writes, bool (*puts_off)(void *connection, const void *handler))
{
    const uint64_t id = join_transaction(connection, handler, writes);

    if (copied != NULL) {
        return 0;
    }
    if (ls_session_creates_table() && !is_source_of_copy(connection, handler)) {
        return 0;
    }
    if (id == LS_NO_TRANSACTION) {
        copied = ls_session_creates_table() ? handler : NULL;
        return copied != NULL ? wait_at_table(w, connection) : 0;
    }
    const bool is_explicit = ls_symbols.test_options(connection, LS_OPTION_BEGIN) != 0;
    const struct ls_wait_step step = ls_wait_state_step(
        ls_wait_state_get(connection), is_explicit ? LS_WAIT_TABLE_AFTER_BEGIN : LS_WAIT_TABLE, id);
    const bool waits = step.waits && needs_wait(w);

    if (waits && writes && puts_off(connection, handler)) {
        ls_wait_state_set(connection, (struct ls_wait_state){});
        return 0;
    }
    const int error = waits ? end_wait(connection, w->wait(waiter_ctx)) : 0;

    ls_wait_state_set(connection, error == 0 ? step.next : (struct ls_wait_state){});
    return error;
}

void ls_read_session_unlock(const void *handler)
{
    copied = copied == handler ? NULL : copied;
}

/* ---- LOCK TABLES ---- */

/* FLUSH TABLES t WITH READ LOCK, or FOR EXPORT, takes its locks as LOCK TABLES does. */
static bool flushes_and_locks(void)
{
    if (!ls_session_may_block_commits() || !ls_statement_session_is_known()) {
        return false;
    }
    const struct ls_sql_text text = ls_statement_session_text();
    struct ls_lexer s = ls_lexer_begin(&text), again = s;
    const struct ls_parsed *p = ls_parsed_find(ls_server_connection());

    return p != NULL && p->table != NULL &&
           (ls_lexer_seek(&s, "FOR EXPORT") || ls_lexer_seek(&again, "WITH READ LOCK"));
}

bool ls_read_session_takes_locks(void)
{
    return ls_session_locks_tables() || flushes_and_locks();
}

bool ls_read_session_has_current_locks(void)
{
    return atomic_load(&sees_locks) && ls_server_holds_table_locks();
}

static int64_t statement_time(void)
{
    uint32_t microseconds = 0;

    (void)ls_session_microseconds(&microseconds);
    return ls_session_seconds() * 1000000 + microseconds;
}

static bool has_waited(void *connection)
{
    const unsigned long *retries = ls_connection_retries(connection);

    return locking.connection == connection &&
           (locking.state == CURRENT ? locking.began_us == statement_time()
                                     : locking.state == REPEATS && retries != NULL && *retries > 0);
}

static int check_locks(const struct ls_read_waiter *w, void *connection)
{
    const enum ls_read_wait result = has_waited(connection) ? LS_READ_CURRENT : w->wait(waiter_ctx);

    locking.connection = connection;
    locking.began_us = statement_time();
    locking.state = result == LS_READ_CURRENT  ? CURRENT
                    : result == LS_READ_BLOCKS ? YIELDED
                                               : UNCHECKED;
    if (result == LS_READ_BLOCKS) {
        return yield(connection);
    }
    return result == LS_READ_CURRENT ? 0 : error_of_failed_wait();
}

static bool is_replicated(void *connection)
{
    return atomic_load(&sees_locks) && connection == ls_server_connection() &&
           ls_symbols.is_local(connection) && ls_symbols.replicates(connection);
}

int ls_read_session_lock(void *connection, const void *handler, int type,
                         bool (*puts_off)(void *connection, const void *handler))
{
    const struct ls_read_waiter *w = atomic_load(&waiter);

    if (w == NULL || !is_replicated(connection) || is_being_opened(connection, handler)) {
        return 0;
    }
    if (ls_server_holds_table_locks()) {
        return ls_read_session_takes_locks() && ls_read_session_waits() ? check_locks(w, connection)
                                                                        : 0;
    }
    if (type == LS_F_WRLCK && ls_server_autocommit_is_off()) {
        ls_server_join_innodb(ls_symbols.find_engine(NULL, LS_DB_TYPE_INNODB));
    }
    return wait_before_rows(w, connection, handler, type == LS_F_WRLCK, puts_off);
}

void ls_read_session_use(void *connection, const void *handler, int type)
{
    if (ls_server_holds_table_locks() && is_replicated(connection)) {
        (void)join_transaction(connection, handler, type >= LS_TL_WRITE_ALLOW_WRITE);
    }
}

/* The server is about to take the locks, for the first or the second time. */
static void wait_before_locks(const struct ls_read_waiter *w, void *connection, bool has_yielded)
{
    if (has_yielded) {
        locking.state = w->resume(waiter_ctx) == LS_READ_CURRENT ? REPEATS : UNCHECKED;
    } else if (ls_session_error() == 0 && !ls_server_holds_table_locks() &&
               w->wait(waiter_ctx) == LS_READ_CURRENT) {
        locking.connection = connection;
        locking.state = CURRENT;
        locking.began_us = statement_time();
    }
}

void ls_read_session_release(bool has_sent)
{
    const struct ls_read_waiter *w = atomic_load(&waiter);
    void *connection = ls_server_connection();

    if (w == NULL || !ls_server_can_withhold_answer()) {
        return;
    }
    const bool has_yielded =
        locking.connection == connection && locking.state == YIELDED && ls_session_error() != 0;
    const bool has_blocked = blocker == connection && !has_sent;

    locking.state = UNCHECKED;
    blocker = NULL;
    if (has_blocked) {
        /* Or its repetition would take the locks again before that applier has finished. */
        (void)w->wait(waiter_ctx);
    }
    if (atomic_load(&sees_locks) && ls_read_session_takes_locks() && ls_read_session_waits()) {
        void *left = has_sent ? ls_server_leave_connection() : NULL;

        if (!has_sent || left != NULL) {
            wait_before_locks(w, connection, has_yielded);
        }
        ls_server_enter_connection(left);
    }
}
