/* This thread's connection is in the middle of its statement, so another thread asks. */
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include "plugin/provider/mariadb/server/abi/server.h"

#include "plugin/binlog/write.h"
#include "plugin/server/constants.h"
#include "wsrep/os/base64.h"
#include "wsrep/os/thread.h"

#include <stdlib.h>
#include <string.h>

#define SESSION "SET NAMES utf8mb4, lock_wait_timeout = "

/* A query on information_schema can fail without a reason while DDL replaces its table. */
#define UNEXPLAINED_ATTEMPTS 4

struct question {
    const char *query;
    enum ls_patience patience;
    ls_own_row_fn *fn;
    void *ctx;
    unsigned error;
};

/* The server crashes if a time limit ends a query while it makes the table for such a result. */
static bool reads_definitions(const char *query)
{
    return strncmp(query, "SHOW", strlen("SHOW")) == 0 ||
           strstr(query, "information_schema.") != NULL;
}

static void *run(void *arg)
{
    struct question *q = arg;
    const char *session = q->patience == LS_PATIENT     ? SESSION "1"
                          : reads_definitions(q->query) ? SESSION "0"
                                                        : SESSION "0, max_statement_time = 0.5";
    struct ls_own_session s;

    if (ls_own_session_open(&s) && ls_own_session_query(&s, session, NULL, NULL) == 0) {
        q->error = LS_ER_UNKNOWN_ERROR;
        for (int i = 0; i < UNEXPLAINED_ATTEMPTS && q->error == LS_ER_UNKNOWN_ERROR; i++) {
            q->error = ls_own_session_query(&s, q->query, q->fn, q->ctx);
        }
    }
    ls_own_session_close(&s);
    return NULL;
}

/* Replicated DDL kills a query that is in its way. */
bool ls_local_sql_has_met_lock(unsigned error)
{
    return error == LS_ER_LOCK_WAIT_TIMEOUT || error == LS_ER_LOCK_DEADLOCK ||
           error == LS_ER_QUERY_INTERRUPTED;
}

unsigned ls_local_sql_ask(const char *query, enum ls_patience patience, ls_own_row_fn *fn,
                          void *ctx)
{
    struct question q = {query, patience, fn, ctx, 0};
    ls_thread thread;

    ls_server_wait_begin();
    do {
        q.error = LS_ER_NOT_SUPPORTED_YET;
        if (ls_own_session_known() && ls_thread_start(&thread, "ls-sql", run, &q)) {
            ls_thread_join(thread);
        }
    } while (ls_local_sql_has_met_lock(q.error) && patience == LS_PATIENT &&
             !ls_server_is_killed());
    ls_server_wait_end();
    if (q.error == LS_ER_NO_SUCH_TABLE || q.error == LS_ER_BAD_DB_ERROR) {
        return 0;
    }
    return ls_local_sql_has_met_lock(q.error) ? LS_ER_LOCK_WAIT_TIMEOUT : q.error;
}

/* ---- row events ---- */

#define HEAD "BINLOG '"

/* The server reads several chunks of base64 from one string. */
unsigned ls_local_rows_apply(const void *events, size_t size)
{
    uint8_t format[LS_EVENT_MADE_MAX];
    char *query = malloc(sizeof(HEAD) + LS_BASE64_SIZE(sizeof(format)) + LS_BASE64_SIZE(size));

    if (query == NULL) {
        return LS_ER_OUTOFMEMORY;
    }
    char *at = ls_base64_encode(stpcpy(query, HEAD), format, ls_event_make_format(false, format));
    (void)stpcpy(ls_base64_encode(stpcpy(at, "\n"), events, size), "'");
    const unsigned error = ls_local_sql_ask(query, LS_PATIENT, NULL, NULL);
    free(query);
    return error;
}
