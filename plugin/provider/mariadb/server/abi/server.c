/* Small calls into mariadbd, through the table of symbols.h. */
#include "plugin/provider/mariadb/server/abi/server.h"

#include "plugin/provider/mariadb/server/abi/mirror_facts.h"
#include "plugin/provider/mariadb/server/abi/patches.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

#include "gcomm/engine/engine.h"
#include "wsrep/os/process.h"
#include "wsrep/os/thread.h"

#include <stddef.h>
#include <stdio.h>
#include <string.h>

#define NO_TRANSACTION (~0ULL)

bool ls_server_has_tables(void)
{
    return ls_symbols.version != NULL || ls_symbols.data_dir != NULL;
}

bool ls_server_gtid_mode(void)
{
    return ls_symbols.gtid_mode != NULL && *ls_symbols.gtid_mode != 0;
}

bool ls_server_gtid_domain(uint32_t *domain)
{
    if (!ls_server_gtid_mode() || ls_symbols.gtid_domain == NULL) {
        return false;
    }
    *domain = *ls_symbols.gtid_domain;
    return true;
}

bool ls_server_set_gtid_domain(uint32_t domain)
{
    if (ls_symbols.gtid_domain == NULL || ls_symbols.gtid_domain_changed == NULL) {
        return ls_mirror_facts.is_open && ls_mirror_facts.set_gtid_domain(domain);
    }
    *ls_symbols.gtid_domain = domain;
    (void)ls_symbols.gtid_domain_changed(NULL, NULL, 0); /* it reads no argument */
    return true;
}

bool ls_server_restarts_replica(void)
{
    return ls_symbols.restart_slave != NULL && *ls_symbols.restart_slave != 0;
}

/* The server's mutex is a plain one, followed by a pointer for performance_schema. A debug build
 * has a larger one. */
bool ls_server_shows_replicas(void)
{
    return ls_symbols.running_replicas != NULL && ls_symbols.replicas_lock != NULL &&
           ls_symbols.replicas_lock_size == sizeof(ls_mutex) + sizeof(void *);
}

static bool has_begun_shutdown(void)
{
    return ls_symbols.shutting_down != NULL && *ls_symbols.shutting_down != 0;
}

enum ls_replicas ls_server_replicas(void)
{
    if (ls_mirror_facts.is_open && !ls_server_shows_replicas()) {
        return !ls_mirror_facts.knows_replicas ? LS_REPLICAS_UNKNOWN
               : ls_mirror_facts.replica_runs  ? LS_REPLICAS_RUN
                                               : LS_REPLICAS_NONE;
    }
    bool starting =
        ls_symbols.started != NULL && *ls_symbols.started == 0; /* it builds their list */

    if (starting || !ls_server_shows_replicas() || !ls_mutex_try_lock(ls_symbols.replicas_lock)) {
        return LS_REPLICAS_UNKNOWN;
    }
    unsigned running = ls_symbols.running_replicas(true);
    ls_mutex_unlock(ls_symbols.replicas_lock);
    if (running == 0) {
        return LS_REPLICAS_NONE;
    }
    /* A server that shuts down answers 1, whatever runs. */
    return has_begun_shutdown() ? LS_REPLICAS_UNKNOWN : LS_REPLICAS_RUN;
}

bool ls_server_skips_foreign_keys(void)
{
    return ls_symbols.mode != NULL &&
           (*ls_symbols.mode & LS_WSREP_MODE_APPLIER_SKIP_FK_CHECKS_IN_IST) != 0;
}

bool ls_server_is_read_only(void)
{
    bool on = false;

    for (size_t i = 0; ls_symbols.read_only != NULL && i < ls_symbols.read_only_size; i++) {
        on = on || ls_symbols.read_only[i] != 0;
    }
    return on;
}

const char *ls_server_sst_method(void)
{
    const char *method = ls_symbols.sst_method != NULL ? *ls_symbols.sst_method : NULL;

    return method != NULL ? method : "";
}

size_t ls_server_connection_size(const void *connection)
{
    return ls_series_block_size(connection);
}

bool ls_server_replicates_all_rows(void)
{
    const struct ls_symbols *s = &ls_symbols;

    return s->binlog_filter != NULL && s->filters_no_db != NULL &&
           s->filters_no_db(*s->binlog_filter);
}

bool ls_server_has_binlog(void)
{
    return ls_symbols.has_binlog == NULL || *ls_symbols.has_binlog;
}

bool ls_server_binlog_dir(char *out, size_t size)
{
    const char *index = ls_symbols.binlog_index != NULL ? *ls_symbols.binlog_index : NULL;
    const char *slash = index != NULL && ls_server_has_binlog() ? strrchr(index, '/') : NULL;

    return slash != NULL &&
           (size_t)snprintf(out, size, "%.*s/", (int)(slash - index), index) < size;
}

bool ls_server_rejects_queries(void)
{
    return ls_symbols.reject_queries != NULL && *ls_symbols.reject_queries != 0;
}

bool ls_server_donor_rejects_queries(void)
{
    return ls_symbols.donor_rejects_queries != NULL && *ls_symbols.donor_rejects_queries != 0;
}

unsigned ls_server_port(void)
{
    return ls_symbols.port != NULL ? *ls_symbols.port : 0;
}

struct ls_uca_tables ls_server_uca_tables(void)
{
    return (struct ls_uca_tables){ls_symbols.uca_400, ls_symbols.uca_520, ls_symbols.uca_1400};
}

void ls_server_notify_manager(const char *status)
{
    char text[LS_WAITING_TEXT_SIZE + 16];

    if (ls_symbols.sd_notify != NULL) {
        snprintf(text, sizeof(text), "STATUS=%s", status);
        ls_symbols.sd_notify(0, text);
    }
}

void ls_server_extend_start(void)
{
    if (ls_symbols.sd_notify != NULL) {
        ls_symbols.sd_notify(0, "EXTEND_TIMEOUT_USEC=60000000");
    }
}

bool ls_server_is_unready(void)
{
    return ls_symbols.is_ready != NULL && !ls_symbols.is_ready();
}

bool ls_server_set_ready(bool ready)
{
    if (ls_symbols.is_ready == NULL || ls_symbols.set_ready == NULL ||
        ls_symbols.is_ready() == ready) {
        return false;
    }
    ls_symbols.set_ready(ready);
    return true;
}

void *ls_server_connection(void)
{
    return ls_symbols.current != NULL ? ls_symbols.current() : NULL;
}

unsigned long ls_server_connection_id(void)
{
    void *connection = ls_symbols.thread_id != NULL ? ls_server_connection() : NULL;

    return connection != NULL ? ls_symbols.thread_id(connection) : 0;
}

/* This thread's connection if it was killed; else NULL. */
static void *killed_connection(void)
{
    void *connection = ls_symbols.kill_level != NULL ? ls_server_connection() : NULL;

    return connection != NULL && ls_symbols.kill_level(connection) != 0 ? connection : NULL;
}

static bool is_ending(void)
{
    return ls_process_term_pending() || has_begun_shutdown();
}

bool ls_server_is_shutting_down(void)
{
    return is_ending() || killed_connection() != NULL;
}

bool ls_server_is_killed(void)
{
    return killed_connection() != NULL;
}

static bool has_option(long long option)
{
    void *connection = ls_symbols.test_options != NULL ? ls_server_connection() : NULL;

    return connection != NULL && ls_symbols.test_options(connection, option) != 0;
}

bool ls_server_holds_table_locks(void)
{
    return has_option(LS_OPTION_TABLE_LOCK);
}

bool ls_server_has_locked_tables(const void *connection)
{
    return ls_symbols.test_options != NULL &&
           ls_symbols.test_options(connection, LS_OPTION_TABLE_LOCK) != 0;
}

bool ls_server_autocommit_is_off(void)
{
    return has_option(LS_OPTION_NOT_AUTOCOMMIT);
}

bool ls_server_takes_null_for_last_id(void)
{
    return has_option(LS_OPTION_AUTO_IS_NULL);
}

bool ls_server_skips_unique_checks(void)
{
    return has_option(LS_OPTION_RELAXED_UNIQUE_CHECKS);
}

bool ls_server_skips_foreign_key_checks(void)
{
    return has_option(LS_OPTION_NO_FOREIGN_KEY_CHECKS);
}

bool ls_server_quotes_names(void)
{
    return has_option(LS_OPTION_QUOTE_SHOW_CREATE);
}

bool ls_server_has_begun(void)
{
    return has_option(LS_OPTION_BEGIN);
}

bool ls_server_logs_session(void)
{
    return has_option(LS_OPTION_BIN_LOG);
}

bool ls_server_is_in_transaction(void)
{
    return has_option(LS_OPTION_NOT_AUTOCOMMIT | LS_OPTION_BEGIN);
}

static bool executes(int command)
{
    void *connection = ls_symbols.command != NULL ? ls_server_connection() : NULL;

    return connection != NULL && ls_symbols.command(connection) == command;
}

bool ls_server_executes_bulk(void)
{
    return executes(LS_COM_STMT_BULK_EXECUTE);
}

bool ls_server_ends_session(void)
{
    return executes(LS_COM_SLEEP) || executes(LS_COM_QUIT) || executes(LS_COM_CHANGE_USER) ||
           executes(LS_COM_RESET_CONNECTION);
}

bool ls_server_closes_session(void)
{
    const void *connection = ls_symbols.client_state != NULL ? ls_server_connection() : NULL;

    return connection != NULL && strcmp(ls_symbols.client_state(connection), "quit") == 0;
}

bool ls_server_executes_query(void)
{
    return executes(LS_COM_QUERY);
}

bool ls_server_can_close_connection(void)
{
    return ls_symbols.close_connection != NULL && ls_symbols.release_locks != NULL;
}

void ls_server_close_connection(void)
{
    void *connection = ls_server_connection();

    if (connection == NULL || ls_symbols.close_connection == NULL) {
        return;
    }
    /* During init_connect the server has hidden the socket, and would crash. An error ends the
     * login there. */
    if (ls_symbols.client_state != NULL &&
        strcmp(ls_symbols.client_state(connection), "none") == 0) {
        ls_server_interrupt(connection);
    } else {
        ls_symbols.close_connection(connection, LS_ER_CONNECTION_KILLED);
    }
}

void ls_server_disconnect(void *connection)
{
    ls_symbols.close_connection(connection, 0);
}

bool ls_server_can_withhold_answer(void)
{
    const struct ls_symbols *s = &ls_symbols;
    void *connection = ls_server_connection();

    if (connection == NULL || s->command == NULL || s->close_connection == NULL ||
        s->transaction_state == NULL || s->lock == NULL || s->unlock == NULL) {
        return false;
    }
    int command = s->command(connection);
    return command == LS_COM_QUERY || command == LS_COM_STMT_EXECUTE ||
           command == LS_COM_STMT_BULK_EXECUTE;
}

/* The connection is returned with the lock that keeps it from ending. Its command is read first:
 * that may still begin a transaction. */
bool ls_server_has_finished(unsigned long id)
{
    const struct ls_symbols *s = &ls_symbols;

    if (id == 0 || s->find_connection == NULL || s->unlock_kill == NULL || s->command == NULL ||
        s->test_options == NULL || s->transaction_id == NULL) {
        return false;
    }
    void *connection = s->find_connection((long long)id, false);
    if (connection == NULL) {
        return true;
    }
    bool idle = s->command(connection) == LS_COM_SLEEP &&
                s->test_options(connection, LS_OPTION_BEGIN) == 0 &&
                s->transaction_id(connection) == NO_TRANSACTION;
    s->unlock_kill(connection);
    return idle;
}

void ls_server_release_locks(void *connection)
{
    if (connection != NULL && ls_symbols.release_locks != NULL && ls_symbols.lock_context != NULL) {
        ls_symbols.release_locks(ls_symbols.lock_context(connection), connection);
    }
}

void ls_server_close_handlers(void *connection)
{
    if (ls_symbols.close_handlers != NULL) {
        ls_symbols.close_handlers(connection);
    }
}

void ls_server_end_backup_lock(void *connection)
{
    if (ls_symbols.backup_unlock != NULL) {
        ls_symbols.backup_unlock(connection);
    }
}

/* After a TOI statement that was not ordered, the server replaces any error but this one and 1213
 * by "lock wait timeout". */
bool ls_server_fail_statement(const char *reason)
{
    if (ls_symbols.report_error != NULL) {
        ls_symbols.report_error(LS_ER_ERROR_DURING_COMMIT, "%s", 0, reason);
    }
    return ls_symbols.report_error != NULL;
}

static thread_local const char *explanation;

void ls_server_explain_failure(const char *reason)
{
    /* Without the hook error-handler, this error takes the place of the server's. */
    if (reason != NULL && !ls_patches_have(LS_FOR_SAFETY)) {
        (void)ls_server_fail_statement(reason);
        return;
    }
    explanation = reason;
}

static thread_local bool streams;

void ls_server_note_streaming(bool on)
{
    streams = on;
}

/* The server speaks of a fragment whenever the provider fails a commit. */
static bool blames_stream(const char *text)
{
    static const char words[] = "Error while appending streaming replication fragment(provider";

    return !streams && strncmp(text, words, strlen(words)) == 0 &&
           (strstr(text, "Not connected") != NULL || strstr(text, "bad state") != NULL);
}

const char *ls_server_error_text(unsigned code, const char *text)
{
    if (code == LS_ER_ERROR_DURING_COMMIT && explanation == NULL && blames_stream(text)) {
        return "This node is not connected to a primary component: it has lost quorum, or has left "
               "the cluster, as it does with a full disk. The transaction may or may not be "
               "committed. Check on another node before you repeat it";
    }
    if (code == LS_ER_ERROR_DURING_COMMIT && explanation != NULL) {
        text = explanation;
        explanation = NULL;
    }
    return text;
}

void ls_server_warn_client(const char *text)
{
    if (ls_symbols.report_error != NULL) {
        ls_symbols.report_error(LS_ER_ERROR_DURING_COMMIT, "%s", LS_ME_WARNING, text);
    }
}

void ls_server_warn_of_engine(const char *text, bool as_note)
{
    if (ls_symbols.report_error != NULL) {
        ls_symbols.report_error(LS_ER_WARN_USING_OTHER_HANDLER, "%s",
                                as_note ? LS_ME_NOTE : LS_ME_WARNING, text);
    }
}

void ls_server_note_lack_of_engine(const char *engine, const char *db, const char *table)
{
    if (ls_symbols.raise_error != NULL) {
        ls_symbols.raise_error(LS_ER_ILLEGAL_HA, LS_ME_NOTE, engine, db, table);
    }
}

bool ls_server_replicates_engine(const char *engine)
{
    const unsigned bit = strcmp(engine, "MyISAM") == 0 ? LS_WSREP_MODE_REPLICATE_MYISAM
                         : strcmp(engine, "Aria") == 0 ? LS_WSREP_MODE_REPLICATE_ARIA
                                                       : 0;

    return ls_symbols.mode != NULL && (*ls_symbols.mode & bit) != 0;
}

unsigned ls_server_kill_error(void)
{
    static const unsigned codes[] = {LS_ER_SERVER_SHUTDOWN, LS_ER_QUERY_INTERRUPTED,
                                     LS_ER_CONNECTION_KILLED, LS_ER_STATEMENT_TIMEOUT};
    void *connection = ls_server_connection();
    unsigned code = connection != NULL && ls_symbols.status != NULL
                        ? (unsigned)ls_symbols.status(connection)
                        : 0;

    for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
        if (code == codes[i]) {
            return code;
        }
    }
    return 0;
}

void ls_server_interrupt(void *connection)
{
    const struct ls_symbols *s = &ls_symbols;

    if (connection == NULL || s->interrupt == NULL || s->lock_kill == NULL ||
        s->unlock_kill == NULL || s->lock == NULL || s->unlock == NULL) {
        return;
    }
    s->lock_kill(connection);
    s->lock(connection);
    s->interrupt(connection, LS_KILL_QUERY_HARD, 0, NULL);
    s->unlock(connection);
    s->unlock_kill(connection);
}

bool ls_server_revive(void *connection)
{
    if (ls_symbols.reset_killed == NULL || is_ending()) {
        return false;
    }
    ls_symbols.reset_killed(connection);
    return true;
}

bool ls_server_forget_kill(void)
{
    void *connection = killed_connection();

    if (connection == NULL || ls_symbols.reset_killed == NULL) {
        return false;
    }
    ls_symbols.reset_killed(connection);
    return true;
}

typedef void joiner(void *connection, bool whole_transaction, void *engine, unsigned long long id);

static joiner *join_of_series(void)
{
    return ls_series() != NULL && ls_series()->has_participants ? ls_symbols.join_11
                                                                : ls_symbols.join;
}

void ls_server_join_innodb(void *innodb)
{
    joiner *join = join_of_series();

    if (join != NULL) {
        join(ls_server_connection(), true, innodb, 0);
    }
}

void ls_server_follow_rollback(void)
{
    void *connection = ls_server_connection();
    void *binlog = ls_series_binlog_engine();
    joiner *join = join_of_series();

    if (connection == NULL || ls_symbols.emulates_binlog == NULL ||
        *ls_symbols.emulates_binlog == 0) {
        return;
    }
    if (binlog == NULL || join == NULL || ls_symbols.begin_events == NULL ||
        ls_symbols.test_options == NULL) {
        return; /* compat.c has warned */
    }
    /* Inside a COMMIT the server writes mysql.transaction_registry, with wsrep_on off. That row has
     * no event, and joining now would leave the session in a transaction. */
    if (ls_symbols.replicates != NULL && !ls_symbols.replicates(connection)) {
        return;
    }
    ls_symbols.begin_events(connection);
    join(connection, false, binlog, 0);
    if (ls_symbols.test_options(connection, LS_OPTION_NOT_AUTOCOMMIT | LS_OPTION_BEGIN) != 0) {
        join(connection, true, binlog, 0);
    }
}

/* A transaction that is released in this state is in after_commit() of the server's wsrep-lib,
 * which holds the lock. It can no longer be aborted, whatever happens while the lock is free. In
 * other states it may be released without the lock. */
void *ls_server_leave_connection(void)
{
    void *connection = ls_server_connection();

    if (connection == NULL || ls_symbols.transaction_state == NULL || ls_symbols.lock == NULL ||
        ls_symbols.unlock == NULL ||
        strcmp(ls_symbols.transaction_state(connection), "ordered_commit") != 0) {
        return NULL;
    }
    ls_symbols.unlock(connection);
    return connection;
}

void ls_server_enter_connection(void *connection)
{
    if (connection != NULL) {
        ls_symbols.lock(connection);
    }
}

void ls_server_wait_begin(void)
{
    if (ls_symbols.wait_begin != NULL) {
        ls_symbols.wait_begin(NULL, LS_THD_WAIT_GROUP_COMMIT);
    }
}

void ls_server_wait_end(void)
{
    if (ls_symbols.wait_end != NULL) {
        ls_symbols.wait_end(NULL);
    }
}

bool ls_server_said_not_ready(void)
{
    void *connection = ls_server_connection();

    return connection != NULL && ls_symbols.status != NULL &&
           (unsigned)ls_symbols.status(connection) == LS_ER_UNKNOWN_COM_ERROR;
}
