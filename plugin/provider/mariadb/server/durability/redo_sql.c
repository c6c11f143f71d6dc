/* See redo_sql.h. The caller's connection is in the middle of a statement, so a thread asks. */
#include "plugin/provider/mariadb/server/durability/redo_sql.h"

#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/server/constants.h"

#include "wsrep/os/thread.h"

#include <stdlib.h>

#define SETTING "innodb_flush_log_at_trx_commit"

struct job {
    unsigned (*run)(struct ls_own_session *s, struct job *job);
    unsigned before, error;
};

static void take_number(void *out, const struct ls_own_row *row)
{
    *(unsigned *)out = row->values[0] != NULL ? (unsigned)strtoul(row->values[0], NULL, 10) : 0;
}

static unsigned read_setting(struct ls_own_session *s, unsigned *out)
{
    return ls_own_session_query(s, "SELECT @@" SETTING, take_number, out);
}

static unsigned execute(struct ls_own_session *s, const char *text)
{
    return ls_own_session_query(s, text, NULL, NULL);
}

/* InnoDB can ignore FLUSH ENGINE LOGS at the value 0, so it gets 2 for the moment. If a user has
 * set 0 in between, that is done again. */
static unsigned write_log(struct ls_own_session *s, struct job *job)
{
    unsigned error = 0, after = 0;

    while (error == 0 && after == 0) {
        error = read_setting(s, &job->before);
        const bool raises = error == 0 && job->before == 0;
        if (raises) {
            error = execute(s, "SET GLOBAL " SETTING " = IF(@@" SETTING " = 0, 2, @@" SETTING ")");
        }
        error = error == 0 ? execute(s, "FLUSH LOCAL ENGINE LOGS") : error;
        error = error == 0 ? read_setting(s, &after) : error;
        if (raises && after == 2) {
            (void)execute(s, "SET GLOBAL " SETTING " = IF(@@" SETTING " = 2, 0, @@" SETTING ")");
        }
    }
    return error;
}

static bool syncs(unsigned value)
{
    return value == LS_FLUSH_AT_PREPARE || value == LS_FLUSH_AT_BOTH;
}

static unsigned require_syncs(struct ls_own_session *s, struct job *job)
{
    const unsigned error = read_setting(s, &job->before);

    return error != 0 || syncs(job->before) ? error : execute(s, "SET GLOBAL " SETTING " = 1");
}

static void *run_in_session(void *arg)
{
    struct job *job = arg;
    struct ls_own_session s;

    if (ls_own_session_open(&s)) {
        job->error = job->run(&s, job);
    }
    ls_own_session_close(&s);
    return NULL;
}

static unsigned run(struct job *job)
{
    static ls_mutex one_at_a_time = LS_MUTEX_STATIC;
    ls_thread thread;

    job->error = LS_ER_NOT_SUPPORTED_YET;
    ls_mutex_lock(&one_at_a_time);
    if (ls_own_session_known() && ls_thread_start(&thread, "ls-redo", run_in_session, job)) {
        ls_thread_join(thread);
    }
    ls_mutex_unlock(&one_at_a_time);
    return job->error;
}

unsigned ls_redo_sql_write(void)
{
    return run(&(struct job){.run = write_log});
}

bool ls_redo_sql_require_syncs(unsigned long *before)
{
    struct job job = {.run = require_syncs};
    const unsigned error = run(&job);

    *before = job.before;
    return error == 0 && !syncs(job.before);
}
