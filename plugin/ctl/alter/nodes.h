/* Statements on the other nodes. DDL can fail on one node without an error for its client
 * (wsrep_ignore_apply_errors), so what a run depends on is read on every node. */
#ifndef LS_CTL_ALTER_NODES_H
#define LS_CTL_ALTER_NODES_H

#include "plugin/ctl/alter/run.h"

/* Makes the run's cluster current. */
bool ls_alter_nodes_refresh(struct ls_alter_run *r);
/* The same, and sets *view to the number of the first node's view. Ends the
 * run with `end` unless every data node of that view is connected. */
bool ls_alter_nodes_reach(struct ls_alter_run *r, enum ls_alter_end end, int64_t *view);

/* It is connected, in the primary component, and not in the list twice. */
bool ls_alter_nodes_is_member(const struct ls_ctl_cluster *c, size_t index);

/* Calls fn with each connected node as the run's node, once that node has applied everything that
 * was committed. Stops at the first failure. */
bool ls_alter_nodes_each(struct ls_alter_run *r, bool (*fn)(struct ls_alter_run *r, void *ctx),
                         void *ctx);

#endif
