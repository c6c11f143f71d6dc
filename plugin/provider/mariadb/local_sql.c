/* This thread's connection is in the middle of its statement, so another thread asks. */
#include "plugin/provider/mariadb/local_sql.h"

#include "plugin/provider/mariadb/own_session.h"

#include "wsrep/os/thread.h"

#define ER_BAD_DB_ERROR 1049
#define ER_NO_SUCH_TABLE 1146

#define SESSION "SET NAMES utf8mb4, lock_wait_timeout = 0, max_statement_time = 0.5"

struct question {
    const char *query;
    enum ls_local_answer answer;
};

static void note_row(void *has_row, const struct ls_own_row *row)
{
    *(bool *)has_row = true;
}

static void *run(void *arg)
{
    struct question *q = arg;
    struct ls_own_session s;
    bool has_row = false;

    if (ls_own_session_open(&s) && ls_own_session_query(&s, SESSION, NULL, NULL) == 0) {
        unsigned error = ls_own_session_query(&s, q->query, note_row, &has_row);
        if (error == 0 || error == ER_NO_SUCH_TABLE || error == ER_BAD_DB_ERROR) {
            q->answer = has_row ? LS_LOCAL_YES : LS_LOCAL_NO;
        }
    }
    ls_own_session_close(&s);
    return NULL;
}

enum ls_local_answer ls_local_sql_has_row(const char *query)
{
    struct question q = {query, LS_LOCAL_UNKNOWN};
    ls_thread thread;

    if (ls_own_session_known() && ls_thread_start(&thread, "ls-sql", run, &q)) {
        ls_thread_join(thread);
    }
    return q.answer;
}
