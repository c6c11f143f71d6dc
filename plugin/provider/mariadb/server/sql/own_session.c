/* Attaches a background connection to the thread, which the SQL service then executes in. Without
 * patches the service makes a connection itself, which only it can reach. */
#include "plugin/provider/mariadb/server/sql/own_session.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/table_files.h"
#include "plugin/server/constants.h"

#include "wsrep/os/thread.h"

#include <string.h>

#define OPEN_ATTEMPTS 3

/* Without autocommit the session would keep its locks. The server's sql_mode may read '' as NULL.
 */
static const char settings[] =
    "SET sql_log_off = 1, NAMES utf8mb3 COLLATE utf8mb3_general_ci, sql_mode = 0, "
    "old_mode = 0, autocommit = 1, time_zone = '+00:00', sql_quote_show_create = 1, "
    "lock_wait_timeout = 1, max_statement_time = 0, sql_big_selects = 1, "
    "system_versioning_asof = DEFAULT, "
    "sql_select_limit = 18446744073709551615";
static const char isolation[] = "SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ";

bool ls_own_session_known(void)
{
    const struct ls_symbols *s = &ls_symbols;

    return s->sql != NULL &&
           (ls_own_connection_known() || (s->begin_thread != NULL && s->end_thread != NULL));
}

bool ls_own_session_open(struct ls_own_session *s)
{
    *s = (struct ls_own_session){};
    if (ls_own_connection_known()) {
        ls_own_connection_attach(&s->own);
    } else if (ls_symbols.begin_thread() != 0) {
        return false;
    }
    s->client = ls_symbols.sql->init(NULL);
    return s->client != NULL && ls_symbols.sql->connect_local(s->client) != NULL &&
           ls_own_session_query(s, settings, NULL, NULL) == 0 &&
           ls_own_session_query(s, isolation, NULL, NULL) == 0;
}

void ls_own_session_close(struct ls_own_session *s)
{
    if (s->client != NULL) {
        ls_symbols.sql->close(s->client);
    }
    if (s->own.connection != NULL) {
        ls_own_connection_detach(&s->own);
    } else {
        ls_symbols.end_thread();
    }
}

/* The server names an internal temporary table by its session's id, which is 0 for all of these
 * sessions, and crashes if the name is taken. The queries that can be slow make none. */
static bool execute(const struct ls_own_session *s, const char *text)
{
    static const char *const plain[] = {"SET ", "SHOW CREATE ", "SELECT 1 FROM ", "SELECT @@",
                                        "FLUSH "};
    static ls_mutex one_at_a_time = LS_MUTEX_STATIC;

    for (size_t i = 0; i < sizeof(plain) / sizeof(plain[0]); i++) {
        if (strncmp(text, plain[i], strlen(plain[i])) == 0) {
            return ls_symbols.sql->query(s->client, text, strlen(text)) == 0;
        }
    }
    ls_mutex_lock(&one_at_a_time);
    bool done = ls_symbols.sql->query(s->client, text, strlen(text)) == 0;
    ls_mutex_unlock(&one_at_a_time);
    return done;
}

/* Frees the result. False: there is none. */
static bool pass_rows(void *result, ls_own_row_fn *fn, void *ctx)
{
    const struct ls_sql_service *sql = ls_symbols.sql;
    struct ls_own_row row;

    if (result == NULL) {
        return false;
    }
    row.count = sql->column_count(result);
    while (fn != NULL && (row.values = sql->fetch_row(result)) != NULL) {
        row.lengths = sql->fetch_lengths(result);
        fn(ctx, &row);
    }
    sql->free_result(result);
    return true;
}

static unsigned query_once(struct ls_own_session *s, const char *text, ls_own_row_fn *fn, void *ctx)
{
    const struct ls_sql_service *sql = ls_symbols.sql;

    (void)ls_server_forget_kill();
    bool failed = !execute(s, text);
    void *result = failed ? NULL : sql->store_result(s->client);
    unsigned error = sql->error_number(s->client);
    const bool has_rows = pass_rows(result, fn, ctx);

    /* A killed query on information_schema can end early, and without an error. */
    if (ls_server_is_killed()) {
        return LS_ER_QUERY_INTERRUPTED;
    }
    return error != 0 ? error : failed || (!has_rows && fn != NULL) ? LS_ER_UNKNOWN_ERROR : 0;
}

static bool has_missed_file(const struct ls_own_session *s, unsigned error)
{
    const char *message = error == LS_ER_NO_SUCH_TABLE ? ls_symbols.sql->error_text(s->client) : "";

    return ls_absent_table_has_file(message, strlen(message));
}

/* A table that the server has missed may also have been created since. */
unsigned ls_own_session_query(struct ls_own_session *s, const char *text, ls_own_row_fn *fn,
                              void *ctx)
{
    for (int i = 0; i < OPEN_ATTEMPTS; i++) {
        const unsigned error = query_once(s, text, fn, ctx);

        if (!has_missed_file(s, error)) {
            return error;
        }
    }
    return LS_ER_CANT_OPEN_FILE;
}

static unsigned query_here(void *client, const char *text)
{
    const struct ls_sql_service *sql = ls_symbols.sql;

    if (sql->query(client, text, strlen(text)) == 0) {
        return 0;
    }
    return sql->error_number(client) != 0 ? sql->error_number(client) : LS_ER_UNKNOWN_ERROR;
}

unsigned ls_own_session_query_here(const char *text, ls_own_row_fn *fn, void *ctx)
{
    const struct ls_sql_service *sql = ls_symbols.sql;
    void *client = sql->init(NULL);

    if (client == NULL) {
        return LS_ER_UNKNOWN_ERROR;
    }
    const unsigned error =
        sql->connect_local(client) != NULL ? query_here(client, text) : LS_ER_UNKNOWN_ERROR;
    if (error == 0) {
        (void)pass_rows(sql->store_result(client), fn, ctx);
    }
    sql->close(client);
    return error;
}

/* The service has its own sql_log_bin, which is off. */
unsigned ls_own_session_execute_here(const char *text)
{
    static const char before[] = "SET @lockstep_mode = @@sql_mode, sql_mode = 0";
    static const char after[] = "SET sql_mode = @lockstep_mode, @lockstep_mode = NULL";
    void *client = ls_symbols.sql->init(NULL);

    if (client == NULL) {
        return LS_ER_UNKNOWN_ERROR;
    }
    unsigned error = ls_symbols.sql->connect_local(client) != NULL ? query_here(client, before)
                                                                   : LS_ER_UNKNOWN_ERROR;
    if (error == 0) {
        error = query_here(client, text);
        if (query_here(client, after) != 0) {
            error = LS_ER_UNKNOWN_ERROR;
        }
    }
    ls_symbols.sql->close(client);
    return error;
}

void *ls_service_client_open(bool logs)
{
    void *client = ls_symbols.sql->init(NULL);

    if (client != NULL && (ls_symbols.sql->connect_local(client) == NULL ||
                           (logs && query_here(client, "SET sql_log_bin = 1") != 0))) {
        ls_symbols.sql->close(client);
        return NULL;
    }
    return client;
}

unsigned ls_service_client_execute(void *client, const char *text)
{
    return client != NULL ? query_here(client, text) : LS_ER_UNKNOWN_ERROR;
}

void ls_service_client_close(void *client)
{
    if (client != NULL) {
        ls_symbols.sql->close(client);
    }
}

unsigned ls_own_session_execute_logged_here(const char *text)
{
    void *client = ls_service_client_open(ls_server_logs_session());
    const unsigned error = ls_service_client_execute(client, text);

    ls_service_client_close(client);
    return error;
}

/* The SQL service clears the session's error before any query, so an empty one suffices. */
void ls_own_session_clear_error(void)
{
    void *client = ls_service_client_open(false);

    (void)ls_service_client_execute(client, "DO 0");
    ls_service_client_close(client);
}
