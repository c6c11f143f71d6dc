/* Statements on the other nodes. DDL can fail on one node without an error for its client
 * (wsrep_ignore_apply_errors), so what a run depends on is read on every node. For a node that
 * refuses the account, the cluster's own comparison of definitions (rule 47) takes that place. */
#ifndef LS_CTL_CMD_ALTER_NODES_H
#define LS_CTL_CMD_ALTER_NODES_H

#include "plugin/ctl/cmd/alter/run.h"

/* Makes the run's cluster current. */
bool ls_alter_nodes_refresh(struct ls_alter_run *r);
/* The same, and ends the run with `end` unless every data node of the first node's view is
 * connected, or the cluster compares definitions. */
bool ls_alter_nodes_reach(struct ls_alter_run *r, enum ls_alter_end end);
/* Ends the run with `end` unless all were connected at the last refresh. */
bool ls_alter_nodes_need_all(struct ls_alter_run *r, enum ls_alter_end end);
bool ls_alter_nodes_has_all(const struct ls_alter_run *r);
/* Unless it has all: waits until the cluster has compared the DDL so far, and ends the run if that
 * of the table or its copy has left the nodes different. The second is for removing a copy: it goes
 * on after a signal, and without a comparison. */
bool ls_alter_nodes_agree(struct ls_alter_run *r);
bool ls_alter_nodes_agree_on_triggers(struct ls_alter_run *r);
/* The member's name, for free(), if one that is not connected may run a replica; else NULL. */
char *ls_alter_nodes_unseen_replica(struct ls_alter_run *r);

bool ls_alter_nodes_is_connected(const struct ls_ctl_cluster *c, const char *uuid);
/* It is connected, in the primary component, and not in the list twice. */
bool ls_alter_nodes_is_member(const struct ls_ctl_cluster *c, size_t index);

/* Calls fn with each connected node as the run's node, once that node has applied everything that
 * was committed. Stops at the first failure. */
bool ls_alter_nodes_each(struct ls_alter_run *r, bool (*fn)(struct ls_alter_run *r, void *ctx),
                         void *ctx);

/* Refuses a table whose rows are known to differ: a copy gives every node those of this one. */
bool ls_alter_nodes_may_copy(struct ls_alter_run *r);

#endif
