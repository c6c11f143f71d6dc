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
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/server/constants.h"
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

/* The last SELECT on this thread has not waited, because of the tables that it names. */
static thread_local bool is_exempt;
/* The handler at which this thread's statement has waited, or NULL. A trigger can lock and unlock
 * further ones for each row. */
static thread_local const void *waited_at;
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

void ls_read_session_sees_locks(void)
{
    atomic_store(&sees_locks, ls_lock_waits_known() && ls_symbols.abort_self != NULL &&
                                  ls_symbols.request_rollback != NULL);
}

static unsigned own_setting(void *connection)
{
    return *(const unsigned *)(const void *)ls_symbols.session_slot(sync_wait, connection, NULL);
}

/* ---- statements that need no wait ---- */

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

bool ls_read_session_needs_no_wait(void)
{
    is_exempt = names_only_servers_tables();
    return is_exempt;
}

/* ---- the end of a wait with metadata locks ---- */

/* A write reads too: the rows that it matches, their parents, and keys that must be unique. With
 * autocommit off, the first one also takes the place of BEGIN. */
static bool is_unwaited_write(void *connection)
{
    const unsigned own_wait = ls_session_adds_rows() ? LS_WSREP_SYNC_WAIT_BEFORE_INSERT_REPLACE
                                                     : LS_WSREP_SYNC_WAIT_BEFORE_UPDATE_DELETE;

    return ls_session_command() == LS_COMMAND_ROWS && (own_setting(connection) & own_wait) == 0;
}

/* As after a BF abort, the server rolls the transaction back, and may repeat the statement. */
static int yield(void *connection)
{
    ls_symbols.abort_self(connection);
    ls_symbols.request_rollback(connection, true);
    return LS_HA_ERR_LOCK_DEADLOCK;
}

/* Returns 0, or the handler's error. An applier that needs the locks aborts and kills the statement
 * before it waits for them. One that is queued behind a LOCK TABLES does neither. */
static int end_wait(void *connection, const void *handler, enum ls_read_wait result)
{
    if (result == LS_READ_CURRENT) {
        waited_at = handler;
        return 0;
    }
    if (result != LS_READ_BLOCKS &&
        strcmp(ls_symbols.transaction_state(connection), "must_abort") != 0) {
        return ls_server_is_killed() ? LS_HA_ERR_ABORTED_BY_USER : LS_HA_ERR_LOCK_WAIT_TIMEOUT;
    }
    blocker = is_unwaited_write(connection) ? connection : NULL;
    return blocker != NULL ? yield(connection) : LS_HA_ERR_LOCK_DEADLOCK;
}

/* ---- a connection that was reset ---- */

/* Returns the server's flag of a client's connection if a reset has cleared it, or else NULL. */
static bool *cleared_flag(void *connection)
{
    bool *flag = ls_connection_client_flag(connection);
    size_t size = 0;

    return flag != NULL && !*flag && ls_server_can_withhold_answer() &&
                   ls_symbols.is_local(connection) && ls_client_socket_packet(&size) != NULL
               ? flag
               : NULL;
}

static bool asks_for(void *connection, unsigned kinds)
{
    return (own_setting(connection) & kinds) != 0 && ls_symbols.replicates(connection) &&
           *(const char *)(const void *)ls_symbols.session_slot(dirty_reads, connection, NULL) == 0;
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
    if (!ls_session_creates_table()) {
        return false;
    }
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

static int wait_after_reset(const struct ls_read_waiter *w, void *connection, const void *handler,
                            bool *flag)
{
    const unsigned kinds = LS_WSREP_SYNC_WAIT_BEFORE_READ |
                           LS_WSREP_SYNC_WAIT_BEFORE_UPDATE_DELETE |
                           LS_WSREP_SYNC_WAIT_BEFORE_INSERT_REPLACE;
    const bool is_dml = ls_session_reads_rows() || ls_session_command() == LS_COMMAND_ROWS;

    if (!(is_dml || ls_session_evaluates() || is_source_of_copy(connection, handler)) ||
        ls_symbols.has_priority(connection, 0) != 0) {
        return 0;
    }
    const int error =
        asks_for(connection, kinds) ? end_wait(connection, handler, w->wait(waiter_ctx)) : 0;

    *flag = error == 0;
    return error;
}

/* ---- reads that are no SELECT ---- */

/* A view in sys can have any table. */
static bool is_of_user(const void *handler)
{
    struct ls_piece name[2];

    return ls_open_table_name(handler, name) == LS_OPEN_TABLE_PERMANENT &&
           strcmp(name[0].data, "mysql") != 0;
}

/* A stream's commit removes its fragments from this table. The server has ended the transaction by
 * then, and shows no command, as for an expression. */
static bool is_streaming_log(const void *handler)
{
    struct ls_piece name[2];

    return ls_open_table_name(handler, name) == LS_OPEN_TABLE_PERMANENT &&
           strcmp(name[0].data, "mysql") == 0 && strcmp(name[1].data, "wsrep_streaming_log") == 0;
}

static bool lacks_wait(void *connection, const void *handler)
{
    const bool is_due = (ls_session_evaluates() && !is_streaming_log(handler)) ||
                        is_unwaited_write(connection) || is_source_of_copy(connection, handler) ||
                        (is_exempt && ls_session_selects() && is_of_user(handler));

    return is_due && ls_server_can_withhold_answer() && ls_symbols.is_local(connection) &&
           ls_read_session_waits() && !ls_session_is_in_transaction();
}

static int wait_before_rows(const struct ls_read_waiter *w, void *connection, const void *handler)
{
    if (waited_at != NULL || !lacks_wait(connection, handler)) {
        return 0;
    }
    return end_wait(connection, handler,
                    w->has_current_lock(waiter_ctx) ? LS_READ_CURRENT : w->wait(waiter_ctx));
}

void ls_read_session_unlock(const void *handler)
{
    waited_at = waited_at == handler ? NULL : waited_at;
}

/* ---- LOCK TABLES ---- */

bool ls_read_session_waits(void)
{
    void *connection = ls_server_connection();
    const bool *flag = ls_connection_client_flag(connection);

    return atomic_load(&waiter) != NULL && flag != NULL &&
           (*flag || cleared_flag(connection) != NULL) &&
           asks_for(connection, LS_WSREP_SYNC_WAIT_BEFORE_READ);
}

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
    return result == LS_READ_CURRENT ? 0 : LS_HA_ERR_LOCK_WAIT_TIMEOUT;
}

int ls_read_session_lock(void *connection, const void *handler)
{
    const struct ls_read_waiter *w = atomic_load(&waiter);

    if (w == NULL || !atomic_load(&sees_locks) || connection != ls_server_connection()) {
        return 0;
    }
    if (ls_server_holds_table_locks()) {
        return ls_read_session_takes_locks() && ls_read_session_waits() ? check_locks(w, connection)
                                                                        : 0;
    }
    bool *flag = cleared_flag(connection);
    return flag != NULL ? wait_after_reset(w, connection, handler, flag)
                        : wait_before_rows(w, connection, handler);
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
    bool *flag = cleared_flag(connection);

    locking.state = UNCHECKED;
    blocker = NULL;
    if (has_blocked) {
        /* Or its repetition would take the locks again before that applier has finished. */
        (void)w->wait(waiter_ctx);
    }
    if (flag != NULL && !ls_session_is_in_transaction()) {
        *flag = true;
    }
    if (atomic_load(&sees_locks) && ls_read_session_takes_locks() && ls_read_session_waits()) {
        void *left = has_sent ? ls_server_leave_connection() : NULL;

        if (!has_sent || left != NULL) {
            wait_before_locks(w, connection, has_yielded);
        }
        ls_server_enter_connection(left);
    }
}
