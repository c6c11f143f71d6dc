/* Begins a session's wsrep transaction where the server has none. Without one, an applier cannot
 * abort the session, its locking reads claim nothing, and its rows commit on this node alone.
 *
 * The server begins none for SET, CALL, CREATE TEMPORARY TABLE and an expression of a stored
 * program. It also ends one too early: the first use of a sequence since a start or a FLUSH TABLES
 * reads its row and commits that read, which in autocommit mode ends the transaction. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_TRANSACTION_ID_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_TRANSACTION_ID_H

#include "wsrep/api/wsrep_api.h"

#include <stdint.h>

constexpr uint64_t LS_NO_TRANSACTION = UINT64_MAX;

/* Begins a transaction on this thread's connection, which must have none, and returns its id. The
 * server ends it like one of its own. Returns LS_NO_TRANSACTION if this server does not allow it.
 */
uint64_t ls_transaction_id_begin(void *connection);

/* Ends the connection's transaction if it has committed, and ls_transaction_id_begin() has run on
 * this server. The server forgets that after the arguments of a CALL. The procedure's first
 * statement would then write in the committed transaction, and abort the server. */
void ls_transaction_id_end_committed(void *connection);

/* Ends the connection's transaction if it was rolled back or aborted, as the server would after the
 * statement. */
void ls_transaction_id_end_failed(void *connection);

/* Begins a transaction and sets *id, if this thread's statement has opened a sequence. Call it for
 * a key that arrives without a transaction's id; `key` may be NULL.
 *
 * Returns false if the statement needs a transaction and has none, so that it must fail. Where its
 * tables are unknown, as without patches, that holds for each change of a user's row, and the
 * client gets error 1213. */
bool ls_transaction_id_resume(uint64_t *id, const wsrep_key_t *key, wsrep_key_type_t type);

#endif
