/* Streaming replication on the origin (contract 3.9): what a fragment needs beyond the path of a
 * whole transaction in commit.c. */
#ifndef LS_PROVIDER_CLIENT_FRAGMENT_H
#define LS_PROVIDER_CLIENT_FRAGMENT_H

#include "plugin/provider/order/trx.h"
#include "wsrep/api/wsrep_api.h"

#include <stdint.h>

struct ls_provider;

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

#endif
