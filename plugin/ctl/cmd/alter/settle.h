/* Leaves the end of a change that settles (rule 39) to the cluster. Each node reports its table
 * once no session has the worker's lock there, so this needs only one node that answers. */
#ifndef LS_CTL_CMD_ALTER_SETTLE_H
#define LS_CTL_CMD_ALTER_SETTLE_H

#include "plugin/ctl/cmd/alter/on_each_node.h"

/* Call it in any long wait. It keeps the idle workers' sessions from timing out. If a node is lost,
 * it releases their locks instead, and gives up on the other workers once the change has ended. */
void ls_alter_settle_tend(struct ls_alter_local *l);
/* Releases all locks, waits for the end, and finds out whether the change was made. */
bool ls_alter_settle_await(struct ls_alter_local *l);

#endif
