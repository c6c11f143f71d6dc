/* What `lockstepctl diagnose` asks a node. It sends these queries itself, or else gets their
 * results from the activity socket, for which the provider runs them. That needs no free
 * connection.
 *
 * The socket's path is that of the server's socket plus the suffix. A client sends nothing, and
 * gets one JSON object. That has an array of rows under each query's name, and the provider's own
 * lists under "activity" and "log". */
#ifndef LS_RECORDS_ACTIVITY_H
#define LS_RECORDS_ACTIVITY_H

#define LS_ACTIVITY_SOCKET_SUFFIX ".activity"

/* The status plugin adds these lists only to a query of SESSION_STATUS that begins so. */
#define LS_ACTIVITY_COMMENT "/* lockstep activity */"
#define LS_LOG_COMMENT "/* lockstep log */"
#define LS_ACTIVITY_ROWS_MAX 100
#define LS_LOG_ROWS_MAX 400

/* InnoDB shows its times in the system's zone. In the provider's session NOW() stands still. */
#define LS_ACTIVITY_NOW "CONVERT_TZ(SYSDATE(), @@time_zone, 'SYSTEM')"

/* X(name, columns, query). InnoDB keeps one snapshot for queries that follow closely. None of them
 * has a TEXT column, for which the server would need space on a disk.
 *
 * A waiter is also blocked by all who are before it in the queue, so "waits" has only one of
 * those. */
#define LS_ACTIVITY_QUERIES(X)                                                                     \
    X("sessions", "Id User Host db Command Time State Info", "SHOW PROCESSLIST")                   \
    X("transactions", "id connection age wanted waited locked changed query",                      \
      "SELECT trx_id AS id, trx_mysql_thread_id AS connection, "                                   \
      "TIMESTAMPDIFF(SECOND, trx_started, " LS_ACTIVITY_NOW ") AS age, "                           \
      "trx_requested_lock_id AS wanted, "                                                          \
      "TIMESTAMPDIFF(SECOND, trx_wait_started, " LS_ACTIVITY_NOW ") AS waited, "                   \
      "trx_lock_structs AS locked, trx_rows_modified AS changed, trx_query AS query "              \
      "FROM information_schema.INNODB_TRX")                                                        \
    X("waits", "wanted holder",                                                                    \
      "SELECT requested_lock_id AS wanted, blocking_trx_id AS holder "                             \
      "FROM information_schema.INNODB_LOCK_WAITS WHERE blocking_trx_id IN "                        \
      "(SELECT trx_id FROM information_schema.INNODB_TRX WHERE trx_requested_lock_id IS NULL) "    \
      "UNION SELECT requested_lock_id, MIN(blocking_trx_id) "                                      \
      "FROM information_schema.INNODB_LOCK_WAITS GROUP BY requested_lock_id")                      \
    X("locks", "id name",                                                                          \
      "SELECT lock_id AS id, CAST(lock_table AS CHAR(200)) AS name "                               \
      "FROM information_schema.INNODB_LOCKS")

#endif
