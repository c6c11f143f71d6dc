/* Reports what a node waits for when its apply order does not move (stall_rule.h), and which tables
 * it applies when it throttles the cluster. A thread of its own does that, because it reads large
 * write-sets and takes locks of the server, for which the replication engine must not wait. */
#ifndef LS_PROVIDER_NODE_STALL_H
#define LS_PROVIDER_NODE_STALL_H

struct ls_provider;

/* After the shared state was set up, and before it is torn down. */
void ls_stall_start(struct ls_provider *p);
void ls_stall_stop(struct ls_provider *p);

#endif
