/* Shares the recent fills between the delivery thread and the threads that commit. A *fill* is a
 * new child row that a concurrent removal of its parent can miss (certification/order/fills.h). The
 * ticks of that header are the server's transaction ids here. */
#ifndef LS_PROVIDER_NODE_FILLS_H
#define LS_PROVIDER_NODE_FILLS_H

#include "wsrep/writeset/writeset.h"

struct ls_provider;
struct ls_trx;

/* Whether this local transaction removes a parent and may have missed a child of it, so that it
 * must not commit as it has run. Call it before its own write-set is added. */
bool ls_node_fills_missed(struct ls_provider *p, const struct ls_trx *trx);
/* Records the fills of a write-set that has passed certification. Only the delivery thread calls
 * it. */
void ls_node_fills_add(struct ls_provider *p, int64_t seqno, const struct ls_ws_view *view);
/* Notes which fills are applied by now. Call it after the applied position has moved. */
void ls_node_fills_applied(struct ls_provider *p);

#endif
