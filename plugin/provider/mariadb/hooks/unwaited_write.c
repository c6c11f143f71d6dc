/* See unwaited_write.h. The server repeats a text as after any conflict. It has no such step for a
 * prepared statement, but prepares and executes that again if it is told that a table has changed.
 */
#include "plugin/provider/mariadb/hooks/unwaited_write.h"

#include "plugin/provider/mariadb/hooks/error_handler.h"
#include "plugin/provider/mariadb/hooks/failed_statement.h"
#include "plugin/provider/mariadb/hooks/generated_ids.h"
#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/hooks/read_session.h"
#include "plugin/provider/mariadb/hooks/write_statement.h"
#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/abi/table_use.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/first_attempt.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/session/transaction_id.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/server/constants.h"

#include "certification/order/unwaited.h"
#include "plugin/sql/simple_write.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t TEXT_MAX = 65'536; /* a longer statement takes more time than its wait */

/* This thread's attempt. A statement stays on its thread. */
static thread_local struct {
    enum ls_unwaited_phase phase, next;
    void *connection;
    uint64_t trx_id;
    const void *handler;
    struct ls_piece table[2];
    unsigned index;
    int64_t applied; /* the node's position when it began */
    void *observer;  /* of a prepared statement, until its execution ends */
    bool repeats;    /* the connection's next attempt waits */
} own;

static _Atomic uint64_t committed, repeated;

/* ---- which statements ---- */

static unsigned long session_number(void *connection, const void *_Atomic *variable,
                                    const char *name)
{
    if (*variable == NULL) {
        *variable = ls_symbols.find_variable(name, strlen(name));
    }
    return *(const unsigned long *)(const void *)ls_symbols.session_slot(*variable, connection,
                                                                         NULL);
}

/* With wsrep_retry_autocommit=0 a session asks for no repetition at all. */
static bool session_allows_repetition(void *connection)
{
    static const void *_Atomic limit, *_Atomic fragment_size;

    ls_first_attempt_note();
    return ls_first_attempt() != NULL && ls_first_attempt()->is_self_contained &&
           session_number(connection, &limit, "wsrep_retry_autocommit") > 0 &&
           session_number(connection, &fragment_size, "wsrep_trx_fragment_size") == 0;
}

/* A trigger counts as a routine. */
static bool is_clients_own(void *connection, const struct ls_parsed *p)
{
    if (p == NULL || p->routine_count != 0) {
        return false;
    }
    if (ls_server_executes_query()) {
        return ls_parsed_is_outermost(p, connection);
    }
    return ls_symbols.command(connection) == LS_COM_STMT_EXECUTE &&
           ls_symbols.prepare_again != NULL && ls_symbols.kill_error != NULL &&
           ls_write_statement_can_be_ordered() && !ls_write_statement_is_in_program();
}

static bool is_named(const struct ls_server_text *text, struct ls_piece name)
{
    return text->length == name.len && memcmp(text->str, name.data, name.len) == 0;
}

/* The statement's first table has another name if it is a view. */
static bool writes_fitting_table(const struct ls_parsed *p, const void *handler)
{
    const struct ls_table_use_names *first =
        p->table != NULL ? ls_table_use_names((const void *)p->table) : NULL;

    if (first == NULL || ls_open_table_handler(handler) != handler ||
        ls_open_table_name(handler, own.table) != LS_OPEN_TABLE_PERMANENT ||
        !is_named(&first->db, own.table[0]) || !is_named(&first->name, own.table[1]) ||
        strcmp(own.table[0].data, "mysql") == 0) {
        return false;
    }
    const struct ls_table_traits traits = ls_table_traits_get(own.table[0], own.table[1]);

    return traits.has_simple_defaults && ls_unwaited_fits(&traits);
}

/* In some character sets a quote's byte can be part of a letter. */
static bool has_simple_text(void)
{
    struct ls_sql_text text = ls_statement_session_text();
    unsigned char bits = 0;

    if (text.len > TEXT_MAX) {
        return false;
    }
    for (size_t i = 0; i < text.len; i++) {
        bits |= (unsigned char)text.at[i];
    }
    char *utf8 = bits >= 0x80 ? ls_nested_to_utf8(text.at, text.len, &text.len) : NULL;

    text.at = utf8 != NULL ? utf8 : text.at;
    const bool is = (bits < 0x80 || utf8 != NULL) && ls_write_is_simple(&text);
    free(utf8);
    return is;
}

bool ls_unwaited_write_begin(void *connection, const void *handler)
{
    unsigned long *retries = ls_connection_retries(connection);
    const bool is_repetition = own.repeats && own.connection == connection;

    own = (typeof(own)){.connection = connection, .handler = handler};
    if (retries == NULL || ls_connection_pending_error(connection) == NULL) {
        return false;
    }
    if (is_repetition) {
        atomic_fetch_add_explicit(&repeated, 1, memory_order_relaxed);
        *retries = 0;
        return false;
    }
    const struct ls_parsed *p = ls_parsed_find(connection);

    if (*retries != 0 || ls_server_is_in_transaction() || !ls_failed_statement_sees_rollbacks() ||
        !is_clients_own(connection, p) || !session_allows_repetition(connection) ||
        !has_simple_text() || !writes_fitting_table(p, handler) ||
        !ls_read_session_may_put_off(&own.applied)) {
        return false;
    }
    if (!ls_server_executes_query() &&
        (own.observer = ls_connection_observer(connection, handler)) == NULL) {
        return false;
    }
    own.trx_id = ls_symbols.transaction_id(connection);
    own.phase = LS_UNWAITED_UNTOUCHED;
    return true;
}

/* A replay runs on this thread too, with a connection of its own. */
bool ls_unwaited_write_is_running(void)
{
    return own.phase != LS_UNWAITED_NONE && own.connection == ls_server_connection() &&
           own.trx_id == ls_symbols.transaction_id(own.connection);
}

bool ls_unwaited_write_is_doubtful(void)
{
    return ls_unwaited_write_is_running() && !ls_unwaited_is_provable(own.phase);
}

/* ---- its rows ---- */

static int before(const void *handler, enum ls_unwaited_call call)
{
    own.next = ls_unwaited_step(own.phase, handler == own.handler ? call : LS_UNWAITED_OTHER);
    if (own.next != LS_UNWAITED_NONE) {
        return 0;
    }
    const bool has_touched = own.phase != LS_UNWAITED_UNTOUCHED;
    const int error = ls_read_session_wait_late(own.connection, has_touched ? &own.applied : NULL);

    own.phase =
        has_touched && error == LS_HA_ERR_LOCK_DEADLOCK ? LS_UNWAITED_DOUBTFUL : LS_UNWAITED_NONE;
    return error;
}

void ls_unwaited_write_note_index(unsigned index)
{
    own.index = index;
}

int ls_unwaited_write_before_find(const void *handler, unsigned long parts, int how)
{
    if (!ls_unwaited_write_is_running()) {
        return 0;
    }
    const uint64_t all =
        own.index < LS_INDEXES_MAX
            ? ls_table_traits_unique_parts(own.table[0], own.table[1], (uint8_t)own.index)
            : 0;
    const bool finds_one = how == LS_HA_READ_KEY_EXACT && all != 0 && (parts & all) == all;

    return before(handler, finds_one ? LS_UNWAITED_FIND : LS_UNWAITED_OTHER);
}

int ls_unwaited_write_before_change(const void *handler)
{
    return ls_unwaited_write_is_running() ? before(handler, LS_UNWAITED_CHANGE) : 0;
}

int ls_unwaited_write_before_insert(const void *handler, const uint8_t *row)
{
    if (!ls_unwaited_write_is_running()) {
        return 0;
    }
    return before(handler, ls_generated_ids_needs_none(own.table, row) ? LS_UNWAITED_INSERT
                                                                       : LS_UNWAITED_OTHER);
}

int ls_unwaited_write_before_other(void)
{
    return ls_unwaited_write_is_running() ? before(NULL, LS_UNWAITED_OTHER) : 0;
}

int ls_unwaited_write_after(int error)
{
    if (ls_unwaited_write_is_running()) {
        own.phase = error == 0 ? own.next : LS_UNWAITED_DOUBTFUL;
    }
    return error;
}

/* ---- its end ---- */

/* These errors say nothing about any row. */
static bool has_given_up(void)
{
    const unsigned error = ls_session_error();

    return error == LS_ER_LOCK_WAIT_TIMEOUT || error == LS_ER_QUERY_INTERRUPTED ||
           error == LS_ER_STATEMENT_TIMEOUT || error == LS_ER_CONNECTION_KILLED;
}

/* Returns whether the statement's answer is final: its own, or the error of a failed wait. */
static bool is_final(void)
{
    const struct ls_answer answer = ls_connection_take_answer(own.connection);
    const enum ls_read_wait result = ls_read_session_confirm(own.applied);

    if (result != LS_READ_FAILED) {
        ls_connection_put_answer(own.connection, &answer);
    } else if (ls_session_error() == 0 && ls_server_is_killed()) {
        ls_error_handler_fail_wait(LS_ER_QUERY_INTERRUPTED);
    } else if (ls_session_error() == 0) {
        ls_symbols.raise_error(LS_ER_LOCK_WAIT_TIMEOUT, 0);
    }
    return result != LS_READ_BLOCKS;
}

/* The server has freed the rows of a transaction without a write-set by now. */
bool ls_unwaited_write_release(bool has_sent)
{
    if (!ls_unwaited_write_is_running()) {
        return false;
    }
    int *pending = ls_connection_pending_error(own.connection);

    own.phase = LS_UNWAITED_NONE;
    if (*pending == LS_PENDING_NONE && has_sent) {
        atomic_fetch_add_explicit(&committed, 1, memory_order_relaxed);
    } else if (*pending == LS_PENDING_NONE && !has_given_up() && !is_final()) {
        *pending = LS_PENDING_DEADLOCK;
    }
    own.repeats = *pending == LS_PENDING_DEADLOCK;
    return own.repeats;
}

/* A BF abort kills the query too. A transaction that must be replayed is left to the server. */
void ls_unwaited_write_end_execution(void)
{
    void *connection = own.observer != NULL ? ls_server_connection() : NULL;
    void *observer = own.observer;

    if (connection == NULL || connection != own.connection) {
        return;
    }
    own.observer = NULL;
    if (ls_unwaited_write_is_running()) {
        ls_transaction_id_end_failed(connection);
    }
    const int kill = own.repeats ? ls_symbols.kill_error(connection) : 0;

    own.repeats &= kill == 0 || kill == LS_ER_QUERY_INTERRUPTED;
    if (own.repeats) {
        *ls_connection_pending_error(connection) = LS_PENDING_NONE;
        ls_symbols.reset_killed(connection);
        (void)ls_connection_take_answer(connection);
        (void)ls_symbols.prepare_again(observer, connection);
    }
}

struct ls_unwaited_counts ls_unwaited_write_counts(void)
{
    return (struct ls_unwaited_counts){atomic_load(&committed), atomic_load(&repeated)};
}
