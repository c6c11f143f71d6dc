/* Notices that the server has taken back rows which a streaming transaction has already sent: its
 * cache of row events is shorter than at the last fragment. The other nodes cannot undo part of a
 * stream, so the transaction must be rolled back (mariadb/hooks/failed_statement.h). */
#ifndef LS_PROVIDER_CLIENT_TAKEN_BACK_H
#define LS_PROVIDER_CLIENT_TAKEN_BACK_H

#include "plugin/provider/order/trx.h"

struct ls_binlog_event;
struct ls_provider;

/* Has each rollback of a statement checked, from the first call until the stop. */
void ls_taken_back_watch(struct ls_provider *p);
void ls_taken_back_stop(void);

/* A fragment has failed, and its seqno has passed if it had one. Makes sure of the rollback. */
void ls_taken_back_fragment_failed(const struct ls_trx *trx);

/* For each key after the first fragment. The cache may grow again with that key's row. */
void ls_taken_back_note_key(struct ls_trx *trx);
/* Before each write-set of a stream. False: the transaction must be rolled back, which is logged.
 * Otherwise the whole cache counts as sent. */
bool ls_taken_back_may_send(struct ls_trx *trx);

/* For each event of a stream, in order: whether it rolls back to a savepoint from before the
 * stream's first row. The transaction must then be rolled back. */
bool ls_taken_back_returns_before_first(struct ls_trx *trx, const struct ls_binlog_event *e);

#endif
