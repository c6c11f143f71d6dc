/* Does the work of async_replica.h with SQL alone, as on a node without patches.
 *
 * Such a node cannot keep the server from starting its replicas, and can change gtid_slave_pos in
 * memory only while they are stopped. So a position is first only written to its table and noted.
 * After a crash, a thread then stops the replicas, corrects the position, and starts them again. */
#ifndef LS_PROVIDER_MARIADB_SERVER_DURABILITY_REPLICA_SQL_H
#define LS_PROVIDER_MARIADB_SERVER_DURABILITY_REPLICA_SQL_H

#include "plugin/provider/mariadb/server/abi/structs.h"

#include "wsrep/base/hash.h"

/* Gets the GTID that begins these events. With log_bin, a replica's thread puts its source's there.
 */
bool ls_replica_sql_gtid_of(struct ls_piece events, struct ls_server_gtid *out);
/* Returns the position in that domain, as the server has it in memory; number 0: none. */
struct ls_server_gtid ls_replica_sql_position(unsigned domain);
/* Gets the GTID of a CREATE TABLE ... SELECT that a replica has just committed as a statement, and
 * whose write-set lacks it. It is the only one in the binary log that follows a position. */
bool ls_replica_sql_find_logged(struct ls_server_gtid *out);
/* Whether the server has begun to accept clients, which it does after it has started its replicas.
 * It waits a second for that. */
bool ls_replica_sql_server_accepts(void);

/* Notes that the cluster has this transaction of the source. */
void ls_replica_sql_note(struct ls_server_gtid gtid);
/* Whether a noted position is not yet in the server's memory. */
bool ls_replica_sql_has_notes(void);
/* Puts the noted positions into gtid_slave_pos. All replicas must be stopped. With `lowers`, one
 * also replaces a later position. It interrupts every MASTER_GTID_WAIT(), which would block it.
 * Returns the server's error number; 0: none. The notes stay after an error. */
unsigned ls_replica_sql_correct(bool lowers);

#endif
