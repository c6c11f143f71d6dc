/* Streaming replication on the origin (contract 3.9): what a fragment needs beyond the path of a
 * whole transaction in commit.c. */
#ifndef LS_PROVIDER_CLIENT_FRAGMENT_H
#define LS_PROVIDER_CLIENT_FRAGMENT_H

#include "plugin/provider/order/trx.h"

#include "wsrep/api/wsrep_api.h"

#include <stdint.h>

struct ls_provider;
struct ls_binlog_event;

/* Gives a fragment a key for each table and routine that its connection has locked. DDL on those
 * rolls the stream back here, and may do so on other nodes, so it must fail certification. The
 * server's own keys lack the tables that were only read, and the children of foreign keys. A row's
 * keys can also leave with an earlier fragment than its event. */
void ls_fragment_add_locked(struct ls_trx *trx);
/* Passes the seqno of a DROPPED fragment, which the server never takes through the commit order. */
void ls_fragment_pass(struct ls_provider *p, struct ls_trx *trx);
/* The part of release that settles a fragment's seqno. True: the transaction goes on, and keeps
 * its context. */
bool ls_fragment_release(struct ls_provider *p, struct ls_trx *trx);
/* The wsrep call. Appliers make it too, with mutexes of the server held. */
wsrep_status_t ls_fragment_rollback(wsrep_t *self, wsrep_trx_id_t trx_id, const wsrep_buf_t *data);
/* Closes the stream of a transaction that ends without a call of ls_fragment_rollback(). */
void ls_fragment_end(struct ls_provider *p, struct ls_trx *trx, bool committed);

/* ---- rows that the server has taken back ---- */

/* Notices that the server has taken back rows which a streaming transaction has already sent: its
 * cache of row events is shorter than at the last fragment. The other nodes cannot undo part of a
 * stream, so the transaction must be rolled back (mariadb/hooks/failed_statement.h). */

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
