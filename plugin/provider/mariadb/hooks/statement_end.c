/* See statement_end.h. */
#include "plugin/provider/mariadb/hooks/statement_end.h"

#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/plain_answers.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/server/constants.h"
#include "plugin/sql/head.h"

#include <string.h>

static const char not_run[] = LS_REPLAYED_NOT_RUN;
static const char program_ended[] =
    "The open transaction was committed, but a conflict has ended the stored program at that "
    "commit. The program's remaining statements were not executed";

/* The last transaction of this thread that had to be replayed. */
static thread_local struct {
    void *connection;
    uint64_t trx_id;
    const char *error; /* NULL: OK is the right answer */
    int64_t row_count;
    struct ls_answer answer; /* the statement's own, from before its commit */
} replayed;

static bool is_in_state(const void *connection, const char *state)
{
    return strcmp(ls_symbols.transaction_state(connection), state) == 0;
}

static bool only_commits(const struct ls_lexer *s)
{
    return ls_replayed_only_commits(*s, ls_lexer_is(s, "COMMIT") && ls_session_chains_commits());
}

static const char *error_after_replay(void)
{
    const struct ls_sql_text text = ls_statement_session_text();
    const struct ls_lexer s = ls_statement_parse(&text).at_verb;

    if (!ls_server_is_in_transaction()) {
        return ls_replayed_returns_rows(s, ls_session_selects()) ? LS_REPLAYED_NO_RESULT : NULL;
    }
    return only_commits(&s) ? NULL : not_run;
}

void ls_statement_end_note_rollback(void)
{
    void *connection = ls_server_connection();
    const int64_t *row_count = ls_connection_row_count(connection);

    if (ls_connection_pending_error(connection) != NULL && is_in_state(connection, "must_replay") &&
        !ls_statement_session_follows_primary()) {
        replayed.connection = connection;
        replayed.trx_id = ls_symbols.transaction_id(connection);
        replayed.error = error_after_replay();
        replayed.row_count = row_count != NULL && !ls_server_is_in_transaction() ? *row_count : 0;
        replayed.answer = ls_connection_take_answer(connection);
        ls_connection_put_answer(connection, &replayed.answer);
    }
}

/* A prepared statement has given way to the client's own by the time of its replay. */
static bool is_in_program(void *connection)
{
    const struct ls_parsed *p = ls_parsed_find(connection);

    return p != NULL && !ls_parsed_is_outermost(p, connection);
}

/* A stored program has ended a result before the replay. It takes any error of a replayed statement
 * back, except a pending one. The server holds the connection's lock here. */
static void answer_replayed(void *connection, int *pending, bool has_created_table)
{
    int64_t *row_count = ls_connection_row_count(connection);
    const char *error = has_created_table ? NULL : replayed.error;

    replayed.connection = NULL;
    if (replayed.trx_id != ls_symbols.transaction_id(connection) ||
        !is_in_state(connection, "committed")) {
        return;
    }
    if (is_in_program(connection)) {
        error = error == not_run ? program_ended : NULL;
        if (row_count != NULL && replayed.row_count > 0) {
            *row_count = replayed.row_count;
        }
    }
    if (error == NULL && replayed.answer.status == LS_DA_OK) {
        const struct ls_answer servers = ls_connection_take_answer(connection);

        ls_connection_put_answer(connection,
                                 servers.status == LS_DA_OK ? &replayed.answer : &servers);
    }
    if (error != NULL) {
        *pending = LS_PENDING_COMMIT_ERROR;
        ls_symbols.unlock(connection);
        (void)ls_server_fail_statement(error);
        ls_symbols.lock(connection);
    }
}

/* Any error ends the query. The server then replaces error 1317 by the pending one. */
void ls_statement_end_answer(bool has_created_table)
{
    void *connection = ls_server_connection();
    int *pending = ls_connection_pending_error(connection);

    if (pending == NULL) {
        return;
    }
    if (*pending == LS_PENDING_NONE) {
        if (replayed.connection == connection) {
            answer_replayed(connection, pending, has_created_table);
        }
    } else if (ls_server_can_withhold_answer() && is_in_state(connection, "aborted")) {
        if (ls_session_error() == 0) {
            ls_symbols.raise_error(
                *pending == LS_PENDING_DEADLOCK ? LS_ER_LOCK_DEADLOCK : LS_ER_QUERY_INTERRUPTED, 0);
        }
        if (ls_server_executes_bulk()) {
            ls_connection_end_bulk(connection);
        }
    }
}

bool ls_statement_end_leaves_client_idle(void)
{
    void *connection = ls_server_connection();

    if (ls_connection_pending_error(connection) == NULL || !ls_server_executes_query() ||
        ls_server_holds_table_locks()) {
        return false;
    }
    const struct ls_parsed *p = ls_parsed_find(connection);
    if (p == NULL || !ls_parsed_is_outermost(p, connection)) {
        return false;
    }
    const struct ls_sql_text text = ls_statement_session_text();
    const struct ls_lexer s = ls_statement_parse(&text).at_verb;

    return only_commits(&s) ||
           (!ls_server_is_in_transaction() && ls_lexer_is(&s, "INSERT|UPDATE|DELETE|REPLACE"));
}
