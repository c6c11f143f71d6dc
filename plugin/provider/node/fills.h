/* Shares the record of certification/order/fills.h between the delivery thread and those that
 * commit. Its ticks are the server's transaction ids. */
#ifndef LS_PROVIDER_NODE_FILLS_H
#define LS_PROVIDER_NODE_FILLS_H

#include "wsrep/writeset/writeset.h"

struct ls_provider;
struct ls_trx;

/* Whether a removal of this local transaction may have missed a child, so that it must not commit
 * as it has run. Ask before its own write-set is added. */
bool ls_node_fills_missed(struct ls_provider *p, const struct ls_trx *trx);
/* [D] For a transaction's write-set that has passed certification. */
void ls_node_fills_add(struct ls_provider *p, int64_t seqno, const struct ls_ws_view *view);
/* After the applied position has moved. */
void ls_node_fills_applied(struct ls_provider *p);

#endif
