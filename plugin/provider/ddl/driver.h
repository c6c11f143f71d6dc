/* Sends and awaits the clearances of held TOI statements. ddl/rules/clearances.h has the rules. */
#ifndef LS_PROVIDER_DDL_DRIVER_H
#define LS_PROVIDER_DDL_DRIVER_H

#include "plugin/provider/ddl/rules/clearances.h"
#include "plugin/provider/ddl/rules/decisions.h"

struct ls_provider;

/* At each connection. */
void ls_clearance_start(struct ls_provider *p);

/* [D] A statement with LS_WS_HELD has passed certification. */
void ls_clearance_open(struct ls_provider *p, const struct ls_entry *e, uint32_t flags);
/* [D] */
void ls_clearance_deliver(struct ls_provider *p, const struct ls_clearance *c);
/* [D] The stream does not continue where it ended, and may lack a clearance that this node needs.
 * If so, the node leaves. */
void ls_clearance_gap(struct ls_provider *p);

/* ---- the origin ---- */

/* Says the word in in_us, unless it has said a final one. Does not wait. */
void ls_clearance_say(struct ls_provider *p, int64_t seqno, enum ls_clearance_word word,
                      int64_t in_us);
/* Waits until the log has brought the statement at least this far, or the node has lost the primary
 * component. Returns its state. */
enum ls_clearance_state ls_clearance_await(struct ls_provider *p, int64_t seqno,
                                           enum ls_clearance_state least);
/* The statement has ended here: reports that, and waits as above for a final state. If the log
 * contradicts the report, now or later, the node leaves the cluster. *report becomes what counts.
 */
enum ls_clearance_state ls_clearance_report(struct ls_provider *p, int64_t seqno,
                                            struct ls_ddl_report *report);

/* ---- an applier ---- */

/* The statement's turn has come. Waits for a final state, also without a primary component, and has
 * the server shown that loss meanwhile. If the connection ends first, the node applies nothing
 * more, and keeps its position. */
enum ls_clearance_state ls_clearance_await_final(struct ls_provider *p, void *recv_ctx,
                                                 int64_t seqno);

/* Five times a second, [loop]. */
void ls_clearance_send_due(struct ls_provider *p);

#endif
