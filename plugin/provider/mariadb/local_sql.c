/* On a thread that has a connection, the service would run the query inside that connection's
 * statement. On a new thread it makes another connection. */
#include "plugin/provider/mariadb/local_sql.h"

#include "plugin/provider/mariadb/symbols.h"

#include "wsrep/os/thread.h"

#include <string.h>

#define ER_BAD_DB_ERROR 1049
#define ER_NO_SUCH_TABLE 1146

/* The server's global values are its defaults, and may be anything. */
#define SESSION                                                                                    \
    "SET NAMES utf8mb4, sql_mode = '', autocommit = 1, lock_wait_timeout = 0,"                     \
    " max_statement_time = 0.5, sql_big_selects = 1, system_versioning_asof = DEFAULT"

/* The beginning of sql_service_st, which the server only extends (mysql/service_sql.h). */
struct ls_server_sql {
    void *(*init)(void *client);
    void *(*connect_local)(void *client);
    void (*connect)(void);
    unsigned (*error_number)(void *client);
    void (*error)(void);
    int (*query)(void *client, const char *text, unsigned long len);
    void (*affected_rows)(void);
    unsigned long long (*row_count)(void *result);
    void *(*store_result)(void *client);
    void (*free_result)(void *result);
    void (*fetch_row)(void);
    void (*close)(void *client);
};

struct question {
    const char *query;
    enum ls_local_answer answer;
};

static enum ls_local_answer ask(const struct ls_server_sql *sql, void *client, const char *query)
{
    if (sql->connect_local(client) == NULL || sql->query(client, SESSION, strlen(SESSION)) != 0) {
        return LS_LOCAL_UNKNOWN;
    }
    void *result = sql->query(client, query, strlen(query)) == 0 ? sql->store_result(client) : NULL;
    if (result == NULL) {
        unsigned error = sql->error_number(client);
        return error == ER_NO_SUCH_TABLE || error == ER_BAD_DB_ERROR ? LS_LOCAL_NO
                                                                     : LS_LOCAL_UNKNOWN;
    }
    bool has_row = sql->row_count(result) > 0;
    sql->free_result(result);
    return has_row ? LS_LOCAL_YES : LS_LOCAL_NO;
}

static void *run(void *arg)
{
    const struct ls_server_sql *sql = ls_symbols.sql;
    struct question *q = arg;

    if (ls_symbols.begin_thread() != 0) {
        return NULL;
    }
    void *client = sql->init(NULL);
    if (client != NULL) {
        q->answer = ask(sql, client, q->query);
        sql->close(client);
    }
    ls_symbols.end_thread();
    return NULL;
}

enum ls_local_answer ls_local_sql_has_row(const char *query)
{
    struct question q = {query, LS_LOCAL_UNKNOWN};
    ls_thread thread;

    if (ls_symbols.sql != NULL && ls_symbols.begin_thread != NULL &&
        ls_symbols.end_thread != NULL && ls_thread_start(&thread, "ls-sql", run, &q)) {
        ls_thread_join(thread);
    }
    return q.answer;
}
