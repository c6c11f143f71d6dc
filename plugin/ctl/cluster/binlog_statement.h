/* Has a server apply events, with the BINLOG statement. */
#ifndef LS_CTL_CLUSTER_BINLOG_STATEMENT_H
#define LS_CTL_CLUSTER_BINLOG_STATEMENT_H

#include "plugin/ctl/cluster/node.h"

/* Once for each connection, outside of a transaction. False: see n->error. */
bool ls_send_format(struct ls_ctl_node *n);
/* Whole statements in the form of archive/log/changes.h. Empties the buffer. */
bool ls_send_events(struct ls_ctl_node *n, struct ls_ctl_buf *events);

#endif
