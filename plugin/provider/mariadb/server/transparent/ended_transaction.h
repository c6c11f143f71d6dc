/* Begins a statement's wsrep transaction again after the server has ended it too early.
 *
 * The first use of a sequence since a start or a FLUSH TABLES reads its row, and commits that read.
 * In autocommit mode this ends the wsrep transaction. The server begins another only if it writes
 * the sequence's row. Otherwise the statement's rows commit on this node alone, without an error.
 */
#ifndef LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_ENDED_TRANSACTION_H
#define LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_ENDED_TRANSACTION_H

#include "wsrep/api/wsrep_api.h"

#include <stdint.h>

/* Begins a transaction and sets *id, if this thread's statement has opened a sequence. Call it for
 * a key that arrives without a transaction's id; `key` may be NULL.
 *
 * Returns false if the statement needs a transaction and has none, so that it must fail. Where its
 * tables are unknown, as without patches, that holds for each change of a user's row, and the
 * client gets error 1213. */
bool ls_ended_transaction_resume(uint64_t *id, const wsrep_key_t *key, wsrep_key_type_t type);

#endif
