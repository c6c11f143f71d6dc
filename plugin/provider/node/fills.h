/* Shares the record of certification/order/fills.h between the delivery thread and those that
 * commit. Its ticks are the server's transaction ids. */
#ifndef LS_PROVIDER_NODE_FILLS_H
#define LS_PROVIDER_NODE_FILLS_H

#include "wsrep/writeset/writeset.h"

struct ls_provider;
struct ls_trx;

/* [D] For a write-set that has passed certification; `own` waits for it, or is NULL. Returns
 * whether that transaction may have missed a row, and so must not commit as it has run. */
bool ls_node_fills_deliver(struct ls_provider *p, int64_t seqno, uint64_t fills,
                           const struct ls_trx *own);
/* After the applied position has moved. */
void ls_node_fills_applied(struct ls_provider *p);

#endif
