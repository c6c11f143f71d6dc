/* See isolation.h. */
#include "plugin/provider/mariadb/server/session/isolation.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/server/constants.h"

#include <string.h>

static const void *lock_wait, *appliers, *time_limit;

static thread_local struct {
    const atomic_bool *is_due;
    const unsigned *code;
    const char *text;
} explanation;

static const void *find_variable(const char *name)
{
    return ls_symbols.find_variable(name, strlen(name));
}

bool ls_isolation_find(void)
{
    lock_wait = find_variable("lock_wait_timeout");
    appliers = find_variable("wsrep_slave_threads");
    time_limit = find_variable("max_statement_time");
    return lock_wait != NULL && appliers != NULL;
}

void ls_isolation_leave(void)
{
    ls_symbols.leave_order(ls_server_connection());
}

/* During a copy the server takes the table's name for that of a temporary table. It would report
 * success, and order nothing. */
bool ls_isolation_enter(const char *db)
{
    void *connection = ls_server_connection();

    return ls_symbols.enter_order(connection, db, NULL, NULL, NULL, NULL, NULL) == 0 &&
           !ls_symbols.is_local(connection);
}

/* KILL holds this lock from its check of wsrep_on until it has marked the connection. */
static void set_replicates(char is_on)
{
    ls_symbols.lock_kill(ls_server_connection());
    *ls_session_replicates() = is_on;
    ls_symbols.unlock_kill(ls_server_connection());
}

/* A request in the order aborts the holders, but waits without a time limit and refuses KILL. So
 * the wait is a second request, with wsrep_on off. A session can get in between the two, and is
 * aborted in the next round. */
static bool take_in_round(const char *db, const char *table, int64_t wait_us)
{
    if (ls_table_locks_take_for_statement(db, table, LS_TABLE_LOCK_EXCLUSIVE, 0)) {
        return true;
    }
    set_replicates(0);
    const bool has_lock =
        ls_table_locks_take_for_statement(db, table, LS_TABLE_LOCK_EXCLUSIVE, wait_us);
    set_replicates(1);
    return has_lock;
}

bool ls_isolation_try_table(const char *db, const char *table)
{
    static const int64_t waits_us[] = {50000, 100000, 250000, 600000};
    static const atomic_bool always = true;
    const size_t rounds = sizeof(waits_us) / sizeof(waits_us[0]);
    struct ls_error_watch watch;
    bool has_lock = false;

    ls_hidden_error_begin(&watch);
    watch.swallows = &always;
    for (size_t i = 0; i < rounds && !has_lock && !ls_server_is_killed(); i++) {
        has_lock = take_in_round(db, table, waits_us[i]);
    }
    (void)ls_hidden_error_end(&watch);
    return has_lock && !ls_server_is_killed();
}

void ls_isolation_explain(const atomic_bool *is_due, const unsigned *code, const char *text)
{
    explanation.code = code;
    explanation.is_due = is_due;
    explanation.text = text;
}

void ls_isolation_reword_error(unsigned *code, const char **text)
{
    if (*code == LS_ER_QUERY_INTERRUPTED && explanation.is_due != NULL &&
        atomic_load(explanation.is_due)) {
        *code = *explanation.code != 0 ? *explanation.code : *code;
        *text = explanation.text;
    }
}

/* The timer kills softly, and KILL does so only on request. */
static bool has_run_out_of_time(void)
{
    void *connection = ls_server_connection();

    return time_limit != NULL && ls_symbols.kill_level(connection) == LS_THD_ABORT_SOFTLY &&
           *(const double *)ls_symbols.session_slot(time_limit, connection, NULL) > 0;
}

void ls_isolation_fail(void)
{
    if (ls_session_error() != 0) {
        return;
    }
    if (has_run_out_of_time()) {
        ls_symbols.report_error(LS_ER_STATEMENT_TIMEOUT,
                                "Query execution was interrupted (max_statement_time exceeded)", 0);
    } else {
        ls_symbols.report_error(LS_ER_QUERY_INTERRUPTED, "Query execution was interrupted", 0);
    }
}

static unsigned long *lock_wait_slot(void)
{
    return (unsigned long *)ls_symbols.session_slot(lock_wait, ls_server_connection(), NULL);
}

unsigned long ls_isolation_lock_wait(void)
{
    return lock_wait != NULL ? *lock_wait_slot() : 365UL * 24 * 3600;
}

bool ls_isolation_times_out(unsigned long waited_s)
{
    if (waited_s < ls_isolation_lock_wait()) {
        return false;
    }
    ls_symbols.report_error(LS_ER_LOCK_WAIT_TIMEOUT,
                            "Lock wait timeout exceeded; try restarting transaction", 0);
    return true;
}

unsigned long ls_isolation_swap_lock_wait(unsigned long seconds)
{
    unsigned long *slot = lock_wait_slot();
    const unsigned long before = *slot;

    *slot = seconds;
    return before;
}

bool ls_isolation_start_applier(void)
{
    return !ls_symbols.start_appliers(1, false);
}

long ls_isolation_wanted_appliers(void)
{
    return *(const volatile long *)ls_symbols.global_slot(appliers, ls_server_connection(), NULL);
}
