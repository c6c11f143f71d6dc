/* The local write-sets in flight, in the order of sending.
 *
 * Their oldest last_seen bounds what this node may report as applied: a commit cut above it would
 * make them fail certification on every node. */
#ifndef LS_PROVIDER_ORDER_PENDING_H
#define LS_PROVIDER_ORDER_PENDING_H

#include "plugin/provider/order/monitor.h"
#include "plugin/provider/order/trx.h"

struct ls_pending {
    ls_mutex lock;
    struct ls_trx *first, *last;
};

void ls_pending_init(struct ls_pending *p);
/* Must be empty. */
void ls_pending_destroy(struct ls_pending *p);

/* At the moment of sending: reads last_seen from the apply order and enters it, in one step, so
 * that ls_pending_limit() can never have let a higher number out in between. Returns it. */
int64_t ls_pending_add(struct ls_pending *p, struct ls_trx *trx, const struct ls_monitor *applied);
/* Settled, one way or the other; harmless when it is not in the list. */
void ls_pending_remove(struct ls_pending *p, struct ls_trx *trx);
/* Whether any local write-set is in the list. */
bool ls_pending_has_any(struct ls_pending *p);

/* What this node may report: the position of the apply order, or an older last_seen in the list.
 * Not one of a write-set that fails anyway: a large one that no peer has space for would hold up
 * the commit cut, and with it all logs, for as long as it waits. */
int64_t ls_pending_limit(struct ls_pending *p, const struct ls_monitor *applied);

#endif
