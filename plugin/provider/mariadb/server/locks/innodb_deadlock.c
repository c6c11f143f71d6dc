/* See innodb_deadlock.h. */
#include "plugin/provider/mariadb/server/locks/innodb_deadlock.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>

constexpr int64_t PERIOD_US = 10'000'000;
constexpr int QUESTIONS_MAX = 20; /* in that period */

static bool may_ask(void)
{
    static ls_mutex lock = LS_MUTEX_STATIC;
    static int64_t period_end_us;
    static int asked;
    const int64_t now_us = ls_clock_us();

    ls_mutex_lock(&lock);
    if (now_us >= period_end_us) {
        period_end_us = now_us + PERIOD_US;
        asked = 0;
    }
    const bool may = asked < QUESTIONS_MAX;
    asked += may;
    ls_mutex_unlock(&lock);
    return may;
}

struct answer {
    struct ls_deadlock_report *report;
    bool found;
};

/* The text is the last column. */
static void parse(void *ctx, const struct ls_own_row *row)
{
    struct answer *a = ctx;
    const size_t last = row->count - 1;

    a->found = row->values[last] != NULL &&
               ls_deadlock_report_parse(row->values[last], row->lengths[last], a->report);
}

/* A deadlock of metadata locks leaves the report of an earlier one in place. */
bool ls_innodb_deadlock_read(struct ls_deadlock_report *out)
{
    static _Atomic int64_t last_query;
    struct answer a = {out, false};

    return may_ask() && ls_local_sql_ask("SHOW ENGINE INNODB STATUS", LS_HURRIED, parse, &a) == 0 &&
           a.found && out->loser.connection == (int64_t)ls_server_connection_id() &&
           atomic_exchange(&last_query, out->loser.query) != out->loser.query;
}
