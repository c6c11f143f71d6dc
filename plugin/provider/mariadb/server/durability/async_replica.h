/* The server as an asynchronous replica: its connections to sources, and its position in
 * gtid_slave_pos. */
#ifndef LS_PROVIDER_MARIADB_SERVER_DURABILITY_ASYNC_REPLICA_H
#define LS_PROVIDER_MARIADB_SERVER_DURABILITY_ASYNC_REPLICA_H

#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "wsrep/base/hash.h"

#include <stddef.h>

constexpr size_t LS_SOURCE_NAME_SIZE = 256;

struct ls_source_connection {
    char name[LS_SOURCE_NAME_SIZE]; /* empty for the default connection */
    bool uses_gtid;
    bool applies; /* its SQL thread runs */
};

/* Has a parallel worker wait until the source's earlier transactions have committed, and does
 * nothing on any other thread. Without log_bin the server waits only after certification, so the
 * cluster would get them out of order, and the node would hang. Returns false if the transaction
 * must be rolled back. */
bool ls_async_replica_await_earlier(void);

/* Fails the CREATE TABLE of a parallel worker if the rows of the source's CREATE TABLE ... SELECT
 * may follow, and returns whether it has. To look for those rows the server moves back in the relay
 * log, which it shares with all workers, and so executes them and later transactions again. */
bool ls_async_replica_refuses_definition(void);

/* Adds the CREATE TABLE that this thread has just executed to its write-set, if the rows of the
 * source's CREATE TABLE ... SELECT follow. Without log_bin the server would send only those rows.
 * Does nothing for any other statement or thread. Returns false if the statement must fail. */
bool ls_async_replica_add_definition(void);

/* Whether the server has the symbols, or the SQL service. Nothing below may be called otherwise. */
bool ls_async_replica_known(void);
/* Whether SQL takes the place of the symbols (see below). The server then starts its replicas in
 * spite of ls_async_replica_hold(), and a position that is advanced needs a correction. */
bool ls_async_replica_is_by_sql(void);

/* Keeps a starting server from starting its replication threads. Returns false if it will not
 * start them anyway: it has skip_slave_start, or has started. */
bool ls_async_replica_hold(void);
/* Whether the server has started, and so has read its connections. */
bool ls_async_replica_server_has_started(void);
/* Undoes ls_async_replica_hold() once the server has started. It starts no thread. */
void ls_async_replica_unhold(void);

/* Gets the source's GTID of the transaction that this thread is about to end. Returns false unless
 * this is a replica's thread at the last step of a transaction that has one, and these events. */
bool ls_async_replica_ending_gtid(struct ls_piece events, struct ls_server_gtid *out);
/* Returns the position in that domain, as the server has it in memory; number 0: none. */
struct ls_server_gtid ls_async_replica_position(unsigned domain);

enum ls_position_write {
    LS_POSITION_ADVANCE, /* in the table and in memory; no replica's thread has the transaction */
    LS_POSITION_ADD_ROW, /* in place of a row that was rolled back; the thread updates memory */
    LS_POSITION_AHEAD,   /* in the newest row, because the thread will add one of its own */
};

/* Commits that position on this node only, on a thread of its own. Returns false after an error,
 * or after it has waited some seconds for a lock. */
bool ls_async_replica_write_position(struct ls_server_gtid gtid, enum ls_position_write how);
/* Has the server read the table now. Appliers with wsrep_gtid_mode write to it, and before that
 * read their rows get lower numbers than the old ones, and do not count. */
void ls_async_replica_load_position(void);

/* The remaining functions return the server's error number; 0: none. */

/* Lists the connections that have a host. *out is for free(), also after an error. */
unsigned ls_async_replica_list(struct ls_source_connection **out, size_t *count);
/* Runs START SLAVE for this connection. */
unsigned ls_async_replica_start(const struct ls_source_connection *c);
/* Calls fn for the position in each domain. */
unsigned ls_async_replica_each_position(void (*fn)(void *ctx, struct ls_server_gtid gtid),
                                        void *ctx);
/* Finds out whether only InnoDB holds the position, which then commits with the rows. */
unsigned ls_async_replica_position_is_atomic(bool *out);

/* ---- the same with SQL alone ---- */

/* Does the work of the functions above with SQL alone, as on a node without patches.
 *
 * Such a node cannot keep the server from starting its replicas, and can change gtid_slave_pos in
 * memory only while they are stopped. So a position is first only written to its table and noted.
 * After a crash, a thread then stops the replicas, corrects the position, and starts them again. */

/* Gets the GTID of a CREATE TABLE ... SELECT that a replica has just committed as a statement, and
 * whose write-set lacks it. It is the only one in the binary log that follows a position. */
bool ls_replica_sql_find_logged(struct ls_server_gtid *out);
/* Whether the server has begun to accept clients, which it does after it has started its replicas.
 * It waits a second for that. */
bool ls_replica_sql_server_accepts(void);

/* Whether a noted position is not yet in the server's memory. */
bool ls_replica_sql_has_notes(void);
/* Puts the noted positions into gtid_slave_pos. All replicas must be stopped. With `lowers`, one
 * also replaces a later position. It interrupts every MASTER_GTID_WAIT(), which would block it.
 * Returns the server's error number; 0: none. The notes stay after an error. */
unsigned ls_replica_sql_correct(bool lowers);

#endif
