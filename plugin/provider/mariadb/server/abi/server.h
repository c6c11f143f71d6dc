/* What the wsrep interface cannot do, done through the server's own symbols (symbols.h). A call
 * whose symbols are missing does nothing. */
#ifndef LS_PROVIDER_MARIADB_SERVER_ABI_SERVER_H
#define LS_PROVIDER_MARIADB_SERVER_ABI_SERVER_H

#include "plugin/provider/mariadb/formats/uca.h"

#include <stddef.h>
#include <stdint.h>

/* Sets wsrep_ready: while it is off, statements get error 1047. False: it had that value already,
 * or cannot be set. */
bool ls_server_set_ready(bool ready);
/* Whether wsrep_ready is known to be off. */
bool ls_server_is_unready(void);
/* wsrep_restart_slave: an asynchronous replica that error 1047 stopped resumes with the next
 * view. */
bool ls_server_restarts_replica(void);
/* Whether the SQL thread of an asynchronous replica runs. It never waits, so the answer can be
 * unknown: for a moment, during a shutdown, or for good unless ls_server_shows_replicas(). */
enum ls_replicas { LS_REPLICAS_NONE, LS_REPLICAS_RUN, LS_REPLICAS_UNKNOWN };
enum ls_replicas ls_server_replicas(void);
bool ls_server_shows_replicas(void);
/* wsrep_mode=APPLIER_SKIP_FK_CHECKS_IN_IST: while wsrep_ready is off, appliers neither check
 * foreign keys nor cascade. */
bool ls_server_skips_foreign_keys(void);
/* False: this process is no database server, and its keys are opaque. */
bool ls_server_has_tables(void);
/* read_only is anything but OFF. */
bool ls_server_is_read_only(void);
/* wsrep_sst_method; "": unknown. */
const char *ls_server_sst_method(void);
/* log_bin; true also if that is unknown. */
bool ls_server_has_binlog(void);
/* The directory of its index, once the storage engines are up. False: none, or unknown. */
bool ls_server_binlog_dir(char *out, size_t size);
/* wsrep_reject_queries is anything but NONE. */
bool ls_server_rejects_queries(void);
bool ls_server_donor_rejects_queries(void); /* wsrep_sst_donor_rejects_queries */
unsigned ls_server_port(void);              /* for SQL clients; 0: none, or unknown */
struct ls_uca_tables ls_server_uca_tables(void);
/* The connection whose thread this is; NULL: it has none. */
void *ls_server_connection(void);
unsigned long ls_server_connection_id(void);              /* its CONNECTION_ID(); 0: none */
size_t ls_server_connection_size(const void *connection); /* in bytes */
/* Whether it is certain that neither binlog-do-db nor binlog-ignore-db keeps rows out of a
 * write-set, as they do also without log_bin. */
bool ls_server_replicates_all_rows(void);
/* Sets the text of `systemctl status`. Does nothing without systemd. */
void ls_server_notify_manager(const char *status);
/* Extends systemd's start timeout by a minute. */
void ls_server_extend_start(void);
/* Whether a wait on a server's thread should end: a signal is pending that the server does not
 * handle yet, the server is shutting down, or this connection was killed. */
bool ls_server_is_shutting_down(void);
bool ls_server_is_killed(void); /* this thread's connection */
/* Session state of this thread's connection. */
bool ls_server_holds_table_locks(void);
bool ls_server_autocommit_is_off(void);
bool ls_server_takes_null_for_last_id(void); /* sql_auto_is_null */
bool ls_server_skips_foreign_key_checks(void);
bool ls_server_skips_unique_checks(void); /* as a dump does */
bool ls_server_quotes_names(void);        /* sql_quote_show_create */
bool ls_server_has_begun(void);           /* its transaction, with BEGIN */
bool ls_server_logs_session(void);        /* sql_log_bin */
/* Whether the session has run BEGIN, or has autocommit off. */
bool ls_server_is_in_transaction(void);
/* Whether it executes a prepared statement with an array of parameters. */
bool ls_server_executes_bulk(void);
/* Whether it executes a statement that its client has sent as text. */
bool ls_server_executes_query(void);
/* Whether this thread's client has gone, or resets its session. False without patches. */
bool ls_server_ends_session(void);
/* Whether the server closes the wsrep state of this thread's session, as it then does. */
bool ls_server_closes_session(void);
bool ls_server_has_locked_tables(const void *connection); /* any connection that cannot end */
/* Sends error 1927 to this thread's client and closes its connection, as KILL does. The server
 * releases the session's locks once the statement has returned. */
void ls_server_close_connection(void);
bool ls_server_can_close_connection(void); /* and release its locks, as below */
/* Whether this thread executes a client's statement, and the next function works. */
bool ls_server_can_withhold_answer(void);
/* The server has refused this thread's statement with error 1047. False if that is unknown. */
bool ls_server_said_not_ready(void);
/* Closes that client's connection without a word. Its lock must be free. */
void ls_server_disconnect(void *connection);
/* Whether the connection with this id has ended, or is idle outside a transaction. False also if
 * that is unknown. It can wait for the server's locks. */
bool ls_server_has_finished(unsigned long id);
/* For a replay the server ends the LOCK TABLES of this thread's client, but keeps its metadata
 * locks, for which the replay itself would wait. This releases them. connection: the client's, or
 * NULL. */
void ls_server_release_locks(void *connection);
/* Closes the tables of a connection's HANDLER statements, which the server opens again at their
 * next use. The connection must be one whose statement this thread executes or replays. */
void ls_server_close_handlers(void *connection);
/* Does to such a connection what BACKUP UNLOCK does. */
void ls_server_end_backup_lock(void *connection);
/* Sets the error of this thread's TOI statement: 1180 with this text. False: it cannot be set. */
bool ls_server_fail_statement(const char *reason);
/* The same for an error that the server is about to raise itself. `reason` must be static. */
void ls_server_explain_failure(const char *reason);
/* Notes whether this thread's next commit belongs to a streaming transaction. */
void ls_server_note_streaming(bool on);
/* For the error hook: the text that this error gets. */
const char *ls_server_error_text(unsigned code, const char *text);
/* Adds a warning with that number to the statement's result. */
void ls_server_warn_client(const char *text);
/* Adds warning or note 1266, the server's number for a table that gets another storage engine. */
void ls_server_warn_of_engine(const char *text, bool as_note);
/* Adds note 1031, that this table's storage engine lacks an option, in the session's language. */
void ls_server_note_lack_of_engine(const char *engine, const char *db, const char *table);
/* Whether wsrep_mode replicates statements on tables of this storage engine. */
bool ls_server_replicates_engine(const char *engine);
/* Does to the connection what KILL QUERY does. It must not end meanwhile. */
void ls_server_interrupt(void *connection);
/* Clears the kill flag of this thread's connection. False: it was not killed. */
bool ls_server_forget_kill(void);
/* The same for another connection, whose thread must not exit meanwhile. Also false during a
 * shutdown. */
bool ls_server_revive(void *connection);
/* Call it for each row that a client changes. The changes of a failed statement, and those undone
 * by ROLLBACK TO SAVEPOINT, must also leave the row events. Without log_bin the server misses that,
 * because its binlog does not take part in the transaction (MDEV-16509) and is not notified. The
 * other nodes would then get rows that this node does not have. This call registers the binlog with
 * the statement and the transaction, so it behaves as with log_bin. Repeating it has no effect. */
void ls_server_follow_rollback(void);
/* Registers InnoDB's handlerton with this thread's transaction. InnoDB omits that after
 * SET @v = (SELECT ...), autocommit = 0. COMMIT would then replicate rows that this node loses.
 * Repeating it has no effect. */
void ls_server_join_innodb(void *innodb);
/* The error with which a kill or a time-out has ended its statement; 0: none of these. */
unsigned ls_server_kill_error(void);
bool ls_server_gtid_mode(void); /* the server's GTIDs follow the cluster's order */
/* wsrep_gtid_domain_id. False without wsrep_gtid_mode. */
bool ls_server_gtid_domain(uint32_t *domain);
/* What SET GLOBAL wsrep_gtid_domain_id does. False: this server does not allow it. */
bool ls_server_set_gtid_domain(uint32_t domain);
/* Releases the lock of this thread's connection, for a wait inside release(), where the server
 * holds it. KILL, the process list and anything else that inspects the connection would otherwise
 * wait too. NULL: the lock is not known to be held, and is left alone. */
void *ls_server_leave_connection(void);
void ls_server_enter_connection(void *connection);
/* Around a client's wait in the provider. With thread_handling=pool-of-threads the server then runs
 * another thread meanwhile. The pool has few, which would otherwise all stall on each other's
 * commits. */
void ls_server_wait_begin(void);
void ls_server_wait_end(void);

#endif
