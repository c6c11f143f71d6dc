/* Reports this node's progress to the replication engine. */
#ifndef LS_PROVIDER_APPLY_PROGRESS_H
#define LS_PROVIDER_APPLY_PROGRESS_H

#include <stdint.h>

struct ls_engine;
struct ls_provider;

/* After a seqno has passed the apply order. */
void ls_progress_applied(struct ls_provider *p);
/* Only its report to the replication engine, which stays below an error that the log lacks. */
void ls_progress_report(struct ls_provider *p, struct ls_engine *e);
/* The same for a local commit. With ack.level=applied it returns once every healthy member has
 * applied it too. */
void ls_progress_committed(struct ls_provider *p, int64_t seqno);
/* After each change of the apply queue, for flow control. */
void ls_progress_queue(struct ls_provider *p, struct ls_engine *e);
/* The same for an applier that has taken items. */
void ls_progress_taken(struct ls_provider *p);

#endif
