/* Takes a node that cannot keep up out of flow control (rule 14). */
#ifndef LS_PROVIDER_NODE_LAG_H
#define LS_PROVIDER_NODE_LAG_H

struct ls_provider;

/* Checks for a stall; every LS_LAG_SAMPLE_US, on the replication engine's thread. */
void ls_lag_watch(struct ls_provider *p);
/* Checks whether the node is slow or may return; once a second, on the same thread. */
void ls_lag_check(struct ls_provider *p);

#endif
