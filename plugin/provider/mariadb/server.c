/* Calls private symbols of mariadbd. All are weak, so the provider also loads without them. */
#include "plugin/provider/mariadb/server.h"

#include "plugin/provider/mariadb/statement.h"

#include "gcomm/engine/engine.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/process.h"

#include <stdatomic.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

/* The server's: a session is in a transaction of several statements, or holds LOCK TABLES. */
#define OPTION_NOT_AUTOCOMMIT (1LL << 19)
#define OPTION_BEGIN (1LL << 20)
#define OPTION_TABLE_LOCK (1LL << 21)
/* After a statement that did not get its total order the server puts an error of its own, "lock
 * wait timeout", in the place of any other than this one and 1213. */
#define ER_ERROR_DURING_COMMIT 1180

/* The server's variables of these names. Other processes that load us have none. */
extern char wsrep_gtid_mode __attribute__((weak));
extern const volatile char wsrep_restart_slave __attribute__((weak));

/* The server's own way to its service manager (libsystemd), where it was built with one. */
extern int sd_notify(int unset_environment, const char *state) __attribute__((weak));

/* Set when the server shuts down, by the thread that takes its signals once that runs. */
extern const volatile char server_ends __asm__("abort_loop") __attribute__((weak));

/* wsrep_ready_get() and wsrep_ready_set(bool); their lock is the innermost of the server's */
extern bool server_is_ready(void) __asm__("_Z15wsrep_ready_getv") __attribute__((weak));
extern void server_set_ready(bool ready) __asm__("_Z15wsrep_ready_setb") __attribute__((weak));

/* The server's own plugins use these for a connection (services kill_statement, wsrep). */
extern void *_current_thd(void) __attribute__((weak));
extern int thd_kill_level(const void *connection) __attribute__((weak));
extern unsigned thd_get_error_number(const void *connection) __attribute__((weak));
/* THD::reset_killed() */
extern void server_forget_kill(void *connection) __asm__("_ZN3THD12reset_killedEv")
    __attribute__((weak));
/* The service thd_wait; NULL stands for the connection whose thread this is. */
#define THD_WAIT_GROUP_COMMIT 9
extern void thd_wait_begin(void *connection, int what) __attribute__((weak));
extern void thd_wait_end(void *connection) __attribute__((weak));
extern long long thd_test_options(const void *connection, long long options) __attribute__((weak));
struct server_text {
    const char *str;
    size_t length;
};
extern const struct server_text *thd_query_string(void *connection) __attribute__((weak));
extern void my_printf_error(unsigned code, const char *format, unsigned long flags, ...)
    __attribute__((weak));
/* sp_process_definer(THD *): whether this account may name that definer. It reports the error. */
extern bool server_refuses_definer(void *connection) __asm__("_Z18sp_process_definerP3THD")
    __attribute__((weak));
extern const char *wsrep_thd_transaction_state_str(const void *connection) __attribute__((weak));
/* Without a binary log of its own the server keeps the row events in memory, for us. */
extern const volatile char server_has_no_binlog __asm__("wsrep_emulate_bin_log")
    __attribute__((weak));
/* THD::binlog_start_trans_and_stmt(): notes where the events of a statement begin */
extern void server_begin_events(void *connection) __asm__("_ZN3THD27binlog_start_trans_and_stmtEv")
    __attribute__((weak));
/* binlog_hton, and trans_register_ha(THD *, bool, handlerton *, ulonglong) */
typedef void join_transaction(void *connection, bool all, void *engine, unsigned long long id);
extern void *const volatile server_binlog __asm__("binlog_hton") __attribute__((weak));
extern join_transaction server_join __asm__("_Z17trans_register_haP3THDbP10handlertony")
    __attribute__((weak));
/* The same since MariaDB 11.8: binlog_tp, and another name for its type */
extern char server_binlog_11 __asm__("binlog_tp") __attribute__((weak));
extern join_transaction
    server_join_11 __asm__("_Z17trans_register_haP3THDbP23transaction_participanty")
        __attribute__((weak));
extern void wsrep_thd_LOCK(const void *connection) __attribute__((weak));
extern void wsrep_thd_UNLOCK(const void *connection) __attribute__((weak));

bool ls_server_gtid_mode(void)
{
    return &wsrep_gtid_mode != NULL && wsrep_gtid_mode != 0;
}

bool ls_server_restarts_replica(void)
{
    return &wsrep_restart_slave != NULL && wsrep_restart_slave != 0;
}

void ls_server_tell_manager(const char *status)
{
    char text[LS_WAITING_TEXT_SIZE + 16];

    if (sd_notify != NULL) {
        snprintf(text, sizeof(text), "STATUS=%s", status);
        sd_notify(0, text);
    }
}

void ls_server_extend_start(void)
{
    if (sd_notify != NULL) {
        sd_notify(0, "EXTEND_TIMEOUT_USEC=60000000");
    }
}

bool ls_server_set_ready(bool ready)
{
    if (server_is_ready == NULL || server_set_ready == NULL || server_is_ready() == ready) {
        return false;
    }
    server_set_ready(ready);
    return true;
}

void *ls_server_connection(void)
{
    return _current_thd != NULL ? _current_thd() : NULL;
}

/* The same when it was killed; else NULL. */
static void *killed_connection(void)
{
    void *connection = thd_kill_level != NULL ? ls_server_connection() : NULL;

    return connection != NULL && thd_kill_level(connection) != 0 ? connection : NULL;
}

static bool is_ending(void)
{
    return ls_process_term_pending() || (&server_ends != NULL && server_ends != 0);
}

bool ls_server_told_to_end(void)
{
    return is_ending() || killed_connection() != NULL;
}

bool ls_server_is_killed(void)
{
    return killed_connection() != NULL;
}

void ls_server_tell_handed(void)
{
    if (my_printf_error != NULL) {
        my_printf_error(ER_ERROR_DURING_COMMIT,
                        "Ended while it waited for its turn. All nodes execute the statement all "
                        "the same, this one too",
                        0);
    }
}

unsigned ls_server_kill_error(void)
{
    static const unsigned codes[] = {1053, 1317, 1927,
                                     1969}; /* shutdown, query, connection, time */
    void *connection = ls_server_connection();
    unsigned code =
        connection != NULL && thd_get_error_number != NULL ? thd_get_error_number(connection) : 0;

    for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
        if (code == codes[i]) {
            return code;
        }
    }
    return 0;
}

bool ls_server_revive(void *connection)
{
    if (server_forget_kill == NULL || is_ending()) {
        return false;
    }
    server_forget_kill(connection);
    return true;
}

bool ls_server_forget_kill(void)
{
    void *connection = killed_connection();

    if (connection == NULL || server_forget_kill == NULL) {
        return false;
    }
    server_forget_kill(connection);
    return true;
}

/* What the session would have to do first; NULL: nothing. */
static const char *in_the_way(void *connection, const struct server_text *text)
{
    if (thd_test_options(connection, OPTION_TABLE_LOCK) != 0 &&
        ls_statement_needs_no_locks(text->str, text->length)) {
        return "This statement is not possible beside LOCK TABLES: UNLOCK TABLES first";
    }
    if (thd_test_options(connection, OPTION_NOT_AUTOCOMMIT) != 0 &&
        ls_statement_exchanges(text->str, text->length)) {
        return "EXCHANGE PARTITION would wait for its own lock: SET autocommit=1 first";
    }
    return NULL;
}

bool ls_server_refuse_statement(void)
{
    void *connection = ls_server_connection();
    const struct server_text *text =
        connection != NULL && thd_query_string != NULL ? thd_query_string(connection) : NULL;
    const char *reason = NULL;

    if (text == NULL || text->str == NULL) {
        return false;
    }
    if (thd_test_options != NULL && my_printf_error != NULL) {
        reason = in_the_way(connection, text);
    }
    if (reason != NULL) {
        my_printf_error(ER_ERROR_DURING_COMMIT, "%s", 0, reason);
        return true;
    }
    if (server_refuses_definer == NULL || !ls_statement_names_definer(text->str, text->length) ||
        !server_refuses_definer(connection)) {
        return false;
    }
    ls_warn("An account without the privilege SET USER has tried to create a view or a trigger for "
            "another definer: refused. The client sees error 1205, and 1227 with SHOW WARNINGS");
    return true;
}

/* A server that has a binlog in memory, and no way to it. */
static void warn_of_rollback(void)
{
    static atomic_flag told = ATOMIC_FLAG_INIT;

    if (!atomic_flag_test_and_set(&told)) {
        ls_warn(
            "Without log_bin this version of the server may leave rows on the other nodes that a "
            "failed statement or a savepoint has taken back here: set log_bin");
    }
}

void ls_server_follow_rollback(void)
{
    void *connection = ls_server_connection();
    void *binlog = &server_binlog != NULL ? server_binlog : &server_binlog_11;
    join_transaction *join = &server_binlog != NULL ? server_join : server_join_11;

    if (connection == NULL || &server_has_no_binlog == NULL || server_has_no_binlog == 0) {
        return;
    }
    if (binlog == NULL || join == NULL || server_begin_events == NULL || thd_test_options == NULL) {
        warn_of_rollback();
        return;
    }
    server_begin_events(connection);
    join(connection, false, binlog, 0);
    if (thd_test_options(connection, OPTION_NOT_AUTOCOMMIT | OPTION_BEGIN) != 0) {
        join(connection, true, binlog, 0);
    }
}

/* A transaction that is released in this state is in after_commit() of the server's wsrep-lib,
 * which holds the lock; nobody can abort it any more, whatever happens while it is free. Others may
 * be released without. */
void *ls_server_leave_connection(void)
{
    void *connection = ls_server_connection();

    if (connection == NULL || wsrep_thd_transaction_state_str == NULL || wsrep_thd_LOCK == NULL ||
        wsrep_thd_UNLOCK == NULL ||
        strcmp(wsrep_thd_transaction_state_str(connection), "ordered_commit") != 0) {
        return NULL;
    }
    wsrep_thd_UNLOCK(connection);
    return connection;
}

void ls_server_enter_connection(void *connection)
{
    if (connection != NULL) {
        wsrep_thd_LOCK(connection);
    }
}

void ls_server_wait_begin(void)
{
    if (thd_wait_begin != NULL) {
        thd_wait_begin(NULL, THD_WAIT_GROUP_COMMIT);
    }
}

void ls_server_wait_end(void)
{
    if (thd_wait_end != NULL) {
        thd_wait_end(NULL);
    }
}
