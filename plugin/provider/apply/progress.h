/* Reports this node's progress to the replication engine. */
#ifndef LS_PROVIDER_APPLY_PROGRESS_H
#define LS_PROVIDER_APPLY_PROGRESS_H

#include <stdint.h>

struct ls_engine;
struct ls_provider;

/* Reports the apply position to the replication engine and to the votes. Call it after a seqno has
 * passed the apply order. */
void ls_progress_applied(struct ls_provider *p);
/* Reports the apply position to the replication engine alone. The report stays below an error that
 * the log lacks. */
void ls_progress_report(struct ls_provider *p, struct ls_engine *e);
/* Reports the apply position after a local commit. With ack.level=applied it returns once every
 * healthy member has applied it too. */
void ls_progress_committed(struct ls_provider *p, int64_t seqno);
/* Reports the apply queue's length, for flow control. Call it after each change of that queue. */
void ls_progress_queue(struct ls_provider *p, struct ls_engine *e);
/* Reports the apply queue's length after an applier has taken items. */
void ls_progress_taken(struct ls_provider *p);

#endif
