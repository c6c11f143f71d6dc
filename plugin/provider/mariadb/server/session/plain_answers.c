/* Reads the statement from the connection's description, and its command from the process list. */
#include "plugin/provider/mariadb/server/session/plain_answers.h"

#include "plugin/provider/mariadb/server/abi/mirror.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/client_text.h"
#include "plugin/provider/mariadb/server/session/description.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include "plugin/server/constants.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t BEGINNING_SIZE = 1024;

/* The last commit of this thread. */
static thread_local struct {
    bool is_of_client, ends_transaction;
    char beginning[BEGINNING_SIZE]; /* of its innermost statement */
} commit;

static bool is_needed(void)
{
    const struct ls_symbols *s = &ls_symbols;

    return ls_mirror_is_open() && s->raise_error != NULL && s->transaction_state != NULL &&
           s->lock != NULL && s->unlock != NULL && ls_server_connection() != NULL;
}

static struct ls_lexer at_verb(const char *statement, struct ls_sql_text *text)
{
    *text = (struct ls_sql_text){statement, strlen(statement), 0};
    return ls_statement_parse(text).at_verb;
}

/* Returns the running statement, for free(). */
static char *read_statement(void)
{
    size_t len = 0;
    char *text = ls_client_text(&len);

    return text != NULL ? text : ls_strdup("");
}

void ls_plain_answers_note_commit(void)
{
    commit.is_of_client = is_needed() && !ls_description_is_of_replica();
    commit.ends_transaction = commit.is_of_client && ls_server_is_in_transaction();
    if (commit.is_of_client) {
        ls_client_text_beginning(commit.beginning, BEGINNING_SIZE);
    }
}

static void close_connection(const char *why)
{
    char statement[sizeof("KILL CONNECTION 18446744073709551615")];

    snprintf(statement, sizeof(statement), "KILL CONNECTION %lu", ls_server_connection_id());
    const unsigned error = ls_local_sql_ask(statement, LS_HURRIED, NULL, NULL);
    if (error == 0) {
        ls_info("Connection %lu is closed: %s, and without patches (server.patches) the server "
                "would wrongly report success to the client",
                ls_server_connection_id(), why);
    } else {
        ls_error_log("Connection %lu is wrongly told of success, although %s. Closing the "
                     "connection has failed (error %u). Check the rows that this client wrote",
                     ls_server_connection_id(), why, error);
    }
}

/* The server executes a bulk INSERT or REPLACE of values once, and keeps its error. It executes any
 * other for each row of parameters, and clears the error after a release. */
static bool forgets_error(void)
{
    char command[LS_DESCRIPTION_COMMAND_SIZE];
    char *statement = read_statement();
    struct ls_sql_text text;

    struct ls_lexer s = at_verb(statement, &text);
    const bool may_loop = strchr(text.at, '?') != NULL &&
                          (!ls_lexer_is(&s, "INSERT|REPLACE") || ls_lexer_seek(&s, "SELECT"));

    free(statement);
    if (!may_loop || !ls_own_session_known()) {
        return false;
    }
    ls_description_command(command);
    return strcmp(command, "Query") != 0 && strcmp(command, "Execute") != 0 &&
           strcmp(command, "Sleep") != 0;
}

void ls_plain_answers_lost(void)
{
    if (!is_needed() ||
        strcmp(ls_symbols.transaction_state(ls_server_connection()), "aborted") != 0 ||
        ls_description_is_of_replica()) {
        return;
    }
    if (ls_session_error() == 0) {
        ls_symbols.raise_error(LS_ER_LOCK_DEADLOCK, 0);
    }
    if (forgets_error()) {
        close_connection("its bulk statement has lost a conflict");
    }
}

/* The statement that EXECUTE has run is gone by now, apart from its beginning. */
static void answer_autocommit(void)
{
    char *statement = read_statement();
    struct ls_sql_text text;
    struct ls_lexer s = at_verb(statement, &text);
    const bool is_prepared = ls_lexer_is(&s, "EXECUTE");

    s = is_prepared ? at_verb(commit.beginning, &text) : s;
    ls_sql_pass_with_clause(&s);
    if ((is_prepared && text.len == BEGINNING_SIZE - 1) ||
        ls_replayed_returns_rows(s, ls_lexer_is(&s, "SELECT|WITH"))) {
        (void)ls_server_fail_statement(LS_REPLAYED_NO_RESULT);
    }
    free(statement);
}

/* A stored program has given way to the statement that calls it by now. */
static void answer_transaction(void)
{
    char now[BEGINNING_SIZE];
    struct ls_sql_text text;

    if (ls_replayed_only_commits(at_verb(commit.beginning, &text), ls_mirror_chains_commits())) {
        return;
    }
    ls_client_text_beginning(now, sizeof(now));
    if (strcmp(now, commit.beginning) == 0) {
        (void)ls_server_fail_statement(LS_REPLAYED_NOT_RUN);
    } else {
        close_connection("its transaction is committed, but a conflict has kept a statement of its "
                         "stored program from running");
    }
}

void ls_plain_answers_replayed(void)
{
    void *connection = ls_server_connection();

    if (!commit.is_of_client ||
        strcmp(ls_symbols.transaction_state(connection), "committed") != 0) {
        return;
    }
    ls_symbols.unlock(connection);
    if (commit.ends_transaction) {
        answer_transaction();
    } else {
        answer_autocommit();
    }
    ls_symbols.lock(connection);
}
