/* What the wsrep interface cannot ask or tell the server, done through the server's own symbols
 * (symbols.h). A call whose symbols are missing does nothing. */
#ifndef LS_PROVIDER_MARIADB_SERVER_H
#define LS_PROVIDER_MARIADB_SERVER_H

#include <stdbool.h>
#include <stdint.h>

/* Sets wsrep_ready: while it is off statements get error 1047. False: it was so, or there is none.
 */
bool ls_server_set_ready(bool ready);
/* wsrep_restart_slave: an asynchronous replica that 1047 has stopped goes on with the next view. */
bool ls_server_restarts_replica(void);
/* Whether the SQL thread of an asynchronous replica runs. It never waits, so the answer can be
 * unknown: for a moment, or for good unless ls_server_shows_replicas(). */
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
/* wsrep_reject_queries is anything but NONE. */
bool ls_server_rejects_queries(void);
unsigned ls_server_port(void); /* for SQL clients; 0: none, or unknown */
/* The connection whose thread this is; NULL: it has none. */
void *ls_server_connection(void);
unsigned long ls_server_connection_id(void); /* its CONNECTION_ID(); 0: none */
/* What systemd shows of the service (`systemctl status`); nothing without systemd. */
void ls_server_tell_manager(const char *status);
/* A start that takes its time is not to be ended by systemd for the next minute. */
void ls_server_extend_start(void);
/* For who waits on a thread of the server: a signal that it has no ears for yet, its shutdown, or
 * KILL of this connection. */
bool ls_server_told_to_end(void);
bool ls_server_is_killed(void); /* this thread's connection */
/* Session state of this thread's connection. */
bool ls_server_holds_table_locks(void);
bool ls_server_autocommit_is_off(void);
bool ls_server_has_locked_tables(const void *connection); /* any connection that cannot end */
/* Sends error 1927 to this thread's client and closes its connection, as KILL does. The server
 * releases the session's locks once the statement has returned. */
void ls_server_close_connection(void);
bool ls_server_can_close_connection(void); /* and release its locks, as below */
/* For a replay the server ends the LOCK TABLES of this thread's client, but keeps its metadata
 * locks, for which the replay itself would wait. This releases them. connection: the client's, or
 * NULL. */
void ls_server_release_locks(void *connection);
/* Sets the error of this thread's TOI statement: 1180 with this text. False: it cannot be set. */
bool ls_server_fail_statement(const char *reason);
/* This thread's connection goes on although it was killed; false: it was not. */
bool ls_server_forget_kill(void);
/* The same for another one, whose thread does not end meanwhile; false also when the server ends.
 */
bool ls_server_revive(void *connection);
/* For each row that a client changes. What a statement that fails has done, or ROLLBACK TO
 * SAVEPOINT takes back, has to leave the row events, too. Without a binary log of its own the
 * server forgets that: its binlog is no part of the transaction (MDEV-16509), and nobody tells it.
 * The others then get rows that this server does not have. Made a part of the statement and of the
 * transaction now, it does what it does with log_bin. Doing so again is nothing. */
void ls_server_follow_rollback(void);
/* The error with which a kill or a time-out has ended its statement; 0: none of these. */
unsigned ls_server_kill_error(void);
bool ls_server_gtid_mode(void); /* the server numbers transactions by the group's order */
/* wsrep_gtid_domain_id. False without wsrep_gtid_mode. */
bool ls_server_gtid_domain(uint32_t *domain);
/* What SET GLOBAL wsrep_gtid_domain_id does. False: this server does not allow it. */
bool ls_server_set_gtid_domain(uint32_t domain);
/* For a wait inside of release(), where the server holds the lock of the connection whose thread
 * this is: KILL, the list of processes and whoever else looks at the connection would wait as well.
 * Gives the lock back; NULL: it is not known to be held, and stays as it is. */
void *ls_server_leave_connection(void);
void ls_server_enter_connection(void *connection);
/* Around what a client waits for here: with thread_handling=pool-of-threads the server lets another
 * thread run meanwhile. It has few, and else they would all stand still for each other's commits.
 */
void ls_server_wait_begin(void);
void ls_server_wait_end(void);

#endif
