/* Keeps the claims of this node's open transactions, and its posts, for rule 72 (locking reads).
 * certification/order/row_locks.h defines the words. A transaction's claims are changed only by its
 * own thread, and not while it commits. */
#ifndef LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_ROW_CLAIMS_H
#define LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_ROW_CLAIMS_H

#include "certification/order/row_locks.h"

/* Returns the moment of a lock that has just been granted. */
uint64_t ls_row_claims_moment(void);
void ls_row_claims_add(uint64_t trx_id, const struct ls_row_lock *row);
/* Returns the transaction's claims, which last until it is forgotten. NULL: it has none. */
const struct ls_row_locks *ls_row_claims_of(uint64_t trx_id);
/* Whether a write-set that this node has applied has overtaken the transaction. */
bool ls_row_claims_are_overtaken(uint64_t trx_id);
/* Call it when a transaction has ended in any way. */
void ls_row_claims_forget(uint64_t trx_id);

/* Posts a write-set's claims. Call it when its rows are visible, before it leaves the apply order.
 */
void ls_row_claims_post(const struct ls_ws_view *ws);

#endif
