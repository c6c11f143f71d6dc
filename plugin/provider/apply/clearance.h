/* Sends and awaits the clearances of TOI statements. order/clearances.h has the rules. */
#ifndef LS_PROVIDER_APPLY_CLEARANCE_H
#define LS_PROVIDER_APPLY_CLEARANCE_H

#include "plugin/provider/order/clearances.h"

struct ls_provider;

/* At each connection, with the index at which the node's own log ends. */
void ls_clearance_start(struct ls_provider *p, uint64_t log_end);

/* [D] A statement with LS_WS_HELD has passed certification. */
void ls_clearance_open(struct ls_provider *p, const struct ls_entry *e);
/* [D] For an LS_ENTRY_VOTE; false: it is no clearance. inherited_upto: what an earlier process has
 * applied to the database that the node continues with. */
bool ls_clearance_deliver(struct ls_provider *p, const struct ls_entry *e, int64_t inherited_upto);

/* The origin begins to execute its statement. Unless that ends soon, it is cleared meanwhile. */
void ls_clearance_running(struct ls_provider *p, int64_t seqno);
/* The origin knows what to say. Does not wait. */
void ls_clearance_send(struct ls_provider *p, int64_t seqno, bool refused);
/* Waits for the log's decision. OPEN: the node has lost the primary component, or has left. */
enum ls_clearance_state ls_clearance_await(struct ls_provider *p, int64_t seqno);

/* For the applier, when the statement's turn has come: waits, and returns whether to skip it.
 * Without a primary component it is executed, because no view could be shown and no shutdown end
 * before that. If the log then has it refused, the node leaves the cluster. */
bool ls_clearance_is_refused(struct ls_provider *p, int64_t seqno);

/* Five times a second, [loop]. */
void ls_clearance_send_due(struct ls_provider *p);

#endif
