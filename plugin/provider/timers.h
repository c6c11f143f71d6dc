/* Periodic work, called on the replication engine's thread. ctx is the provider. */
#ifndef LS_PROVIDER_TIMERS_H
#define LS_PROVIDER_TIMERS_H

void ls_timers_once_a_second(void *ctx);
/* While the replication engine reads its log at start. */
void ls_timers_reading(void *ctx);
/* Five times a second. */
void ls_timers_often(void *ctx);
/* Every few milliseconds. minority: the node has lost
 * quorum. */
void ls_timers_tick(void *ctx, bool minority);
/* Completes this node's report to the other members. */
struct ls_report;
void ls_timers_report(void *ctx, struct ls_report *out);

#endif
