/* Begins a statement's wsrep transaction again after the server has ended it too early.
 *
 * The first use of a sequence since a start or a FLUSH TABLES reads its row, and commits that read.
 * In autocommit mode this ends the wsrep transaction. The server begins another only if it writes
 * the sequence's row. Otherwise the statement's rows commit on this node alone, without an error.
 */
#ifndef LS_PROVIDER_MARIADB_SERVER_ENDED_TRANSACTION_H
#define LS_PROVIDER_MARIADB_SERVER_ENDED_TRANSACTION_H

#include "wsrep/api/wsrep_api.h"

#include <stdbool.h>
#include <stdint.h>

/* For a key that arrives without a transaction's id. If this thread's statement has opened a
 * sequence, it gets a transaction, and *id is set. False: it needs one and has none, so it must
 * fail. Where its tables are unknown, as without patches, that holds for each change of a user's
 * row, and the client gets error 1213. `key` may be NULL. */
bool ls_ended_transaction_resume(uint64_t *id, const wsrep_key_t *key, wsrep_key_type_t type);

#endif
