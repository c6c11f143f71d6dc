/* Keeps the ids and sequences of cluster.transparent unique beside a node that lacks their hooks
 * under rule 70 (members whose servers differ). These functions do nothing on any other node, or
 * while the switch is off. */
#ifndef LS_PROVIDER_TRANSPARENT_CLIENT_UNSHARED_H
#define LS_PROVIDER_TRANSPARENT_CLIENT_UNSHARED_H

#include "certification/traits/traits.h"
#include "wsrep/api/wsrep_api.h"

struct ls_provider;
struct ls_trx;

/* Notes whether another member may generate consecutive ids, when the transaction writes its first
 * row of this table. */
void ls_unshared_note_write(struct ls_provider *p, struct ls_trx *trx,
                            const struct ls_table_traits *traits);

/* Fails the statement if this is a sequence's key, and has the cache that it has filled dropped. */
void ls_unshared_note_key(struct ls_provider *p, struct ls_trx *trx, const wsrep_key_t *key);

/* Notes a table that has a table map in the transaction's events. */
void ls_unshared_note_map(struct ls_trx *trx, const struct ls_piece name[2]);

/* Returns why a transaction that has used a sequence must not commit. NULL: it may. */
const char *ls_unshared_sequence_refusal(const struct ls_trx *trx);

/* Returns why a transaction must not commit its insert into a table whose ids no index keeps
 * unique. The text lasts until this thread's next call. NULL: it may. */
const char *ls_unshared_ids_refusal(struct ls_provider *p, const struct ls_trx *trx);

#endif
